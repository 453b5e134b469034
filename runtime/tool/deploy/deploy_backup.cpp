// The backup service is defined by a TOML file in the services/ subdirectory of the deployment
// directory. backups_in() reads such files, define_backup() writes one, and confirm_backup() tests
// the result on the running cluster.
//
// A "recipient" is a public key with which backups are encrypted. A "set" is one backup.
// DeployedSite is the state that earlier deployments have recorded, and SiteClient runs commands of
// the tool against the site's cluster.
#include "runtime/tool/deploy/deploy_backup.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "runtime/cluster/repository_name.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/sys/program.hpp"
#include "runtime/tool/backup/repository_settings.hpp"
#include "runtime/tool/deploy/deploy_host.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr Millis backup_start_max{60'000}, share_listing_max{5'000};
// A node loads a changed service definition after it has read the same content twice, one second
// apart. Waiting this long covers that delay.
constexpr Millis definition_load_max{3'000};
constexpr const char* recovery_key_names[] = {"recovery.key", "spare.key"};

bool writes_to(const SiteBackup& service, const backup::StorageOptions& storage) {
  using cluster::backups::is_same_repository;
  const backup::StorageOptions& own = service.storage;
  return is_same_repository(own.url, storage.url) &&
         (own.endpoint.empty() || storage.endpoint.empty() ||
          is_same_repository(own.endpoint, storage.endpoint));
}

// Converts a service's settings to a SiteBackup. A path in the hosts' services directory is
// translated to the same file in `folder`/services.
Result<SiteBackup> site_backup_of(const fs::path& folder, const std::string& service,
                                  const json::Value& settings) {
  TRY_ASSIGN(const config::Config node, first_configuration_in(folder));
  SiteBackup found{service, {}, items_at(settings, "recipients")};
  for (const RepositorySetting& setting : repository_settings) {
    std::string value = text_of(settings, setting.name);
    const fs::path below = fs::path{value}.lexically_relative(node.services_directory);
    // A path outside the services directory gives a relative path that starts with "..".
    if (setting.is_file && !below.empty() && !below.string().starts_with('.'))
      value = folder / "services" / below;
    found.storage.*setting.member = std::move(value);
  }
  return found;
}

// Returns the public keys of an existing backup service in `folder` or `peer`. If there is none,
// uses the recovery key files in `folder`, and creates the missing ones.
Result<json::Array> choose_recipients(const fs::path& folder, const fs::path& peer,
                                      std::vector<std::string>& written) {
  for (const fs::path& directory : {folder, peer}) {
    if (directory.empty()) continue;
    if (const auto known = backup_in(directory); known && !known->recipients.empty())
      return known->recipients;
  }
  json::Array recipients;
  for (const char* name : recovery_key_names) {
    if (!fs::exists(folder / name)) {
      TRY(backup::write_key_file(folder / name, backup::SecretKey::generate()));
      written.emplace_back(name);
    }
    TRY_ASSIGN(const auto keys, backup::read_key_file(folder / name));
    for (const backup::SecretKey& key : keys) recipients.push_back(text(key.recipient().text()));
  }
  return recipients;
}

// Returns the path of `file` relative to `folder`/services if it lies in that directory, whose
// files are copied to the hosts. Returns "" otherwise, and also for hidden files and editors'
// backup files, which are not copied. Only the parent directory is resolved, because `file` may be
// a symbolic link to a file elsewhere.
std::string deployed_name_of(const fs::path& file, const fs::path& folder) {
  std::error_code error;
  const fs::path below =
      fs::relative(fs::absolute(file).parent_path(), folder / "services", error) / file.filename();
  const std::string name = below.lexically_normal();
  const bool is_left_out = ("/" + name).find("/.") != std::string::npos || name.ends_with('~');
  return error || is_left_out || !fs::exists(folder / "services" / name) ? "" : name;
}

Result<void> check_backup_service_runs(Run& run, const std::string& service) {
  TRY_ASSIGN(const json::Value all, run.get("/v1/backups"));
  std::string problem = "no node has its definition";
  for (const json::Value& one : items_at(all, "backups")) {
    if (text_of(one, "service") != service) continue;
    const std::string state = text_of(one, "state");
    problem = text_of(one, "problem");
    if (problem.empty() && state == "running") return {};
    if (problem.empty()) problem = "it is " + state;
  }
  return fail(Errc::not_ready, "service " + service + " takes no backups: " + problem);
}

// Takes a backup to prove that the service's current definition and credentials work. The service's
// reported state is no proof, because it may date from earlier files, whereas a new backup opens a
// new connection. If the first attempt fails, this waits for the service and tries once more.
Result<void> take_new_backup(const Run& run, const SiteClient& client, const std::string& service) {
  const auto wait_until_healthy = [&] {
    return retry_for(run, backup_start_max,
                     [&] { return check_backup_service_runs(client.run(), service); });
  };
  const std::vector<std::string> words{"backup", "run", service, "--differential", "--wait"};
  run.world.pause(definition_load_max);
  if (client.command(words)) return wait_until_healthy();
  const auto healthy = wait_until_healthy();
  const auto taken = client.command(words);
  if (taken) return wait_until_healthy();
  return Failure{healthy ? taken.error() : healthy.error()};
}

// `site.cluster` records the cluster whose backups a later --restore will use. confirm_backup()
// normally sets it to `running`, the ID of the cluster that runs on the hosts. Returns true if the
// previous ID must stay instead, because a cluster that started empty would otherwise hide the
// backups of the previous one.
//
// The ID may change if `running` was itself restored from a backup (it has an `ancestry`), or if
// the previous cluster has no backup or has been retired.
bool keeps_previous_cluster(const DeployedSite& site, backup::Storage& repository,
                            ClusterId running) {
  if (site.cluster.empty() || site.cluster == to_string(running) || !site.unfinished.empty())
    return false;
  const auto all = backup::survey_clusters(repository);
  // The previous ID is also kept if the repository cannot be read.
  if (!all) return true;
  bool is_wanted = false;
  for (const backup::ClusterSeen& one : *all) {
    if (one.cluster == running && !one.ancestry.clusters.empty()) return false;
    if (to_string(one.cluster) == site.cluster) is_wanted = one.has_backup && !one.is_retired;
  }
  return is_wanted;
}

}  // namespace

