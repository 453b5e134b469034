// Backup storage (a Storage) in a directory of the local file system.
#pragma once

#include "runtime/operations/backup/storage/storage.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

class DirectoryStorage final : public Storage {
 public:
  explicit DirectoryStorage(sys::Path root) : root_{std::move(root)} {}

  std::string text() const override { return root_.string(); }
  Result<void> make() override;
  Result<std::vector<StorageEntry>> list(const std::string& folder) override;
  Result<std::string> get(const std::string& name, std::size_t bytes_max) override;
  Result<void> put(const std::string& name, std::string_view content) override;
  Result<bool> has_size(const std::string& name, std::size_t bytes) override;
  Result<void> remove(const std::string& name) override;

 private:
  Result<void> check_root() const;
  Result<void> make_folder(const sys::Path& folder) const;

  const sys::Path root_;
};

// Fails with conflict if the repository is a directory inside the node's data directory `data`, on
// the same file system.
Result<void> check_outside_data(const std::string& repository, const sys::Path& data);

}  // namespace mainstay::backup
