#include "runtime/operations/backup/storage/s3_storage.hpp"

#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/operations/backup/storage/s3_client.hpp"
#include "runtime/operations/backup/storage/s3_listing.hpp"

namespace mainstay::backup {

namespace {

// The size limit for one page of a listing.
constexpr std::size_t page_bytes_max = 16 * limits::mib;
// recovery_hint() reads at most this many pages of the version listing.
constexpr int hint_pages_max = 10;

S3Request s3_request(const char* method, S3Query query = {}) {
  S3Request request;
  request.method = method;
  request.query = std::move(query);
  return request;
}

// Checks that the response to a write came from an S3 server, which returns an ETag or an empty
// body. A proxy's notice page has a body and no ETag.
Result<void> check_confirmed(const S3Response& response, const std::string& what) {
  if (!response.etag.empty() || trimmed(response.body, " \t\r\n").empty()) return {};
  return fail(Errc::unavailable,
              what +
                  ": the response did not come from an S3 server. Check the endpoint and proxy: "
                  "'s3_endpoint' (--s3-endpoint) and 's3_proxy' (--s3-proxy)");
}

}  // namespace

Result<std::unique_ptr<Storage>> S3Storage::open(const StorageOptions& options,
                                                 const sys::Clock& clock) {
  TRY_ASSIGN(S3Address address, S3Address::of(options));
  return std::unique_ptr<Storage>{
      new S3Storage{options, std::make_unique<S3Client>(options, std::move(address), clock)}};
}

S3Storage::S3Storage(const StorageOptions& options, std::unique_ptr<S3Client> client)
    : url_{options.url},
      as_of_{options.as_of},
      reads_versions_{options.as_of || options.original_versions},
      client_{std::move(client)} {}

S3Storage::~S3Storage() = default;

template <class Listing>
Result<void> S3Storage::read_page(Listing& listing) {
  const std::string what = "cannot list '" + url_ + "'";
  return client_->retries().run([&]() -> Result<void> {
    TRY_ASSIGN(const S3Response response,
               client_->send(s3_request("GET", listing.query()), "", page_bytes_max, what));
    const auto added = listing.add_page(response.body);
    if (!added) return fail(added.error().code, what + ": " + added.error().message);
    return {};
  });
}

Result<const S3VersionListing*> S3Storage::versions() {
  if (versions_) return versions_.get();
  auto listing = std::make_unique<S3VersionListing>(client_->prefix(), as_of_);
  while (!listing->is_complete())
    if (const auto read = read_page(*listing); !read)
      return fail(read.error().code,
                  read.error().message +
                      ". Reading earlier versions requires a versioned bucket and the permissions "
                      "s3:ListBucketVersions and s3:GetObjectVersion");
  versions_ = std::move(listing);
  return versions_.get();
}

Result<void> S3Storage::check_writable() const {
  if (!reads_versions_) return {};
  return fail(Errc::invalid_argument,
              "'" + url_ + "' is read-only with --s3-as-of or --s3-original-versions");
}

Result<void> S3Storage::make() {
  TRY(list(""));
  return {};
}

Result<std::vector<StorageEntry>> S3Storage::list(const std::string& folder) {
  const std::string below = folder.empty() ? "" : folder + "/";
  if (reads_versions_) {
    TRY_ASSIGN(const S3VersionListing* all, versions());
    return all->files_in(below);
  }
  S3FolderListing listing{client_->prefix() + below};
  while (!listing.is_complete()) TRY(read_page(listing));
  return listing.files();
}

Result<std::string> S3Storage::get(const std::string& name, std::size_t bytes_max) {
  const std::string what = "cannot read '" + name + "' in '" + url_ + "'";
  S3Request request = s3_request("GET");
  if (reads_versions_) {
    TRY_ASSIGN(const S3VersionListing* all, versions());
    const S3VersionListing::Version* version = all->find(name);
    if (version == nullptr) return fail(Errc::not_found, what + ": there is no such version");
    if (!version->id.empty()) request.query["versionId"] = version->id;
  }
  auto response =
      client_->retries().run([&] { return client_->send(request, name, bytes_max, what); });
  if (!response && response.error().code != Errc::too_large) return Failure{response.error()};
  if (response && response->body.size() <= bytes_max) return std::move(response->body);
  return fail(Errc::too_large, "'" + name + "' in '" + url_ + "' has more than " +
                                   std::to_string(bytes_max) + " bytes");
}

// Makes one attempt to create the object without overwriting an existing one.
Result<void> S3Storage::put_once(const std::string& name, S3Request request) {
  const std::string what = "cannot write '" + name + "' to '" + url_ + "'";
  if (has_conditions_) {
    request.headers["if-none-match"] = "*";
    const auto response = client_->send(request, name, 0, what);
    if (response) return check_confirmed(*response, what);
    if (response.error().code != Errc::unsupported) return Failure{response.error()};
    has_conditions_ = false;
    request.headers.erase("if-none-match");
  }
  // Alibaba OSS and older servers do not support conditional writes, so a GET first checks whether
  // the object exists. The GET has a size limit of 0, so `too_large` also means that it exists.
  const auto present = client_->send(s3_request("GET"), name, 0, what);
  if (present || present.error().code == Errc::too_large)
    return fail(Errc::already_exists, what + ": the object already exists");
  if (is_temporary(present.error())) return Failure{present.error()};
  TRY_ASSIGN(const S3Response response, client_->send(request, name, 0, what));
  return check_confirmed(response, what);
}

Result<void> S3Storage::put(const std::string& name, std::string_view content) {
  TRY(check_writable());
  S3Request request = s3_request("PUT");
  request.body = content;
  // Buckets with Object Lock reject uploads that have no Content-MD5 header.
  if (const std::string sum = tls::md5(content); !sum.empty())
    request.headers["content-md5"] = mainstay::base64(sum);
  auto done = client_->retries().run([&] { return put_once(name, request); });
  if (done || done.error().code != Errc::already_exists) return done;
  // The object already exists. It may be this call's own upload, even after a single attempt,
  // because libcurl repeats a request by itself when a reused connection breaks. The write
  // therefore succeeds if the stored content equals `content`.
  return settle_repeated_write(get(name, content.size()), content, done.error());
}

// Checks the object's size without downloading it. The GET requests everything from the last
// expected byte on, so an object of the right size returns exactly one byte (status 206). Unlike a
// listing, this needs only the permission that get() needs.
Result<bool> S3Storage::has_size(const std::string& name, std::size_t bytes) {
  if (reads_versions_) return Storage::has_size(name, bytes);
  const std::string what = "cannot read '" + name + "' in '" + url_ + "'";
  S3Request request = s3_request("GET");
  request.headers["range"] = "bytes=" + std::to_string(bytes - 1) + "-";
  const auto response =
      client_->retries().run([&] { return client_->send(request, name, bytes, what); });
  // A server may ignore the range and send the whole object.
  if (response) return response->body.size() == (response->status == 206 ? 1 : bytes);
  const Errc code = response.error().code;
  // For this range request, the error `corrupt` means that the object is shorter than `bytes`, and
  // `too_large` means that it is much longer.
  if (code == Errc::corrupt || code == Errc::too_large) return false;
  return Failure{response.error()};
}

Result<void> S3Storage::remove(const std::string& name) {
  TRY(check_writable());
  const std::string what = "cannot remove '" + name + "' from '" + url_ + "'";
  return client_->retries().run([&]() -> Result<void> {
    TRY(client_->send(s3_request("DELETE"), name, 0, what));
    return {};
  });
}

std::string S3Storage::recovery_hint() {
  if (reads_versions_) return "";
  // Each page is requested only once, without retries, because the caller is about to report
  // another error.
  S3VersionListing listing{client_->prefix(), std::nullopt};
  for (int page = 0; page < hint_pages_max && !listing.is_complete(); ++page) {
    const auto response = client_->send(s3_request("GET", listing.query()), "", page_bytes_max, "");
    if (!response || !listing.add_page(response->body)) break;
  }
  const auto replaced_at = listing.last_replaced_at();
  if (!replaced_at) return "";
  return "The bucket keeps earlier versions of objects that were deleted or overwritten, for "
         "example at " +
         time_text(*replaced_at) +
         ". To read those versions, add --s3-original-versions or --s3-as-of TIME";
}

}  // namespace mainstay::backup
