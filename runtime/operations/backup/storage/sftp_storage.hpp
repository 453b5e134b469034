// Stores backups in a directory on an SFTP server, by implementing Storage (the backup storage
// interface). The durability of written files depends on that server.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "runtime/net/remote/sftp.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

class Retries;

class SftpStorage final : public Storage {
 public:
  // REQUIRES: the URL is a valid SFTP URL.
  explicit SftpStorage(const remote::SftpOptions& options,
                       Millis retry_for = StorageOptions{}.retry_for);
  ~SftpStorage() override;

  std::string text() const override { return url_; }
  Result<void> make() override;
  Result<std::vector<StorageEntry>> list(const std::string& folder) override;
  Result<std::string> get(const std::string& name, std::size_t bytes_max) override;
  Result<void> put(const std::string& name, std::string_view content) override;
  Result<bool> has_size(const std::string& name, std::size_t bytes) override;
  Result<void> remove(const std::string& name) override;

 private:
  // Runs a call to `sftp_` with retries, and converts its errors to the codes that Storage
  // documents.
  template <class Call>
  auto ask(Call call);
  // Makes one attempt to upload `content` to the temporary file `part` and rename it to `name`.
  Result<void> put_once(const std::string& name, std::string_view content, const std::string& part);

  const std::string url_;
  remote::Sftp sftp_;
  const std::unique_ptr<Retries> retries_;
  std::set<std::string> made_;  // A cache of folders that are known to exist.
  // Temporary files of writes that failed while the server was unreachable. The next successful
  // write removes them.
  std::vector<std::string> abandoned_parts_;
};

}  // namespace mainstay::backup
