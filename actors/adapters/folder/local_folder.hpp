// The implementation of Folder for a directory in the local file system.
#pragma once

#include <filesystem>

#include "actors/adapters/folder/folder.hpp"

namespace mainstay::adapters {

class LocalFolder : public Folder {
 public:
  explicit LocalFolder(std::filesystem::path root) : root_{std::move(root)} {}

  Result<std::vector<FolderEntry>> list(const std::string& directory) override;
  Result<std::string> read(const std::string& path, std::size_t bytes_max) override;
  Result<void> write(const std::string& path, std::string_view content) override;
  Result<bool> exists(const std::string& path) override;
  Result<std::string> move(const std::string& from, const std::string& stamp,
                           const std::string& to) override;
  Result<std::string> stamp_at(const std::string& path) override;
  Result<std::int64_t> there_since(const std::string& path) override;
  Result<std::int64_t> written_at(const std::string& path) override;
  Result<std::int64_t> modified_at(const std::string& path) override;
  Result<void> make_directory(const std::string& directory) override;
  Result<void> sync(const std::string& directory) override;
  std::optional<std::filesystem::path> local_path(const std::string& directory) const override {
    return root_ / directory;
  }
  std::string location() const override { return root_.lexically_normal().string(); }
  std::set<std::string> ignored(const std::string& directory) const override {
    return ignored_.in(directory);
  }

 private:
  const std::filesystem::path root_;
  IgnoredEntries ignored_;
};

}  // namespace mainstay::adapters
