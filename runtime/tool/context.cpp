// find_context() takes each setting from the first source that has it: the flags, the environment,
// and then one section of the context file. That section is also called a context.
// If no source names an endpoint, find_local_api() looks for a node on this host.
#include "runtime/tool/context.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <sstream>

#include "runtime/base/config/toml.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/backup/repository_settings.hpp"
#include "runtime/tool/local_node.hpp"

namespace mainstay::tool {

namespace {

constexpr const char* standard_endpoint = "127.0.0.1:7400";
constexpr std::size_t file_bytes_max = 64 << 10, ca_bundle_bytes_max = 4 << 20;

Result<void> check_name(const std::string& name, const std::string& where) {
  for (const char* known : {"endpoints", "token", "token_file", "ca", "identity"})
    if (name == known) return {};
  for (const RepositorySetting& known : repository_settings)
    if (name == known.name) return {};
  return fail(Errc::invalid_argument,
              where + ": unknown setting '" + name +
                  "'. The valid settings are 'endpoints', 'token', 'token_file', 'ca', 'identity', "
                  "'repository', and the S3 and SFTP settings of a backup service");
}

// Returns the settings of the context `name`. The name "" selects the default context at the top of
// the file.
Result<ContextSettings> read_context(const std::string& path, const std::string& name,
                                     bool required) {
  auto content = sys::read_file(path, file_bytes_max);
  if (!content) {
    if (required || content.error().code != Errc::not_found) return Failure{content.error()};
    return ContextSettings{};
  }
  TRY_ASSIGN(const auto settings, config::read_texts(path, *content));
  ContextSettings values;
  bool found = name.empty();
  for (const config::FileSetting& setting : settings) {
    const std::size_t dot = setting.name.find('.');
    const std::string section = dot == std::string::npos ? "" : setting.name.substr(0, dot);
    const std::string member =
        dot == std::string::npos ? setting.name : setting.name.substr(dot + 1);
    if (!setting.problem.empty())
      return fail(Errc::invalid_argument, setting.where + ": " + setting.problem);
    TRY(check_name(member, setting.where));
    if (section != name) continue;
    found = true;
    values[member] = setting.text;
  }
  if (!found) return fail(Errc::not_found, path + " has no context [" + name + "]");
  return values;
}

std::string expand_home(const std::string& path, const config::Settings& environment) {
  return path.starts_with("~/") ? variable(environment, "HOME") + path.substr(1) : path;
}

Result<std::string> read_token(const std::string& path) {
  TRY_ASSIGN(std::string text, sys::read_text_file(path, file_bytes_max));
  text.erase(text.find_last_not_of(" \t\r\n") + 1);
  if (text.empty())
    return fail(Errc::invalid_argument, path + " is empty, but it must contain a token");
  return text;
}

// Removes the scheme from an address. Returns true for https, false for http, and nullopt if there
// is no scheme.
std::optional<bool> take_scheme(std::string& address) {
  for (const std::string_view scheme : {"http://", "https://"})
    if (address.starts_with(scheme)) {
      address.erase(0, scheme.size());
      return scheme == "https://";
    }
  return std::nullopt;
}

// Adds the endpoint host[:port][/prefix] to the context. `address` has no scheme and no final
// slash. `tls` is the result of take_scheme(). With a scheme, a missing port defaults to 443 or 80.
Result<void> add_endpoint(const std::string& address, std::optional<bool> tls, Context& context) {
  std::string host = address.substr(0, address.find('/'));
  const std::string prefix = address.substr(host.size());
  if (tls && (host.find(':') == std::string::npos || host.ends_with(']')))
    host += *tls ? ":443" : ":80";
  const auto is_plain = [](char c) { return c > ' ' && c <= '~' && c != '?' && c != '#'; };
  if (!std::all_of(prefix.begin(), prefix.end(), is_plain))
    return fail(Errc::invalid_argument, "'" + prefix +
                                            "' is not a valid path prefix. Remove any query, and "
                                            "percent-encode special characters");
  TRY_ASSIGN(config::Endpoint endpoint, config::parse_endpoint(host));
  if (context.prefixes.emplace(to_string(endpoint), prefix).first->second != prefix)
    return fail(Errc::invalid_argument,
                "the endpoint " + host + " is given with two path prefixes. Use only one of them");
  context.endpoints.push_back(std::move(endpoint));
  return {};
}

// Parses a comma-separated list of endpoints. An explicit scheme is always honoured. An address
// without a scheme uses TLS if a CA is set, or if another address uses https.
Result<void> add_endpoints(const std::string& list, Context& context) {
  std::istringstream parts{list};
  // Whether some address has http:// (`plain`), https:// (`secure`) or no scheme (`open`).
  bool plain = false, secure = false, open = false;
  for (std::string part; std::getline(parts, part, ',');) {
    part.erase(0, part.find_first_not_of(' '));
    const auto tls = take_scheme(part);
    part.erase(part.find_last_not_of("/ ") + 1);
    if (part.empty()) continue;
    // Set the flag for this address: `open` without a scheme, `secure` for https, `plain` for http.
    (!tls ? open : *tls ? secure : plain) = true;
    TRY(add_endpoint(part, tls, context));
  }
  secure = secure || (open && !context.ca.empty());
  if (plain && secure)
    return fail(Errc::invalid_argument,
                "the endpoints mix http:// and https://. Use the same scheme for all endpoints in "
                "--endpoint, MAINSTAY_ENDPOINTS or the context file. An "
                "endpoint without a scheme counts as https:// when a CA certificate is set");
  context.tls = secure;
  context.declares_plain = plain;
  return {};
}

// Returns the first text that is not empty.
std::string first_of(std::initializer_list<std::string> texts) {
  for (const std::string& text : texts)
    if (!text.empty()) return text;
  return {};
}

// Returns true if the two comma-separated lists have an endpoint in common, with the same path
// prefix. Returns false if either list is invalid.
bool share_an_endpoint(const std::string& list, const std::string& other_list) {
  Context one, other;
  if (!add_endpoints(list, one) || !add_endpoints(other_list, other)) return false;
  return std::ranges::find_first_of(one.prefixes, other.prefixes) != one.prefixes.end();
}

// Returns the Base64 text of each certificate in the file, or an empty list if the file cannot be
// read.
std::vector<std::string> certificates_of_ca(const std::string& path) {
  std::string text = sys::read_file(path, ca_bundle_bytes_max).value_or("");
  std::erase_if(text, [](char c) { return c <= ' '; });
  constexpr std::string_view opening = "BEGINCERTIFICATE-----";
  std::vector<std::string> all;
  for (std::size_t at = text.find(opening); at != std::string::npos; at = text.find(opening, at)) {
    at += opening.size();
    all.push_back(text.substr(at, text.find('-', at) - at));
  }
  return all;
}

// Handles a conflict between --context and MAINSTAY_ENDPOINTS. If the variables point to another
// cluster than the context `name`, returns the environment without the connection variables. The
// token variables are removed too, so that the other cluster's token is not sent to this one.
//
// Different addresses alone could be those of a tunnel or a load balancer. The cluster therefore
// counts as another one only if the CAs differ too. Otherwise, the variables stay and the function
// only sets `warning`.
config::Settings without_other_cluster(config::Settings environment, const std::string& name,
                                       ContextSettings& context, std::string& warning) {
  const std::string endpoints = variable(environment, "MAINSTAY_ENDPOINTS");
  if (endpoints.empty() || context["endpoints"].empty() ||
      share_an_endpoint(endpoints, context["endpoints"]))
    return environment;
  const auto given =
      certificates_of_ca(expand_home(variable(environment, "MAINSTAY_CA"), environment));
  const auto own = certificates_of_ca(context["ca"]);
  if (given.empty() || own.empty() || std::ranges::find_first_of(own, given) != own.end()) {
    warning = "using MAINSTAY_ENDPOINTS (" + endpoints + "), which has no address of the context " +
              name + ". If that is another cluster, unset the variable";
    return environment;
  }
  warning =
      "MAINSTAY_ENDPOINTS, MAINSTAY_CA and the token variables are ignored, because the context " +
      name + " has other addresses and another CA";
  std::erase_if(environment, [](const auto& one) {
    return one.first == "MAINSTAY_ENDPOINTS" || one.first == "MAINSTAY_CA" ||
           one.first.starts_with("MAINSTAY_TOKEN");
  });
  return environment;
}

}  // namespace

std::string variable(const config::Settings& environment, std::string_view name) {
  for (const auto& [variable_name, value] : environment)
    if (variable_name == name) return value;
  return {};
}

std::string context_file(const config::Settings& environment) {
  std::string named = variable(environment, "MAINSTAY_CONTEXT_FILE");
  if (!named.empty()) return named;
  const std::string base = variable(environment, "XDG_CONFIG_HOME");
  if (!base.empty()) return base + "/mainstay/context.toml";
  const std::string home = variable(environment, "HOME");
  return home.empty() ? "" : home + "/.config/mainstay/context.toml";
}

Result<ContextSettings> context_settings(const ContextFlags& flags,
                                         const config::Settings& environment) {
  const std::string name = first_of({flags.context, variable(environment, "MAINSTAY_CONTEXT")});
  const std::string path = context_file(environment);
  if (path.empty()) return ContextSettings{};
  TRY_ASSIGN(ContextSettings settings, read_context(path, name, !name.empty()));
  for (auto& [setting, value] : settings)
    if (setting != "token") value = expand_home(value, environment);
  return settings;
}

Result<Context> find_context(const ContextFlags& flags, const config::Settings& environment) {
  TRY_ASSIGN(ContextSettings file, context_settings(flags, environment));
  Context context;
  // The variables can conflict with the context only if --context is given without --endpoint.
  const config::Settings variables =
      flags.context.empty() || !flags.endpoints.empty()
          ? environment
          : without_other_cluster(environment, flags.context, file, context.warning);
  context.ca = expand_home(first_of({flags.ca, variable(variables, "MAINSTAY_CA"), file["ca"]}),
                           environment);
  std::string endpoints;
  for (const std::string& text : flags.endpoints) endpoints += text + ",";
  endpoints = first_of({endpoints, variable(variables, "MAINSTAY_ENDPOINTS"), file["endpoints"]});
  if (endpoints.empty()) {
    const LocalApi local = find_local_api(flags.configurations, environment);
    endpoints = first_of({local.endpoints, standard_endpoint});
    context.ca = first_of({context.ca, local.ca});
  }
  TRY(add_endpoints(endpoints, context));
  if (context.endpoints.empty())
    return fail(Errc::invalid_argument, "no endpoint is given. Use --endpoint HOST:PORT");
  // The token comes from the first source that has one, either as text or in a file.
  const std::pair<std::string, std::string> tokens[] = {
      {flags.token, flags.token_file},
      {variable(variables, "MAINSTAY_TOKEN"), variable(variables, "MAINSTAY_TOKEN_FILE")},
      {file["token"], file["token_file"]}};
  for (const auto& [text, from] : tokens) {
    context.token = text;
    if (text.empty() && !from.empty()) {
      context.token_file = expand_home(from, environment);
      TRY_ASSIGN(context.token, read_token(context.token_file));
    }
    if (!context.token.empty()) break;
  }
  return context;
}

}  // namespace mainstay::tool
