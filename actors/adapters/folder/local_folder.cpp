#include "actors/adapters/folder/local_folder.hpp"

#include <algorithm>
#include <cerrno>

#include <sys/stat.h>
#include <unistd.h>

#include "runtime/sys/file.hpp"

namespace mainstay::adapters {

namespace {

using sys::Path;

std::string stamp_of(const struct stat& status) {
  return std::to_string(status.st_size) + "-" + std::to_string(status.st_mtim.tv_sec) + "." +
         std::to_string(status.st_mtim.tv_nsec) + "-" + std::to_string(status.st_ino);
}

std::int64_t nanoseconds_of(const timespec& time) {
  constexpr std::int64_t seconds_max = 9'000'000'000;  // Larger values would overflow.
  return std::clamp<std::int64_t>(time.tv_sec, -seconds_max, seconds_max) * 1'000'000'000 +
         time.tv_nsec;
}

// Like lstat(), it does not follow a symbolic link.
Result<struct stat> status_at(const Path& path) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) == 0) return status;
  return Failure{sys::system_error("inspect", path, errno)};
}

// Returns the name, size and stamp of a file. Errors: not_found, also if the path is not a regular
// file.
Result<FolderEntry> stat_file(const Path& path) {
  TRY_ASSIGN(const auto status, status_at(path));
  if (!S_ISREG(status.st_mode))
    return fail(Errc::not_found, "'" + path.string() + "' is not a regular file");
  return FolderEntry{path.filename().string(), static_cast<std::uint64_t>(status.st_size),
                     stamp_of(status)};
}

// Converts an error on a file to `unavailable` if its directory is missing. The folder was then
// unmounted or moved, so the file is not at fault and will return with the folder.
Error attribute_error(const Path& file, const Error& error) {
  struct stat status {};
  if (::stat(file.parent_path().c_str(), &status) == 0 && S_ISDIR(status.st_mode)) return error;
  return Error{Errc::unavailable, error.message};
}

}  // namespace

Result<std::vector<FolderEntry>> LocalFolder::list(const std::string& directory) {
  const Path path = root_ / directory;
  std::error_code error;
  std::vector<FolderEntry> entries;
  // The symbolic links and special files, which are ignored.
  std::vector<std::string> others;
  std::filesystem::directory_iterator at{path, error};
  for (; !error && at != std::filesystem::directory_iterator{}; at.increment(error)) {
    auto entry = stat_file(at->path());
    std::error_code gone;
    if (entry)
      entries.push_back(std::move(*entry));
    else if (entry.error().code != Errc::not_found)
      return fail(Errc::unavailable, entry.error().message);
    else if (at->is_symlink(gone) || at->is_other(gone))
      others.push_back(at->path().filename().string());
  }
  // A missing directory may be a file system that is not mounted.
  if (error) return fail(Errc::unavailable, sys::system_error("list", path, error.value()).message);
  ignored_.report(directory, others);
  std::ranges::sort(entries, {}, &FolderEntry::name);
  return entries;
}

Result<std::string> LocalFolder::read(const std::string& path, std::size_t bytes_max) {
  const Path whole = root_ / path;
  const auto file = sys::File::open(whole, sys::File::Mode::read);
  if (!file) return Failure{attribute_error(whole, file.error())};
  const auto size = file->size();
  if (!size) return Failure{attribute_error(whole, size.error())};
  if (*size > bytes_max)
    return fail(Errc::too_large, "'" + whole.string() + "' has " + std::to_string(*size) +
                                     " bytes, but the limit is " + std::to_string(bytes_max) +
                                     " (file_bytes_max)");
  auto content = file->read_at(0, static_cast<std::size_t>(*size));
  if (!content) return Failure{attribute_error(whole, content.error())};
  return content;
}

Result<void> LocalFolder::write(const std::string& path, std::string_view content) {
  return sys::write_file_durably(root_ / path, content);
}

Result<bool> LocalFolder::exists(const std::string& path) {
  struct stat status {};
  if (::lstat((root_ / path).c_str(), &status) == 0) return true;
  if (errno == ENOENT) return false;
  return Failure{sys::system_error("inspect", root_ / path, errno)};
}

Result<std::string> LocalFolder::move(const std::string& from, const std::string& stamp,
                                      const std::string& to) {
  const Path source = root_ / from;
  const Path target = root_ / to;
  TRY_ASSIGN(const FolderEntry before, stat_file(source));
  if (before.stamp != stamp)
    return fail(Errc::not_found,
                "'" + source.string() + "' was changed or replaced after it was read");
  if (::rename(source.c_str(), target.c_str()) != 0)
    return Failure{sys::system_error("rename", source, errno)};
  // The sender may have replaced the file between the check and the rename. The replacement is then
  // moved back. If its name has been taken again in the meantime, the moved-back file gets a suffix
  // such as "~1".
  TRY_ASSIGN(const FolderEntry after, stat_file(target));
  if (after.stamp == stamp) return stamp;
  for (std::uint32_t attempt = 0;; ++attempt) {
    Path back = source;
    if (attempt > 0)
      back.replace_filename(source.stem().string() + "~" + std::to_string(attempt) +
                            source.extension().string());
    if (::link(target.c_str(), back.c_str()) == 0) break;
    if (errno != EEXIST || attempt == 100)
      return Failure{sys::system_error("move back", back, errno)};
  }
  ::unlink(target.c_str());
  return fail(Errc::not_found,
              "'" + source.string() + "' was changed or replaced after it was read");
}

Result<std::string> LocalFolder::stamp_at(const std::string& path) {
  TRY_ASSIGN(const FolderEntry entry, stat_file(root_ / path));
  return entry.stamp;
}

Result<std::int64_t> LocalFolder::there_since(const std::string& path) {
  TRY_ASSIGN(const auto status, status_at(root_ / path));
  // Uses ctime, which a rename updates. The sender may have set mtime to any value.
  return nanoseconds_of(status.st_ctim);
}

Result<std::int64_t> LocalFolder::written_at(const std::string& path) {
  TRY_ASSIGN(const auto status, status_at(root_ / path));
  // A sender can set mtime to any value, but the file cannot have been written after its ctime.
  return std::min(nanoseconds_of(status.st_mtim), nanoseconds_of(status.st_ctim));
}

Result<std::int64_t> LocalFolder::modified_at(const std::string& path) {
  TRY_ASSIGN(const auto status, status_at(root_ / path));
  return nanoseconds_of(status.st_mtim);
}

Result<void> LocalFolder::make_directory(const std::string& directory) {
  return sys::make_directory(root_ / directory);
}

Result<void> LocalFolder::sync(const std::string& directory) {
  return sys::sync_directory(root_ / directory);
}

}  // namespace mainstay::adapters
