// Reads the adapter settings for URLs, TLS and proxies into the types of transport.hpp.
#include <algorithm>
#include <filesystem>

#include "actors/adapters/web/transport.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/url.hpp"
#include "runtime/net/tls/api_context.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::adapters {

namespace {

void take_proxy(Settings& settings, const std::string& directory, TransportOptions& options) {
  options.proxy = settings.text("proxy", "");
  options.proxy_user = settings.text("proxy_user", "");
  options.proxy_password_file = take_file(settings, directory, "proxy_password_file");
  const std::string& proxy = options.proxy;
  const bool has_scheme = proxy.starts_with("http://") || proxy.starts_with("https://") ||
                          proxy.starts_with("socks5h://");
  if (proxy.find('@') != std::string::npos)
    settings.wrong("proxy",
                   "must not contain credentials. Set 'proxy_user' and 'proxy_password_file'");
  if (!proxy.empty() && !has_scheme)
    settings.wrong("proxy", "expected http://host:port, https://host:port or socks5h://host:port");
  if (options.proxy_user.empty() != options.proxy_password_file.empty())
    settings.wrong("proxy_user", "'proxy_user' and 'proxy_password_file' must be set together");
  if (proxy.empty() && !options.proxy_user.empty())
    settings.wrong("proxy", "is required if 'proxy_user' is set");
}

}  // namespace

std::string_view target_in(std::string_view url) {
  return url.substr(std::min(url.find_first_of("/?", url.find("//") + 2), url.size()));
}

Result<HttpUrl> parse_url(std::string_view text) {
  const std::string_view target = target_in(text);
  const auto origin = split_url(text.substr(0, text.size() - target.size()));
  if (!origin || !origin->is_http() || origin->has_fragment)
    return fail(Errc::invalid_argument, "expected http://host[:port][/path] or https://...");
  if (origin->has_credentials)
    return fail(Errc::invalid_argument,
                "the URL must not contain credentials. Set 'user' and 'password_file' instead, or "
                "set 'token_file'");
  TRY_ASSIGN(config::Endpoint endpoint, config::parse_endpoint(lower(origin->address())));
  const std::string_view path = target.substr(0, target.find_last_not_of('/') + 1);
  return HttpUrl{origin->is_https(), std::move(endpoint), std::string{path}};
}

std::string take_file(Settings& settings, const std::string& directory, std::string_view name) {
  const std::string text = settings.text(name, "");
  return text.empty() ? "" : (std::filesystem::path{directory} / text).string();
}

TransportOptions take_transport(Settings& settings, const std::string& directory,
                                std::string_view authority_setting) {
  TransportOptions options;
  options.authority_setting = authority_setting;
  options.authority_file = take_file(settings, directory, authority_setting);
  if (!options.authority_file.empty() && settings.text("url", "").starts_with("https://"))
    if (const auto loaded = tls::ClientContext::load(options.authority_file); !loaded)
      settings.wrong(authority_setting, loaded.error().message);
  options.client_certificate = take_file(settings, directory, "client_certificate");
  options.client_key = take_file(settings, directory, "client_key");
  if (options.client_certificate.empty() && !options.client_key.empty())
    settings.wrong("client_certificate", "is required if 'client_key' is set");
  take_proxy(settings, directory, options);
  return options;
}

Result<std::string> read_secret(const std::string& file) {
  constexpr std::size_t bytes_max = 64U << 10;
  TRY_ASSIGN(std::string secret, sys::read_text_file(file, bytes_max));
  while (!secret.empty() && (secret.back() == '\n' || secret.back() == '\r')) secret.pop_back();
  return secret;
}

}  // namespace mainstay::adapters
