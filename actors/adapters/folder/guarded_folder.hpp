// A Folder wrapper that detects an unmounted network share. Such a share looks like an empty
// folder, so written files would never reach the external system, and a missing file would prove
// nothing. The wrapper fails with `unavailable` in two cases:
//
// - The folder had subdirectories before, and all of them are missing. The cluster records that
//   they existed, so this also works after a restart and on another node.
// - A local directory is under a mount point that has nothing mounted on it (see mounts.hpp).
//
// The class is not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/adapters/folder/folder.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

class MountWatch;

class GuardedFolder final : public Folder {
 public:
  // `directories` are all the subdirectories that the adapter uses. Empty names are ignored.
  GuardedFolder(std::unique_ptr<Folder> folder, std::vector<std::string> directories,
                std::shared_ptr<MountWatch> mounts = nullptr);

  // Records in the cluster that the folder has been in use, so that other nodes and later runs know
  // it too. The marker is a counter in `numbers` that is named after the folder. Without this call,
  // only this object remembers the use. `numbers` must outlive this object.
  void remember_in(integration::Numbers& numbers) { numbers_ = &numbers; }

  // Checks that a local folder is there, without changing it. Its subdirectories must be readable,
  // and those in `written` writable. A missing subdirectory is created when needed. For a remote
  // folder, only the connection is tested.
  Result<void> test_access(const std::vector<std::string>& written);

  Result<std::vector<FolderEntry>> list(const std::string& directory) override;
  Result<void> write(const std::string& path, std::string_view content) override;
  Result<bool> exists(const std::string& path) override;
  Result<void> make_directory(const std::string& directory) override;

  Result<std::string> read(const std::string& path, std::size_t bytes_max) override {
    return folder_->read(path, bytes_max);
  }
  Result<std::string> move(const std::string& from, const std::string& stamp,
                           const std::string& to) override {
    return folder_->move(from, stamp, to);
  }
  Result<std::string> stamp_at(const std::string& path) override { return folder_->stamp_at(path); }
  Result<std::int64_t> there_since(const std::string& path) override {
    return folder_->there_since(path);
  }
  Result<std::int64_t> written_at(const std::string& path) override {
    return folder_->written_at(path);
  }
  Result<std::int64_t> modified_at(const std::string& path) override {
    return folder_->modified_at(path);
  }
  Result<void> sync(const std::string& directory) override { return folder_->sync(directory); }
  std::optional<std::filesystem::path> local_path(const std::string& directory) const override {
    return folder_->local_path(directory);
  }
  std::string location() const override { return folder_->location(); }
  std::set<std::string> ignored(const std::string& directory) const override {
    return folder_->ignored(directory);
  }

 private:
  Result<void> check_mounted(const std::string& directory);
  // Returns true if any of the folder's subdirectories exists, checking `directory` first. If none
  // exists, it fails if the folder was used before, and returns false if it was never used.
  Result<bool> check_present(const std::string& directory);
  // Records that the folder has been in use.
  Result<void> remember();

  const std::unique_ptr<Folder> folder_;
  std::vector<std::string> directories_;
  std::shared_ptr<MountWatch> mounts_;
  integration::Numbers* numbers_ = nullptr;
  bool was_used_ = false;
  // The device ID of each local directory at the last check of its mount points.
  std::map<std::string, std::uint64_t> devices_;
};

}  // namespace mainstay::adapters
