// Requests to servers that speak S3, signed as they want it (AWS Signature Version 4, in headers;
// the content is signed whole). Private to runtime/backup. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"

namespace mainstay::backup {

struct S3Credentials {
  std::string key_id;
  std::string secret;
  std::string session_token;  // "": the key is permanent
  std::string proxy_user = {};
  std::string proxy_password = {};
};

struct S3Request {
  std::string method;
  std::string path;                            // percent-encoded, but for '/'
  std::map<std::string, std::string> query;    // plain
  std::map<std::string, std::string> headers;  // names in lower case; "host" at least
  std::string_view body;

  // "delimiter=%2F&list-type=2"
  std::string query_text() const;
};

// Adds the headers that prove who asks, and what.
void sign(S3Request& request, const S3Credentials& credentials, const std::string& region,
          WallTime now);

}  // namespace mainstay::backup
