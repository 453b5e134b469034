// Sends one signed request to an S3 server, and follows its redirects. This header is private to
// runtime/operations/backup. Only one thread may use a client.
#pragma once

#include <string>

#include "runtime/net/remote/curl_handle.hpp"
#include "runtime/operations/backup/storage/retries.hpp"
#include "runtime/operations/backup/storage/s3_address.hpp"
#include "runtime/operations/backup/storage/s3_errors.hpp"
#include "runtime/operations/backup/storage/s3_signature.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

class S3Client {
 public:
  S3Client(const StorageOptions& options, S3Address address, const sys::Clock& clock);

  const std::string& prefix() const { return address_.prefix; }
  // Returns the retry policy. send() makes only one attempt, so callers wrap it, together with
  // their own checks of the response, in retries().run().
  Retries& retries() { return retries_; }

  // Makes one attempt at `request` for the file `name`, or for the bucket if `name` is empty.
  // Returns only a successful response. `what` starts the message of an error response.
  Result<S3Response> send(const S3Request& request, const std::string& name,
                          std::size_t body_bytes_max, const std::string& what);

 private:
  // Signs the request for `address` and sends it, without following a redirect.
  Result<S3Response> send_to(const S3Address& address, S3Request request, const std::string& name,
                             std::size_t body_bytes_max);
  // Performs the HTTP exchange with libcurl.
  Result<S3Response> transfer(const std::string& url, const S3Request& request,
                              std::size_t response_bytes_max, const S3Credentials& credentials);

  const S3Address address_;
  const StorageOptions options_;
  const sys::Clock& clock_;
  remote::CurlHandle curl_;
  Retries retries_;
};

}  // namespace mainstay::backup