Result<std::vector<SiteBackup>> backups_in(const fs::path& folder,
                                           const backup::StorageOptions& preferred) {
  std::vector<SiteBackup> all;
  std::error_code error;
  for (fs::directory_iterator at{folder / "services", error}, end; !error && at != end;
       at.increment(error)) {
    const std::string service = at->path().stem();
    if (at->path().extension() != ".toml" || service.starts_with('.')) continue;
    TRY_ASSIGN(const json::Value definition, read_toml_file(at->path()));
    const json::Value* settings = definition.find("settings");
    if (text_of(definition, "kind") != "backup" || settings == nullptr) continue;
    TRY_ASSIGN(SiteBackup one, site_backup_of(folder, service, *settings));
    all.push_back(std::move(one));
  }
  if (all.empty())
    return fail(Errc::not_found, (folder / "services").string() +
                                     " defines no backup service. Add --backup to the `mainstay "
                                     "deploy` command of that cluster");
  std::ranges::sort(all, {}, [&preferred](const SiteBackup& one) {
    return std::tuple{!writes_to(one, preferred), one.service != "backup", one.service};
  });
  return all;
}

Result<SiteBackup> backup_in(const fs::path& folder, const backup::StorageOptions& preferred) {
  TRY_ASSIGN(const auto all, backups_in(folder, preferred));
  return all.front();
}

Result<void> check_repository_is_kept(const Run& run, const fs::path& folder,
                                      const backup::StorageOptions& storage, bool is_rebuilt) {
  const auto all = backups_in(folder, storage);
  if (!all && all.error().code != Errc::not_found) return Failure{all.error()};
  if (!all || writes_to(all->front(), storage)) return {};
  const SiteBackup& known = all->front();
  if (!is_rebuilt || all->size() > 1)
    return fail(Errc::conflict,
                fmt::format("--backup names a new repository, but {}.toml backs up to {}. To move "
                            "the backups, first change the repository in that file and in its "
                            "drill. To use both repositories, change it in a copy of that file",
                            (folder / "services" / known.service).string(), known.storage.url));
  print_notice(run, fmt::format("service {} will back up to {}, and no longer to {}. If you have a "
                                "drill, change its repository too",
                                known.service, storage.url, known.storage.url));
  return {};
}

