#include "runtime/operations/backup/storage/storage.hpp"

#include "runtime/operations/backup/storage/directory_storage.hpp"
#include "runtime/operations/backup/storage/s3_storage.hpp"
#include "runtime/operations/backup/storage/sftp_storage.hpp"

namespace mainstay::backup {

namespace {

Result<std::unique_ptr<Storage>> open_sftp(const StorageOptions& options) {
  // This check comes first, because its error omits the URL, which may contain a password.
  TRY(remote::check_sftp_url(options.url));
  if (options.key_file.empty() || options.known_hosts.empty())
    return fail(Errc::invalid_argument,
                "'" + options.url +
                    "' requires an SSH private key and a known hosts file. Set 'sftp_key' and "
                    "'sftp_known_hosts', or use --sftp-key and --sftp-known-hosts");
  remote::SftpOptions sftp;
  sftp.url = options.url;
  sftp.key_file = options.key_file;
  sftp.known_hosts = options.known_hosts;
  sftp.call_timeout = options.call_timeout;
  sftp.more_for_a_mib = options.more_for_a_mib;
  return std::make_unique<SftpStorage>(sftp, options.retry_for);
}

}  // namespace

Result<bool> Storage::has_size(const std::string& name, std::size_t bytes) {
  const auto content = get(name, bytes);
  if (content) return content->size() == bytes;
  if (content.error().code == Errc::too_large) return false;
  return Failure{content.error()};
}

Result<std::unique_ptr<Storage>> open_storage(const StorageOptions& options) {
  if (options.url.starts_with("s3://")) return S3Storage::open(options);
  if (options.as_of || options.original_versions)
    return fail(Errc::invalid_argument,
                "--s3-as-of and --s3-original-versions apply only to an S3 repository");
  if (options.url.starts_with("sftp://")) return open_sftp(options);
  if (!options.url.empty() && options.url.find("://") == std::string::npos)
    return std::make_unique<DirectoryStorage>(options.url);
  return fail(
      Errc::invalid_argument,
      "the backup repository must be a directory, sftp://user@host/dir or s3://bucket/prefix");
}

}  // namespace mainstay::backup
