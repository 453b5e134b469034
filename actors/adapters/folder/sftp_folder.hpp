// The implementation of Folder for a directory on an SFTP server.
#pragma once

#include <set>
#include <string>
#include <utility>

#include "actors/adapters/folder/folder.hpp"
#include "runtime/net/remote/sftp.hpp"

namespace mainstay::adapters {

class SftpFolder final : public Folder {
 public:
  // REQUIRES: the URL is a valid SFTP URL.
  explicit SftpFolder(remote::SftpOptions options) : url_{options.url}, sftp_{std::move(options)} {}

  Result<std::vector<FolderEntry>> list(const std::string& directory) override;
  Result<std::string> read(const std::string& path, std::size_t bytes_max) override;
  Result<void> write(const std::string& path, std::string_view content) override;
  Result<bool> exists(const std::string& path) override { return sftp_.exists(path); }
  Result<std::string> move(const std::string& from, const std::string& stamp,
                           const std::string& to) override;
  Result<std::string> stamp_at(const std::string& path) override;
  Result<std::int64_t> there_since(const std::string& path) override { return sftp_.changed(path); }
  Result<void> make_directory(const std::string& directory) override;

  Result<void> test_connection() override { return sftp_.test_connection(); }
  std::string location() const override { return url_; }
  std::set<std::string> ignored(const std::string& directory) const override {
    return ignored_.in(directory);
  }

 private:
  Result<void> replace(const std::string& from, const std::string& to);

  const std::string url_;
  remote::Sftp sftp_;
  std::set<std::string> made_;  // A cache of the directories that are known to exist.
  // The path and modification time of the file that was read last. move() compares this time with
  // the current one to detect a change. It cannot use its `stamp` argument, which comes from a
  // directory listing and is accurate only to the minute.
  std::pair<std::string, std::int64_t> read_;
  IgnoredEntries ignored_;
};

}  // namespace mainstay::adapters
