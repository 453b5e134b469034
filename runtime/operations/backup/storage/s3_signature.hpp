// Signs S3 requests with AWS Signature Version 4. The signature goes into the headers, and covers
// the whole body. This header is private to runtime/operations/backup. The functions do no I/O.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"

namespace mainstay::backup {

struct S3Credentials {
  std::string key_id;
  std::string secret;
  std::string session_token;  // Empty for a permanent key.
  std::string proxy_user = {};
  std::string proxy_password = {};
};

struct S3Request {
  std::string method;
  std::string path;                            // Percent-encoded, except for '/'.
  std::map<std::string, std::string> query;    // Not percent-encoded.
  std::map<std::string, std::string> headers;  // Names are lower case. "host" is required.
  std::string_view body;

  // Returns the encoded query, such as "delimiter=%2F&list-type=2".
  std::string query_text() const;
};

// Adds the headers that authenticate the sender and the content of the request.
void sign(S3Request& request, const S3Credentials& credentials, const std::string& region,
          WallTime now);

}  // namespace mainstay::backup
