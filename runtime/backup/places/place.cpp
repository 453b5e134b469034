#include "runtime/backup/places/place.hpp"

#include "runtime/backup/places/directory_place.hpp"
#include "runtime/backup/places/s3_place.hpp"
#include "runtime/backup/places/sftp_place.hpp"

namespace mainstay::backup {

namespace {

Result<std::unique_ptr<Place>> open_sftp(const PlaceOptions& options) {
  // This check comes first, because its error omits the URL, which may contain a password.
  TRY(remote::check_sftp_url(options.url));
  if (options.key_file.empty() || options.known_hosts.empty())
    return fail(Errc::invalid_argument,
                "'" + options.url +
                    "' requires an SSH private key and a known hosts file. Set 'sftp_key' and "
                    "'sftp_known_hosts', or use --sftp-key and --sftp-known-hosts");
  remote::SftpPlace place;
  place.url = options.url;
  place.key_file = options.key_file;
  place.known_hosts = options.known_hosts;
  place.call_timeout = options.call_timeout;
  place.more_for_a_mib = options.more_for_a_mib;
  return std::make_unique<SftpPlace>(place, options.retry_for);
}

}  // namespace

Result<bool> Place::has_size(const std::string& name, std::size_t bytes) {
  const auto content = get(name, bytes);
  if (content) return content->size() == bytes;
  if (content.error().code == Errc::too_large) return false;
  return Failure{content.error()};
}

Result<std::unique_ptr<Place>> open_place(const PlaceOptions& options) {
  if (options.url.starts_with("s3://")) return S3Place::open(options);
  if (options.as_of || options.original_versions)
    return fail(Errc::invalid_argument,
                "--s3-as-of and --s3-original-versions apply only to an S3 repository");
  if (options.url.starts_with("sftp://")) return open_sftp(options);
  if (!options.url.empty() && options.url.find("://") == std::string::npos)
    return std::make_unique<DirectoryPlace>(options.url);
  return fail(
      Errc::invalid_argument,
      "the backup repository must be a directory, sftp://user@host/dir or s3://bucket/prefix");
}

}  // namespace mainstay::backup
