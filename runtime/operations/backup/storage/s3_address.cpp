#include "runtime/operations/backup/storage/s3_address.hpp"

#include <algorithm>

#include "runtime/base/ascii.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/base/url.hpp"

namespace mainstay::backup {

namespace {

std::optional<UrlParts> http_url_parts(std::string_view url) {
  auto parts = split_url(url);
  if (!parts || !parts->is_http() || parts->has_credentials) return std::nullopt;
  return parts;
}

Failure wrong_s3_setting(std::string message) {
  return fail(Errc::invalid_argument, std::move(message));
}

Result<UrlParts> s3_endpoint_of(const StorageOptions& options) {
  if (options.endpoint.empty() && options.region.empty())
    return wrong_s3_setting(
        "'" + options.url +
        "' requires a region or a server address. For AWS, set 's3_region' or use --s3-region. "
        "For another S3-compatible server, set 's3_endpoint' or use --s3-endpoint");
  const std::string amazon = "https://s3." + options.region + ".amazonaws.com" +
                             (options.region.starts_with("cn-") ? ".cn" : "");
  // The error below does not quote the endpoint, because it may contain a password.
  const auto parts = http_url_parts(options.endpoint.empty() ? amazon : options.endpoint);
  if (parts && trimmed(parts->path, "/").empty()) return *parts;
  if (options.endpoint.empty())
    return wrong_s3_setting("'s3_region' (--s3-region) is not the name of a region");
  return wrong_s3_setting(
      "'s3_endpoint' (--s3-endpoint) is not a valid S3 endpoint. Expected https://host:port, "
      "without a user name or a path");
}

// Returns true if the server needs the bucket in the host name instead of the path. That applies to
// Alibaba OSS and Huawei OBS, and to Tencent COS for buckets created since 2024.
bool requires_virtual_host(std::string_view host) {
  return host.ends_with(".aliyuncs.com") || host.ends_with(".myhuaweicloud.com") ||
         host.ends_with(".myqcloud.com");
}

Result<void> check_s3_options(const StorageOptions& options) {
  if (options.credentials_file.empty())
    return wrong_s3_setting(
        "'" + options.url +
        "' requires a credentials file. Set 's3_credentials', or use --s3-credentials");
  const std::string& style = options.addressing;
  if (!style.empty() && style != "auto" && style != "path" && style != "virtual" &&
      style != "domain")
    return wrong_s3_setting(
        "'s3_addressing' (--s3-addressing) must be auto, path, virtual or domain, not '" + style +
        "'");
  if (options.proxy.find('@') != std::string::npos)
    return wrong_s3_setting(
        "'s3_proxy' (--s3-proxy) must not contain a user name or password. Put proxy_user and "
        "proxy_password into the credentials file ('s3_credentials', --s3-credentials)");
  if (options.as_of && options.original_versions)
    return wrong_s3_setting("use either --s3-as-of or --s3-original-versions, not both");
  return {};
}

}  // namespace

Result<S3Address> S3Address::of(const StorageOptions& options) {
  const std::string_view rest = std::string_view{options.url}.substr(options.url.find("//") + 2);
  // The error does not quote the URL, because some users put their secret key into it.
  if (rest.empty() || rest.front() == '/' || rest.find('@') != std::string_view::npos)
    return wrong_s3_setting("an S3 repository must have the form s3://bucket/prefix");
  TRY(check_s3_options(options));
  TRY_ASSIGN(const UrlParts endpoint, s3_endpoint_of(options));
  const std::string bucket{rest.substr(0, rest.find('/'))};
  S3Address address{endpoint.scheme + "://", endpoint.authority(), "/" + percent_encode(bucket),
                    std::string{trimmed(rest.substr(bucket.size()), "/")},
                    options.region.empty() ? "us-east-1" : options.region};
  if (!address.prefix.empty()) address.prefix += '/';
  if (options.addressing == "domain") {
    address.bucket_path.clear();
    return address;
  }
  // Path-style addressing puts the bucket in the path (host/bucket/key), and is the default.
  // Virtual-hosted addressing puts it in the host name (bucket.host/key).
  const bool is_required = requires_virtual_host(address.host);
  if (options.addressing == "path" || (options.addressing != "virtual" && !is_required))
    return address;
  // A leading '[' marks an IPv6 address, and only digits, dots and a port mark an IPv4 address.
  if (address.host.starts_with('[') || address.host.find_first_not_of("0123456789.:") == rest.npos)
    return wrong_s3_setting(
        "virtual-hosted addressing needs a host name in 's3_endpoint' (--s3-endpoint), not an IP "
        "address");
  // The web consoles of Alibaba and Tencent show the endpoint with the bucket's name already in it,
  // so the name is not added twice.
  if (!is_required || !address.host.starts_with(bucket + ".")) address.host.insert(0, bucket + ".");
  address.bucket_path.clear();
  return address;
}

std::string S3Address::path_of(const std::string& name) const {
  if (name.empty()) return bucket_path.empty() ? "/" : bucket_path;
  return bucket_path + "/" + percent_encode(prefix + name, "/");
}

std::optional<S3Address> S3Address::redirected(std::string_view location,
                                               const std::string& name) const {
  const auto to = http_url_parts(location);
  if (!to || (scheme == "https://" && !to->is_https())) return std::nullopt;
  S3Address moved{to->scheme + "://", to->authority(), bucket_path, prefix, region};
  const auto leads_there = [&] {
    return trimmed(moved.path_of(name), "/") == trimmed(to->path, "/");
  };
  if (leads_there()) return moved;
  // Amazon redirects a path-style request to the bucket's own host name.
  moved.bucket_path.clear();
  if (!bucket_path.empty() && moved.host.starts_with(bucket_path.substr(1) + ".") && leads_there())
    return moved;
  return std::nullopt;
}

}  // namespace mainstay::backup
