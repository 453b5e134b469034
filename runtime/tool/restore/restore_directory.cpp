#include "runtime/tool/restore/restore_directory.hpp"

#include <array>
#include <cerrno>
#include <optional>

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/replication/store/row_import.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/tool/doctor/processes.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

// Returns the free space, plus the size of the files that an interrupted restore has left behind.
Result<std::uint64_t> bytes_available_for_restore(const fs::path& directory) {
  TRY_ASSIGN(std::uint64_t room, free_bytes_at(directory));
  std::error_code error;
  for (fs::directory_iterator at{directory / "records", error}, end; !error && at != end;
       at.increment(error))
    if (struct ::stat status{}; ::stat(at->path().c_str(), &status) == 0)
      room += static_cast<std::uint64_t>(status.st_blocks) * S_BLKSIZE;
  return room;
}

// Guesses the user that the node runs as, from the owner of the parent directory or of the
// configuration file. The packages give both to root, and run the node as the user "mainstay".
std::optional<std::pair<::uid_t, ::gid_t>> user_of_node(const fs::path& above,
                                                        const fs::path& configuration) {
  for (const fs::path& path : {above, configuration})
    if (struct ::stat status{}; ::stat(path.c_str(), &status) == 0 && status.st_uid != 0)
      return std::pair{status.st_uid, status.st_gid};
  ::passwd entry{};
  ::passwd* found = nullptr;
  std::array<char, 4096> buffer{};
  ::getpwnam_r("mainstay", &entry, buffer.data(), buffer.size(), &found);
  if (found == nullptr) return std::nullopt;
  return std::pair{entry.pw_uid, entry.pw_gid};
}

Result<void> change_owner(const fs::path& path, ::uid_t user, ::gid_t group) {
  TRY_ASSIGN(const sys::HeldPath held, sys::HeldPath::of_name(path));
  if (::lchown(held.path().c_str(), user, group) == 0) return {};
  return Failure{sys::system_error("change the owner of", path, errno)};
}

}  // namespace

Result<void> check_target(const config::Config& config, const backup::Manifest& manifest) {
  const fs::path directory = config.data_directory;
  if (doctor::is_locked(directory / "lock"))
    return fail(Errc::conflict, "'" + config.data_directory + "' is in use. Stop the node first");
  TRY(store::RowImport::check_empty(directory));
  const std::uint64_t wanted = manifest.row_bytes + config.storage_free_min;
  TRY_ASSIGN(const std::uint64_t free, bytes_available_for_restore(directory));
  if (free >= wanted) return {};
  return fail(Errc::storage_full,
              "'" + config.data_directory + "' has " + size_text(free) +
                  " of free disk space, which is not enough for the restore. Including the reserve "
                  "set by 'storage.free_min', the restore needs at least " +
                  size_text(wanted));
}

void warn_of_little_room(const Run& run, const config::Config& config,
                         const backup::Manifest& manifest) {
  constexpr std::uint64_t new_log_bytes = 64 * limits::mib;
  const std::uint64_t ample = 2 * manifest.row_bytes + new_log_bytes + config.storage_free_min;
  if (const auto room = bytes_available_for_restore(config.data_directory); room && *room < ample)
    print_notice(
        run, "'" + config.data_directory + "' has only " + size_text(*room) +
                 " of free disk space. Depending on the sizes of the records, the node may need " +
                 size_text(ample));
}

Result<void> make_data_directory(const Run& run, const fs::path& directory,
                                 const fs::path& configuration) {
  std::error_code error;
  std::vector<fs::path> missing;
  fs::path above = fs::absolute(directory, error);
  for (; !fs::exists(above, error) && above.has_relative_path(); above = above.parent_path())
    missing.push_back(above);
  if (::geteuid() != 0 || missing.empty()) return {};
  TRY(sys::make_directory(directory));
  const auto user = user_of_node(above, configuration);
  if (!user) {
    print_notice(run,
                 "created '" + directory.string() +
                     "' for root. If the node runs as another user, give the directory to that "
                     "user with `chown -R`");
    return {};
  }
  for (const fs::path& made : missing) TRY(change_owner(made, user->first, user->second));
  return {};
}

Result<void> give_to_owner(const fs::path& directory) {
  struct ::stat status {};
  if (::geteuid() != 0 || ::stat(directory.c_str(), &status) != 0) return {};
  std::error_code error;
  for (fs::recursive_directory_iterator at{directory, error}, end; !error && at != end;
       at.increment(error))
    TRY(change_owner(at->path(), status.st_uid, status.st_gid));
  if (error) return Failure{sys::system_error("list", directory, error.value())};
  return {};
}

}  // namespace mainstay::tool