Result<std::vector<std::string>> define_backup(const backup::StorageOptions& storage,
                                               const fs::path& folder, const fs::path& peer,
                                               const fs::path& original) {
  std::vector<std::string> written;
  TRY_ASSIGN(const config::Config node, first_configuration_in(folder));
  SiteBackup known = backup_in(folder, storage).value_or(SiteBackup{"backup", {}, {}});
  if (known.recipients.empty()) {
    TRY_ASSIGN(known.recipients, choose_recipients(folder, peer, written));
  }
  json::Object settings{{"recipients", json::Value::array(known.recipients)}};
  for (const RepositorySetting& setting : repository_settings) {
    std::string value = storage.*setting.member;
    if (value.empty()) continue;
    if (setting.is_file) {
      std::string name = deployed_name_of(value, original.empty() ? folder : original);
      if (name.empty()) {
        name = known.service + "." + setting.name;
        TRY_ASSIGN(const bool is_new, copy_private_file(value, folder / "services" / name));
        if (is_new) written.push_back("services/" + name);
      }
      value = fs::path{node.services_directory} / name;
    }
    settings.emplace_back(setting.name, text(value));
  }
  const fs::path file = folder / "services" / (known.service + ".toml");
  if (!fs::exists(file)) TRY(sys::write_file_durably(file, "kind = \"backup\"\n"));
  TRY_ASSIGN(const bool is_changed, set_toml_options(file, "settings", settings));
  if (is_changed) written.push_back("services/" + file.filename().string());
  return written;
}

Result<void> check_repository(const backup::StorageOptions& storage) {
  if (!storage.url.starts_with('/') && storage.url.find("://") == std::string::npos)
    return fail(Errc::invalid_argument,
                "--backup: '" + storage.url + "' must be a URL, or the absolute path of a share");
  TRY_ASSIGN(const auto repository, backup::open_storage(storage));
  const auto listed = repository->list("");
  if (listed) return {};
  return fail(
      listed.error().code,
      "restores run on this machine, but it cannot read the repository: " + listed.error().message +
          ". To deploy other changes to a running cluster, omit --backup");
}

Result<std::vector<SiteBackup>> new_shares_of(const DeployedSite& site, const fs::path& folder) {
  std::vector<SiteBackup> shares;
  if (!site.has_backups && site.cluster.empty()) return shares;
  for (const SiteBackup& one : backups_in(folder).value_or(std::vector<SiteBackup>{})) {
    if (!one.storage.url.starts_with('/') || site.shares.contains(one.storage.url)) continue;
    if (std::error_code error; !fs::is_directory(one.storage.url, error))
      return fail(Errc::conflict,
                  fmt::format("service {} backs up to {}, which this machine does not have. Mount "
                              "the same share here and on every host, or remove that service",
                              one.service, one.storage.url));
    shares.push_back(one);
  }
  return shares;
}

// Lists the backup directory in a child process with a timeout, because access to a dead network
// share may block forever.
std::string share_mark_of(const SiteBackup& backup) {
  if (!backup.storage.url.starts_with('/')) return {};
  // The script prints the first file that matches SHARE/repository-*.json. $0 is the share's path.
  const auto ran = sys::run_program(
      {"/bin/sh", "-c", R"(set -- "$0"/repository-*.json; [ -e "$1" ] && printf %s "$1")",
       backup.storage.url},
      share_listing_max);
  return ran && ran->exit_code == 0 ? ran->output : "";
}

