#include "runtime/daemon/libraries.hpp"

#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::daemon {

namespace {

constexpr std::size_t copied_bytes_max = 512 * limits::mib;
// The name of a marker file next to the copies. It holds the name of the copy that was accepted
// last.
constexpr const char* accepted_name = "accepted";

std::vector<sys::Path> files_below(const sys::Path& directory) {
  std::vector<sys::Path> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at{directory, error}, end; !error && at != end;
       at.increment(error))
    files.push_back(at->path());
  return files;
}

Result<void> offer_to(const Libraries::Accept& accept, const Result<void*>& library) {
  if (!library) return Failure{library.error()};
  return accept(*library);
}

Result<void> write_copy(const sys::Path& copy, const std::string& content) {
  if (sys::read_file(copy, copied_bytes_max).value_or("") == content) return {};
  TRY(sys::make_directory(copy.parent_path()));
  return sys::write_file_durably(copy, content);
}

// Marks `copy` as the last accepted copy, and deletes the other copies of that library.
Result<void> keep_only(const sys::Path& copy) {
  TRY(sys::write_file_durably(copy.parent_path() / accepted_name, copy.filename().string()));
  for (const sys::Path& file : files_below(copy.parent_path()))
    if (file != copy && file.filename() != accepted_name) TRY(sys::remove_durably(file));
  return {};
}

}  // namespace

Libraries::Libraries(const sys::Path& data_directory, std::string release, bool keeps)
    : root_{std::filesystem::absolute(data_directory / "libraries" / release)},
      release_{std::move(release)},
      keeps_{keeps} {
  if (!keeps_) return;
  // Delete the copies of libraries that no longer exist. The path of a copy's directory below
  // `root_` equals the path of the original.
  for (const sys::Path& file : files_below(root_)) {
    std::error_code error;
    const sys::Path original = "/" / file.parent_path().lexically_relative(root_);
    if (file.filename() == accepted_name && !std::filesystem::exists(original, error) && !error)
      std::filesystem::remove_all(file.parent_path(), error);
  }
}

// Returns the directory for the copies of `file`. Only the parent directory is resolved, because
// the file itself may be a symbolic link that an operator points to another build.
sys::Path Libraries::copies_of(const sys::Path& file) const {
  std::error_code ignored;
  const sys::Path directory =
      std::filesystem::weakly_canonical(std::filesystem::absolute(file).parent_path(), ignored);
  return root_ / directory.relative_path() / file.filename();
}

sys::Path Libraries::release_path_of(const sys::Path& path) const {
  return path.parent_path() / release_ / path.filename();
}

sys::Path Libraries::installed_file_of(const sys::Path& path) const {
  std::error_code ignored;
  return std::filesystem::exists(release_path_of(path), ignored) ? release_path_of(path) : path;
}

bool Libraries::must_load(const sys::Path& path, DefinitionFiles& files) const {
  files.watch(path.string());
  files.watch(release_path_of(path).string());
  const auto known = loaded_.find(path);
  const auto stamp = DefinitionFiles::stamp_of(installed_file_of(path).string());
  return known == loaded_.end() || (stamp && stamp != known->second.stamp);
}

// The dynamic linker never reloads a path that it knows. Each load therefore spells the path with
// one more "./", which leaves the library's own directory ($ORIGIN) as it is.
Result<void*> Libraries::open_original(const sys::Path& file) {
  sys::Path directory = file.parent_path();
  for (std::size_t count = 0; count < originals_opened_[file]; ++count) directory /= ".";
  TRY_ASSIGN(void* const library, open_library((directory / file.filename()).string()));
  ++originals_opened_[file];
  return library;
}

