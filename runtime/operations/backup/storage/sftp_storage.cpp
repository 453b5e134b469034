#include "runtime/operations/backup/storage/sftp_storage.hpp"

#include <utility>

#include "runtime/operations/backup/storage/retries.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::backup {

namespace {

constexpr std::size_t abandoned_parts_max = 16;

std::string folder_of(const std::string& name) {
  const std::size_t slash = name.rfind('/');
  return slash == std::string::npos ? "" : name.substr(0, slash);
}

}  // namespace

SftpStorage::SftpStorage(const remote::SftpOptions& options, Millis retry_for)
    : url_{options.url}, sftp_{options}, retries_{std::make_unique<Retries>(retry_for)} {}

SftpStorage::~SftpStorage() = default;

template <class Call>
auto SftpStorage::ask(Call call) {
  auto result = retries_->run([&] {
    auto first = call();
    // When a connection breaks, libssh2 reports the status of an earlier request, which may be "no
    // such file". Such an error is therefore confirmed by a second call, which uses a new
    // connection.
    if (first || (first.error().code != Errc::not_found && first.error().code != Errc::io_error))
      return first;
    retries_->server_answered();
    return call();
  });
  // A request that the server rejects keeps failing until an administrator changes the server, so
  // it is reported as `unauthorized`.
  if (!result && result.error().code == Errc::io_error) result.error().code = Errc::unauthorized;
  return result;
}

Result<void> SftpStorage::make() {
  TRY(ask([&] { return sftp_.make_root(); }));
  TRY(list(""));
  return {};
}

Result<std::vector<StorageEntry>> SftpStorage::list(const std::string& folder) {
  auto files = ask([&] { return sftp_.list_exactly(folder); });
  if (!files && files.error().code == Errc::not_found && !folder.empty()) {
    TRY(list(""));  // Fails if the repository itself is missing.
    return std::vector<StorageEntry>{};
  }
  if (!files) return Failure{std::move(files).error()};
  std::vector<StorageEntry> found;
  for (remote::SftpFile& file : *files)
    found.push_back({std::move(file.name), file.is_folder ? 0 : file.size, file.is_folder});
  return found;
}

Result<std::string> SftpStorage::get(const std::string& name, std::size_t bytes_max) {
  return ask([&] { return sftp_.read(name, bytes_max); });
}

Result<void> SftpStorage::put_once(const std::string& name, std::string_view content,
                                   const std::string& part) {
  const std::string folder = folder_of(name);
  if (!folder.empty() && !made_.contains(folder)) {
    TRY(sftp_.make_directory(folder));
    made_.insert(folder);
    retries_->server_answered();
  }
  auto done = sftp_.write(name, content, part);
  // Another process may have removed the folder since it was cached.
  if (!done && done.error().code == Errc::not_found) made_.clear();
  if (!done) return done;
  // The stored size is checked, because libcurl ignores an error on closing the file. A server that
  // stores on NFS reports an exceeded quota only at that point.
  TRY_ASSIGN(const std::uint64_t stored, sftp_.size(name));
  if (stored == content.size()) return {};
  TRY(sftp_.remove(name));
  return fail(Errc::storage_full, "the server stored only " + std::to_string(stored) + " of " +
                                      std::to_string(content.size()) + " bytes of '" + name +
                                      "' in '" + url_ + "'. Check its disk space and quota");
}

Result<void> SftpStorage::put(const std::string& name, std::string_view content) {
  // The temporary file has a random name, because two writers may write the same file at once.
  const std::string part = name + "." + std::to_string(sys::system_random().next()) + ".part";
  auto done = ask([&] { return put_once(name, content, part); });
  if (done) {
    for (const std::string& old : std::exchange(abandoned_parts_, {}))
      static_cast<void>(sftp_.remove(old));
    return {};
  }
  const Error& error = done.error();
  if (is_temporary(error) && abandoned_parts_.size() < abandoned_parts_max)
    abandoned_parts_.push_back(part);
  // An earlier attempt whose response was lost may have written the file. The write succeeds if the
  // stored content equals `content`.
  if (error.code == Errc::already_exists)
    return settle_repeated_write(get(name, content.size()), content, error);
  // `not_found` means that either the repository or the file's folder is missing.
  if (error.code != Errc::not_found) return done;
  TRY(list(""));  // Fails if the repository itself is missing.
  return fail(Errc::unauthorized,
              "cannot create the folder of '" + name + "' in '" + url_ +
                  "'. Check the user's permissions and the server's disk space");
}

Result<bool> SftpStorage::has_size(const std::string& name, std::size_t bytes) {
  TRY_ASSIGN(const std::uint64_t stored, ask([&] { return sftp_.size(name); }));
  return stored == bytes;
}

Result<void> SftpStorage::remove(const std::string& name) {
  TRY(ask([&]() -> Result<void> {
    auto removed = sftp_.remove(name);
    if (removed || is_temporary(removed.error())) return removed;
    // A failed removal counts as a success if the file does not exist.
    TRY_ASSIGN(const bool is_there, sftp_.exists(name));
    return is_there ? removed : Result<void>{};
  }));
  // Remove the parent folders that have become empty. Stop at the first folder that is not empty.
  for (std::string folder = folder_of(name); !folder.empty() && sftp_.remove_directory(folder);
       folder = folder_of(folder))
    made_.clear();
  return {};
}

}  // namespace mainstay::backup
