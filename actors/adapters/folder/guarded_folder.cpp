#include "actors/adapters/folder/guarded_folder.hpp"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>
#include <sys/stat.h>

#include "actors/adapters/folder/mounts.hpp"
#include "runtime/sys/access.hpp"

namespace mainstay::adapters {

namespace {

std::string directory_of(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  return slash == std::string::npos ? path : path.substr(0, slash);
}

// Returns the device ID of the path, or of its nearest existing ancestor.
std::uint64_t device_of(std::filesystem::path path) {
  struct stat status {};
  while (::stat(path.c_str(), &status) != 0 && path.has_relative_path()) path = path.parent_path();
  return status.st_dev;
}

}  // namespace

GuardedFolder::GuardedFolder(std::unique_ptr<Folder> folder, std::vector<std::string> directories,
                             std::shared_ptr<MountWatch> mounts)
    : folder_{std::move(folder)},
      directories_{std::move(directories)},
      mounts_{mounts ? std::move(mounts) : std::make_shared<MountWatch>()} {
  std::erase(directories_, "");
}

// Fails if a local directory is under a mount point that has nothing mounted on it. Reading the
// mount table is slow, so it is read only for a new directory or a new device.
Result<void> GuardedFolder::check_mounted(const std::string& directory) {
  const auto path = folder_->local_path(directory);
  if (!path) return {};
  const std::uint64_t device = device_of(*path);
  const auto known = devices_.find(directory);
  if (known != devices_.end() && known->second == device) return {};
  // A new directory on a device that was already checked needs no check, unless the system has
  // network shares configured.
  const bool is_beside_known =
      known == devices_.end() && std::ranges::contains(std::views::values(devices_), device);
  const bool needs_check = !is_beside_known || mounts_->has_configured_shares();
  if (const auto point = needs_check ? mounts_->missing_for(*path) : std::nullopt)
    return fail(Errc::unavailable,
                fmt::format("cannot use '{}', because nothing is mounted on '{}'. Mount the share. "
                            "If it was removed on purpose, delete it from /etc/fstab and restart "
                            "the node",
                            path->string(), point->string()));
  devices_[directory] = device;
  return {};
}

Result<void> GuardedFolder::remember() {
  if (!was_used_ && numbers_ != nullptr) TRY(numbers_->begin("folder " + location()));
  was_used_ = true;
  return {};
}

// Checks that the folder has not lost all its subdirectories, as an unmounted share does.
// `numbers_` records in the cluster whether the folder was ever used.
//
// The cluster is asked before the folder. In the opposite order, another worker could create the
// first directory and record the use between the two checks. This call would then see a used folder
// without directories, and report a false loss.
Result<bool> GuardedFolder::check_present(const std::string& directory) {
  if (!was_used_ && numbers_ != nullptr) {
    TRY_ASSIGN(was_used_, numbers_->has_begun("folder " + location()));
  }
  TRY_ASSIGN(bool is_present, folder_->exists(directory + "/"));
  for (auto other = directories_.begin(); !is_present && other != directories_.end(); ++other) {
    TRY_ASSIGN(is_present, folder_->exists(*other + "/"));
  }
  if (is_present) TRY(remember());
  if (is_present || !was_used_) return is_present;
  return fail(Errc::unavailable,
              fmt::format("'{}' has lost all of its subdirectories, so it may be a share that is "
                          "not mounted. Mount the share. If the folder is new and meant to be "
                          "empty, create the subdirectory '{}' in it",
                          location(), directory));
}

Result<void> GuardedFolder::test_access(const std::vector<std::string>& written) {
  const auto root = local_path("");
  if (!root) return folder_->test_connection();
  for (const std::string& directory : directories_) TRY(check_mounted(directory));
  TRY_ASSIGN(const bool is_present, check_present(directories_.front()));
  if (!is_present) return sys::check_directory(*root, !written.empty());
  for (const std::string& directory : directories_) {
    TRY_ASSIGN(const bool exists, folder_->exists(directory + "/"));
    const bool writes = std::ranges::count(written, directory) != 0;
    if (exists) TRY(sys::check_directory(*local_path(directory), writes));
  }
  return {};
}

Result<std::vector<FolderEntry>> GuardedFolder::list(const std::string& directory) {
  TRY(check_mounted(directory));
  auto entries = folder_->list(directory);
  if (entries || !local_path(directory)) return entries;
  // The listing has failed. If the whole share is missing, that is the more useful error.
  const auto present = check_present(directory);
  return present || present.error().code != Errc::unavailable ? entries : Failure{present.error()};
}

Result<void> GuardedFolder::write(const std::string& path, std::string_view content) {
  TRY(check_mounted(directory_of(path)));
  return folder_->write(path, content);
}

Result<bool> GuardedFolder::exists(const std::string& path) {
  TRY(check_mounted(directory_of(path)));
  TRY_ASSIGN(const bool is_there, folder_->exists(path));
  if (is_there) return true;
  TRY(check_present(directory_of(path)));
  // The share may have been mounted since the first exists() call, so that call is repeated.
  return folder_->exists(path);
}

Result<void> GuardedFolder::make_directory(const std::string& directory) {
  TRY(check_mounted(directory));
  TRY(check_present(directory));
  TRY(folder_->make_directory(directory));
  return remember();
}

}  // namespace mainstay::adapters
