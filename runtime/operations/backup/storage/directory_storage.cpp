#include "runtime/operations/backup/storage/directory_storage.hpp"

#include <algorithm>
#include <system_error>

#include "runtime/sys/access.hpp"
#include "runtime/sys/disk_priority.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/sys/new_file.hpp"

namespace mainstay::backup {

namespace {

namespace fs = std::filesystem;

// Converts a file system error to the codes that Storage documents. An I/O error becomes
// `unavailable`, because a retry may succeed.
Failure failure(std::string_view action, const sys::Path& path, const std::error_code& error) {
  Error described = sys::system_error(action, path, error.value());
  if (described.code == Errc::io_error) described.code = Errc::unavailable;
  if (error == std::errc::permission_denied || error == std::errc::operation_not_permitted ||
      error == std::errc::read_only_file_system)
    described.code = Errc::unauthorized;
  return Failure{std::move(described)};
}

// Returns true if a listing may omit an entry that cannot be inspected. That applies to a file that
// was removed in the meantime. A broken link may be omitted only in the top directory, which may
// hold other users' files.
bool can_skip(const fs::directory_entry& entry, const std::error_code& why, bool is_in_top) {
  std::error_code ignored;
  return entry.is_symlink(ignored) ? is_in_top : why == std::errc::no_such_file_or_directory;
}

}  // namespace

Result<void> DirectoryStorage::check_root() const {
  std::error_code error;
  if (fs::is_directory(root_, error)) return {};
  if (error && error != std::errc::no_such_file_or_directory)
    return failure("inspect", root_, error);
  return fail(Errc::not_found, "the backup directory '" + root_.string() +
                                   "' does not exist. Create it, or mount its file system");
}

Result<void> DirectoryStorage::make() {
  return sys::make_directory(root_);
}

Result<std::vector<StorageEntry>> DirectoryStorage::list(const std::string& folder) {
  TRY(check_root());
  const sys::Path path = root_ / folder;
  std::vector<StorageEntry> found;
  std::error_code error;
  for (fs::directory_iterator at{path, error}, end; !error && at != end; at.increment(error)) {
    std::error_code unreadable;
    const bool is_folder = at->is_directory(unreadable);
    const bool is_file = !unreadable && !is_folder && at->is_regular_file(unreadable);
    const std::uintmax_t bytes = is_file ? at->file_size(unreadable) : 0;
    if (unreadable && !can_skip(*at, unreadable, folder.empty()))
      return fail(Errc::unavailable,
                  sys::system_error("list", at->path(), unreadable.value()).message);
    if (!unreadable && (is_folder || is_file))
      found.push_back({at->path().filename().string(), bytes, is_folder});
  }
  if (error == std::errc::no_such_file_or_directory && found.empty()) {
    TRY(check_root());  // A network share may have been unmounted since the first check.
    return found;
  }
  if (error) return failure("list", path, error);
  std::sort(found.begin(), found.end(),
            [](const StorageEntry& a, const StorageEntry& b) { return a.name < b.name; });
  return found;
}

Result<std::string> DirectoryStorage::get(const std::string& name, std::size_t bytes_max) {
  const sys::Path path = root_ / name;
  std::error_code error;
  const std::uintmax_t bytes = fs::file_size(path, error);
  if (error) return failure("read", path, error);
  if (bytes > bytes_max)
    return fail(Errc::too_large, "'" + path.string() + "' has " + std::to_string(bytes) +
                                     " bytes, but the limit is " + std::to_string(bytes_max));
  const auto file = sys::File::open(path, sys::File::Mode::read);
  // Callers take an I/O error for damage, which a file that may not be opened does not prove.
  if (!file && file.error().code == Errc::io_error)
    return fail(Errc::unauthorized, file.error().message);
  if (!file) return Failure{file.error()};
  // A cached copy would hide damage to the stored file.
  sys::drop_from_page_cache(file->descriptor());
  return file->read_at(0, bytes);
}

// Creates the missing directories of `folder` one by one, and syncs the parent of each so that it
// survives a crash.
Result<void> DirectoryStorage::make_folder(const sys::Path& folder) const {
  TRY(sys::check_links(root_ / folder));
  std::error_code error;
  if (fs::is_directory(root_ / folder, error)) return {};
  sys::Path path = root_;
  for (const sys::Path& name : folder) {
    path /= name;
    const bool is_new = sys::create_inheriting_directory(path, error);
    if (error) return failure("create directory", path, error);
    if (!is_new) continue;
    TRY(sys::sync_directory(path.parent_path()));
  }
  return {};
}

Result<void> DirectoryStorage::put(const std::string& name, std::string_view content) {
  TRY(check_root());
  TRY(make_folder(sys::Path{name}.parent_path()));
  TRY(sys::publish_new_file(root_ / name, content));
  sys::inherit_access(root_ / name);
  return {};
}

Result<bool> DirectoryStorage::has_size(const std::string& name, std::size_t bytes) {
  std::error_code error;
  const std::uintmax_t stored = fs::file_size(root_ / name, error);
  if (error) return failure("inspect", root_ / name, error);
  return stored == bytes;
}

Result<void> DirectoryStorage::remove(const std::string& name) {
  // The folders that become empty are removed too.
  for (sys::Path entry = name; !entry.empty(); entry = entry.parent_path()) {
    const auto held = sys::HeldPath::of_name(root_ / entry);
    if (!held && held.error().code == Errc::not_found) continue;
    if (!held) return Failure{held.error()};
    std::error_code error;
    fs::remove(held->path(), error);
    if (error && entry == name) return failure("remove", root_ / name, error);
    if (error) break;
  }
  return {};
}

Result<void> check_outside_data(const std::string& repository, const sys::Path& data) {
  if (!sys::is_stored_inside(repository, data)) return {};
  return fail(
      Errc::conflict,
      "'" + repository + "' is inside the data directory '" + data.string() +
          "', so it would be lost with the node. Set 'repository' to storage outside the cluster");
}

}  // namespace mainstay::backup