Result<void> Libraries::load(const sys::Path& path, const Accept& accept) {
  const sys::Path file = installed_file_of(path);
  const auto stamp = DefinitionFiles::stamp_of(file.string());
  auto loaded = load_and_keep(file, accept);
  if (loaded) {
    loaded_[path] = {*loaded, stamp};
    return {};
  }
  if (loaded.error().code != Errc::wrong_version) return Failure{loaded.error()};
  // The library was built for another release. A loader without a release has no copies to fall
  // back on.
  if (release_.empty()) return fail(Errc::unsupported, loaded.error().message);
  const auto kept = load_kept(file, accept);
  if (!kept)
    return fail(Errc::unsupported, fmt::format("{}, and install it as '{}'", loaded.error().message,
                                               release_path_of(path).string()));
  log_warn("mainstayd",
           "library '{}' was built for another release. The node uses the copy that release {} "
           "last accepted",
           file.string(), release_);
  loaded_[path] = {*kept, stamp};
  return {};
}

std::string Libraries::version_of(const sys::Path& path) const {
  const auto known = loaded_.find(path);
  if (known == loaded_.end() || known->second.copy.empty()) return "";
  return known->second.copy + "@" + release_;
}

// Loads `file` through a copy, in these steps:
//
//   1. Write the copy, named after the hash of the content. Content that was already rejected
//      fails at once.
//   2. Open the copy, or the original if the copy cannot be used.
//   3. Let `accept` check the library.
//   4. Mark the copy as the last accepted one, and delete the older copies.
//
// `kept` holds the result of storing the copy. A failure to store it causes only a warning.
Result<std::string> Libraries::load_and_keep(const sys::Path& file, const Accept& accept) {
  std::error_code ignored;
  const std::string content = keeps_ && !std::filesystem::is_empty(file, ignored)
                                  ? sys::read_file(file, copied_bytes_max).value_or("")
                                  : "";
  // If copies are disabled, or the file is empty or cannot be read, load the original directly.
  if (content.empty()) {
    TRY(offer_to(accept, open_library(file.string())));
    return std::string{};
  }
  const sys::Path copy = copies_of(file) / fmt::format("{:016x}.so", xxh3_128(content)[0]);
  if (const auto known = rejected_.find(copy); known != rejected_.end())
    return Failure{known->second};
  auto kept = write_copy(copy, content);
  // The original is loaded instead of the copy if the library finds other files relative to its own
  // path ($ORIGIN). It is also loaded if the copy cannot be opened, for example because the data
  // directory does not allow executable code.
  const bool is_movable = content.find("$ORIGIN") == std::string::npos &&
                          content.find("${ORIGIN}") == std::string::npos;
  auto library = kept && is_movable ? open_library(copy.string()) : open_original(file);
  if (!library) library = open_original(file);
  if (auto accepted = offer_to(accept, library); !accepted) {
    if (library) rejected_.emplace(copy, accepted.error());
    // Delete the rejected copy, unless it is the last accepted one, which load_kept() may need.
    if (sys::read_file(copy.parent_path() / accepted_name, limits::kib).value_or("") !=
        copy.filename().string())
      std::filesystem::remove(copy, ignored);
    return Failure{accepted.error()};
  }
  if (kept) kept = keep_only(copy);
  if (!kept)
    log_warn("mainstayd", "cannot keep a copy of library '{}' for a rollback: {}", file.string(),
             to_string(kept.error()));
  return copy.filename().string();
}

Result<std::string> Libraries::load_kept(const sys::Path& file, const Accept& accept) const {
  TRY_ASSIGN(std::string name, sys::read_file(copies_of(file) / accepted_name, limits::kib));
  // If root checks the configuration, it must not run code that the node's user could have written.
  // The copies are in the data directory, so root loads them only if it owns that directory.
  const sys::Path data_directory = root_.parent_path().parent_path();
  if (struct ::stat status{}; !keeps_ && ::getuid() == 0 &&
                              (::stat(data_directory.c_str(), &status) != 0 || status.st_uid != 0))
    return fail(Errc::forbidden, "the data directory belongs to another user");
  TRY(offer_to(accept, open_library((copies_of(file) / name).string())));
  return name;
}

}  // namespace mainstay::daemon
