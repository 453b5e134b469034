// A blocking HTTP client for transferring files. A body may be large, and is returned either
// completely or not at all. Only one thread may use a client.
//
// A call can fail with these errors:
//   unavailable        There is no connection, or it broke.
//   deadline_exceeded  The call timed out.
//   unauthorized       The server's certificate is not trusted.
//   too_large          The response exceeds its size limit.
//   invalid_argument   The URL is invalid.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::remote {

class CurlHandle;

struct WebOptions {
  // The CA certificates to trust instead of the system's. Empty to use the system's.
  std::string ca_file;
  Millis call_timeout{10'000};
  Millis more_for_a_mib{0};  // Additional time for each MiB that is sent or received.
  // "http://host:port" or "socks5h://host:port". If empty, https_proxy and the related environment
  // variables apply.
  std::string proxy = {};
};

struct WebCall {
  std::string method;                // For example "GET".
  std::string url;                   // Percent-encoded.
  std::vector<std::string> headers;  // Each in the form "name: value".
  std::string_view body;
  std::size_t answer_bytes_max = 0;
  std::string proxy_user = {};
  std::string proxy_password = {};
};

struct WebAnswer {
  int status = 0;
  std::string body;
};

class Web {
 public:
  explicit Web(WebOptions options);
  ~Web();
  Result<WebAnswer> call(const WebCall& call);
  // Returns a header of the last response, or "".
  std::string header(const char* name) const;

 private:
  const WebOptions options_;
  std::unique_ptr<CurlHandle> handle_;
};

}  // namespace mainstay::remote
