// Classifies the error responses of an S3 server, and adds advice for the operator to their
// messages. This header is private to runtime/operations/backup. The functions do no I/O.
#pragma once

#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::backup {

struct S3Response {
  int status = 0;
  std::string body;
  // These fields hold response headers. A field is empty if the server did not send the header.
  std::string etag = {};
  std::string location = {};
  std::string bucket_region = {};
};

// Returns true if the request was carried out. The status is not enough to decide this, because a
// gateway may send an error document with status 200.
bool is_s3_success(const S3Response& response);

// Returns true if the bucket exists but the object does not.
bool is_missing_object(const S3Response& response);

// Converts an error response to an Error. `what` is the start of the message, such as "cannot list
// 's3://bucket'". The code is `unavailable` if the request should be retried, and `unsupported` if
// the server does not implement the request.
Error s3_error(const std::string& what, const S3Response& response);

}  // namespace mainstay::backup
