#include "runtime/api/oidc/settings.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/base/definition_table.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::oidc {

namespace {

constexpr std::size_t settings_bytes_max = 64 * limits::kib;

// Reads the setting `name`, which lists collection names or prefixes such as "wms-*".
std::vector<std::string> read_grants(DefinitionTable& table, const std::string& name) {
  std::vector<std::string> grants = table.texts(name);
  for (const std::string& grant : grants)
    if (grant != "*" && !record::check_collection_name(
                            grant.ends_with('*') ? grant.substr(0, grant.size() - 1) : grant))
      table.problem(name, "expected collection names, or prefixes followed by *, such as wms-*");
  return grants;
}

Result<Rights> read_group(const std::string& file, const json::Member& group) {
  DefinitionTable table{file + ": groups." + group.first, group.second};
  Rights rights;
  rights.role = table.text("role", "", true);
  if (std::ranges::count(ascending_roles, rights.role) == 0)
    table.problem("role", "expected reader, writer, operator or admin");
  rights.collections = read_grants(table, "collections");
  rights.read = read_grants(table, "read");
  // A group with neither list gets its role for all collections, which nullopt stands for.
  if (group.second.find("collections") == nullptr && group.second.find("read") == nullptr)
    rights.collections.reset();
  rights.audit = table.boolean("audit", false);
  TRY(table.finish());
  return rights;
}

// Reads the client secret from a file. Editors add line ends and byte order marks, which are not
// part of the secret and are removed.
Result<std::string> read_secret(const sys::Path& file) {
  TRY_ASSIGN(const std::string content, sys::read_text_file(file, settings_bytes_max));
  const std::string_view text = trimmed(content, " \t\r\n");
  if (text.empty() || std::ranges::any_of(text, [](unsigned char c) { return c < ' '; }))
    return fail(Errc::invalid_argument, "the file must contain one line of UTF-8 text");
  return std::string{text};
}

void read_connection(DefinitionTable& table, const sys::Path& directory, Settings& settings) {
  settings.issuer = table.text("issuer", "", true);
  if (!settings.issuer.starts_with("https://") ||
      settings.issuer.find_first_of(" ?#") != std::string::npos ||
      settings.issuer.find("/.well-known/") != std::string::npos)
    table.problem("issuer",
                  "expected a URL that starts with https://, without a query or /.well-known/");
  settings.client_id = table.text("client_id", "", true);
  if (const std::string file = table.text("client_secret_file", ""); !file.empty()) {
    const auto secret = read_secret(directory / file);
    if (!secret) table.problem("client_secret_file", secret.error().message);
    settings.client_secret = secret.value_or("");
  }
  if (const std::string file = table.text("ca_file", ""); !file.empty()) {
    settings.ca_file = directory / file;
    if (const auto content = sys::read_file(settings.ca_file, limits::mib); !content)
      table.problem("ca_file", content.error().message);
    else if (content->find("CERTIFICATE-----") == std::string::npos)
      table.problem("ca_file", "expected certificates in PEM format (Base64)");
  }
  settings.proxy = table.text("proxy", "");
}

}  // namespace

Result<std::optional<Settings>> load_settings(const std::string& services_directory) {
  if (services_directory.empty()) return std::optional<Settings>{};
  const std::string file = sys::Path{services_directory} / settings_file;
  const auto text = sys::read_file(file, settings_bytes_max);
  if (!text && text.error().code == Errc::not_found) return std::optional<Settings>{};
  if (!text) return Failure{text.error()};
  TRY_ASSIGN(const json::Value content, config::read_table(file, *text));
  DefinitionTable table{file + ": ", content};
  Settings settings;
  read_connection(table, services_directory, settings);
  settings.scopes = table.texts("scopes");
  if (content.find("scopes") == nullptr) settings.scopes.emplace_back("profile");
  if (std::ranges::count(settings.scopes, std::string_view{"openid"}) == 0)
    settings.scopes.emplace(settings.scopes.begin(), "openid");
  settings.groups_claim = table.text("groups_claim", "groups");
  settings.name_claim = table.text("name_claim", "");
  settings.session =
      table.duration("session", std::chrono::hours{8}, Millis{1'000}, std::chrono::days{7});
  const json::Value* groups = table.find("groups");
  TRY(table.finish());
  if (groups == nullptr || !groups->is(json::Type::object) || groups->members().empty())
    return fail(Errc::invalid_argument, file + ": expected at least one table [groups.NAME]");
  for (const json::Member& group : groups->members()) {
    TRY_ASSIGN(settings.groups[group.first], read_group(file, group));
  }
  return std::optional{std::move(settings)};
}

}  // namespace mainstay::oidc
