// Splits a URL into its parts (RFC 3986).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mainstay {

struct UrlParts {
  std::string scheme;                 // In lower case, without "://".
  std::string host;                   // An IPv6 address has brackets.
  std::optional<std::uint16_t> port;  // Set only if the URL states it.
  std::string path;                   // As written, or "/" if the URL has none.
  std::string query;                  // As written, without the '?'.
  bool has_credentials = false;
  bool has_fragment = false;

  bool is_https() const { return scheme == "https"; }
  bool is_http() const { return scheme == "http" || is_https(); }  // Includes HTTPS.
  // Returns "host:port". The default port is 443 for HTTPS, 22 for SFTP, and otherwise 80.
  std::string address() const;
  // Returns the host, followed by the port unless that is the default.
  std::string authority() const;
};

// Returns nullopt unless `url` is valid and begins with "scheme://host". It may have any scheme,
// and its path and query may contain spaces.
std::optional<UrlParts> split_url(std::string_view url);

}  // namespace mainstay
