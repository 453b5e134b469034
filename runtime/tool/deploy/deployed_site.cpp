#include "runtime/tool/deploy/deployed_site.hpp"

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/sys/new_file.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr const char* deployed_site_file = "deployment.json";
constexpr std::pair<const char*, fs::path DeployedSite::*> related_directories[] = {
    {"peer", &DeployedSite::peer},
    {"arbiter", &DeployedSite::arbiter},
    {"definitions", &DeployedSite::definitions}};

// The fields of deployment.json, except for the hosts and the related directories.
void deployed_site_fields(json::Fields& f, DeployedSite& site) {
  f("cluster", site.cluster);
  f("unfinished", site.unfinished);
  f("restored", site.restored);
  f("times", site.times);
  f.optional("backups", site.has_backups);
  f.optional("shares", site.shares);
}

}  // namespace

Result<DeployedSite> DeployedSite::read(const fs::path& directory) {
  DeployedSite site{directory};
  const fs::path file = directory / deployed_site_file;
  TRY_ASSIGN(const std::string content, read_optional_text(file));
  if (content.empty()) return site;
  const auto saved = json::parse(content);
  if (!saved)
    return fail(Errc::invalid_argument, file.string() + " is damaged: " + saved.error().message +
                                            ". Restore it from your copy of the directory");
  for (const json::Value& login : items_at(*saved, "hosts")) {
    TRY_ASSIGN(DeployHost host, host_of(cell_of(&login), NodeId{site.hosts.size() + 1}));
    site.hosts.push_back(std::move(host));
  }
  adopt_node_ids(directory, site.hosts);
  std::error_code error;
  for (const auto& [name, member] : related_directories)
    if (const std::string path = text_of(*saved, name); !path.empty())
      site.*member = fs::proximate(directory / path, error);
  json::read_into(*saved, site, deployed_site_fields);
  return site;
}

Result<void> DeployedSite::save() const {
  json::Array logins;
  for (const DeployHost& host : hosts) logins.push_back(text(host.login));
  json::Value saved = json::Value::object({{"hosts", json::Value::array(std::move(logins))}});
  json::write_into(saved, *this, deployed_site_fields);
  TRY(sys::make_directory(directory));
  std::error_code error;
  for (const auto& [name, member] : related_directories)
    if (const fs::path& path = this->*member; !path.empty())
      saved.set(name, text(fs::proximate(fs::absolute(path, error), directory, error).string()));
  const std::string content = json::to_text(saved) + "\n";
  if (read_optional_text(directory / deployed_site_file).value_or("") == content) return {};
  return sys::write_file_durably(directory / deployed_site_file, content);
}

bool is_same_directory(const fs::path& one, const fs::path& other) {
  std::error_code error;
  return fs::equivalent(one, other, error) ||
         // Directories that do not exist yet are compared by path. Appending "" gives both paths a
         // trailing slash.
         fs::absolute(one / "", error).lexically_normal() ==
             fs::absolute(other / "", error).lexically_normal();
}

Result<std::vector<config::Config>> configurations_in(const fs::path& folder) {
  TRY_ASSIGN(const config::Config first, first_configuration_in(folder));
  std::vector<config::Config> all;
  for (const config::Peer& peer : first.cluster_peers) {
    TRY_ASSIGN(config::Config one, configuration_in(folder, peer.id));
    all.push_back(std::move(one));
  }
  if (all.empty()) all.push_back(first);
  return all;
}

Result<std::vector<std::string>> api_addresses_in(const fs::path& folder) {
  TRY_ASSIGN(const auto nodes, configurations_in(folder));
  std::vector<std::string> addresses;
  addresses.reserve(nodes.size());
  for (const config::Config& node : nodes) addresses.push_back(node.api_address());
  return addresses;
}

Result<bool> write_private_file(const fs::path& file, const std::string& content) {
  if (const auto known = sys::read_file(file, content.size()); known && *known == content)
    return false;
  const fs::path draft = file.string() + "~";
  TRY(sys::remove_durably(draft));
  TRY(sys::write_new_file(draft, content, 0600));
  TRY(sys::rename_durably(draft, file));
  return true;
}

Result<bool> copy_private_file(const fs::path& from, const fs::path& to) {
  TRY_ASSIGN(const std::string content, sys::read_file(from, limits::mib));
  return write_private_file(to, content);
}

}  // namespace mainstay::tool