Result<std::string> find_recovery_key(const std::string& given, const DeployedSite& site,
                                      const SiteBackup& backup) {
  if (!given.empty()) return given;
  const auto fits = [&backup](const backup::SecretKey& key) {
    return std::ranges::count(backup.recipients, text(key.recipient().text())) != 0;
  };
  for (const fs::path& directory : {site.directory, site.peer, site.definitions})
    for (const char* name : recovery_key_names)
      if (const auto keys = backup::read_key_file(directory / name);
          keys && std::ranges::any_of(*keys, fits))
        return (directory / name).string();
  return fail(Errc::invalid_argument,
              "no recovery key in the deployment directories can decrypt the backups in " +
                  backup.storage.url + ". Give the file with the private key as --identity");
}

Result<bool> has_own_backup(const DeployedSite& site, const fs::path& folder) {
  for (const SiteBackup& one : backups_in(folder).value_or(std::vector<SiteBackup>{})) {
    const auto file = find_recovery_key("", site, one);
    if (!file) continue;
    TRY_ASSIGN(const auto keys, backup::read_key_file(*file));
    TRY_ASSIGN(const auto repository, backup::open_storage(one.storage));
    // `closed` receives the clusters whose backups this user may not read, and is not used.
    // `foreign` collects the clusters whose backups these keys do not decrypt.
    std::vector<ClusterId> closed;
    TRY_ASSIGN(const auto sets, backup::list_sets(*repository, &closed));
    std::set<std::string> foreign;
    for (const backup::SetName& name : sets) {
      if (foreign.contains(to_string(name.cluster))) continue;
      const auto opened = backup::SetReader::open(*repository, name, keys);
      if (opened) return true;
      if (opened.error().code == Errc::unauthorized) foreign.insert(to_string(name.cluster));
    }
  }
  return false;
}

void retire_replaced_cluster(const Run& run, const DeployedSite& site, const std::string& cluster) {
  const ClusterId id{words_of_hex(cluster).value_or(Hash128{})};
  const auto retire_in = [id](const backup::StorageOptions& storage) -> Result<void> {
    TRY_ASSIGN(const auto repository, backup::open_storage(storage));
    TRY_ASSIGN(const backup::ClusterSeen seen, backup::survey_cluster(*repository, id));
    if (!seen.has_backup || seen.is_retired) return {};
    return backup::write_retirement(*repository, id,
                                    {seen.end, seen.mark ? seen.mark->revision : 0});
  };
  for (const SiteBackup& one : backups_in(site.directory).value_or(std::vector<SiteBackup>{}))
    if (const auto retired = retire_in(one.storage); !retired)
      print_notice(run,
                   fmt::format("the replaced cluster's backups will not expire: {}. As a user "
                               "who may write there, run: mainstay backup retire {} --cluster {}",
                               retired.error().message, one.storage.url, cluster));
}

Result<void> confirm_backup(const Run& run, DeployedSite& site,
                            const backup::StorageOptions& preferred) {
  TRY_ASSIGN(const SiteBackup own, backup_in(site.directory, preferred));
  TRY_ASSIGN(const SiteClient client, SiteClient::open(run, site.directory));
  TRY(take_new_backup(run, client, own.service));
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(client.run()));
  TRY_ASSIGN(const auto repository, backup::open_storage(own.storage));
  const BackupSelection wanted{own.storage, "", "", to_string(view.cluster)};
  if (const auto found = find_sets(*repository, wanted); !found)
    return fail(found.error().code,
                "the cluster has taken a backup, but this machine cannot read it: " +
                    found.error().message +
                    (found.error().code == Errc::unauthorized
                         ? ". Give your user read access. For a share, run `chgrp -R GROUP` and "
                           "`chmod -R g+rX` on it, and `chmod g+s` on all its directories"
                         : ". Check that this machine and all hosts use the same storage"));
  if (keeps_previous_cluster(site, *repository, view.cluster))
    print_notice(run, "warning: --restore still selects the previous cluster " + site.cluster +
                          ", because it has not been retired");
  else
    site.cluster = wanted.cluster;
  TRY(site.save());
  // Each host must see the marker file that this machine sees, which proves that it has mounted the
  // same share.
  if (const std::string mark = share_mark_of(own); !mark.empty())
    for (const DeployHost& host : site.hosts) TRY(run_data_script(host, {"check-share", mark}));
  if (own.storage.url.starts_with('/')) site.shares.insert(own.storage.url);
  return site.save();
}

}  // namespace mainstay::tool
