#include "runtime/base/url.hpp"

#include <memory>

#include <curl/curl.h>

namespace mainstay {

namespace {

std::optional<std::string> url_part(CURLU* url, CURLUPart part) {
  char* text = nullptr;
  if (curl_url_get(url, part, &text, 0) != CURLUE_OK) return std::nullopt;
  const std::unique_ptr<char, decltype(&curl_free)> owner{text, curl_free};
  return text;
}

std::uint16_t default_port_of(const UrlParts& url) {
  if (url.scheme == "sftp") return 22;
  return url.is_https() ? 443 : 80;
}

}  // namespace

std::string UrlParts::address() const {
  return host + ":" + std::to_string(port.value_or(default_port_of(*this)));
}

std::string UrlParts::authority() const {
  return port && *port != default_port_of(*this) ? address() : host;
}

std::optional<UrlParts> split_url(std::string_view url) {
  // libcurl would also accept one or three slashes, and would stop at a null character.
  const std::string_view rest = url.substr(url.find(':') + 1);
  if (!rest.starts_with("//") || rest.starts_with("///") || url.contains('\0')) return std::nullopt;
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed{curl_url(), curl_url_cleanup};
  constexpr unsigned flags = CURLU_NON_SUPPORT_SCHEME | CURLU_PATH_AS_IS | CURLU_ALLOW_SPACE;
  if (curl_url_set(parsed.get(), CURLUPART_URL, std::string{url}.c_str(), flags) != CURLUE_OK)
    return std::nullopt;
  const auto part = [&parsed](CURLUPart which) { return url_part(parsed.get(), which); };
  UrlParts parts;
  parts.scheme = part(CURLUPART_SCHEME).value_or("");
  parts.host = part(CURLUPART_HOST).value_or("");
  if (parts.host.empty()) return std::nullopt;
  if (const auto port = part(CURLUPART_PORT))
    parts.port = static_cast<std::uint16_t>(std::stoi(*port));
  parts.path = part(CURLUPART_PATH).value_or("/");
  parts.query = part(CURLUPART_QUERY).value_or("");
  parts.has_credentials = part(CURLUPART_USER) || part(CURLUPART_PASSWORD);
  parts.has_fragment = url.contains('#');
  return parts;
}

}  // namespace mainstay
