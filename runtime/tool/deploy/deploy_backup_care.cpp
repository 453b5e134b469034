// Implements `mainstay deploy --keep` and `--drill` (deploy_backup.hpp). Both edit the service
// definitions in the deployment directory, after define_backup() has written the backup service.
#include <algorithm>

#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/tool/deploy/deploy_backup.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr Millis first_drill_max{180'000};
constexpr const char* drill_key_name = "drill.key";

fs::path definition_of_service(const fs::path& folder, const std::string& service) {
  return folder / "services" / (service + ".toml");
}

json::Value settings_of_service(const fs::path& folder, const std::string& service) {
  const json::Value definition =
      read_toml_file(definition_of_service(folder, service)).value_or(json::Value::object());
  const json::Value* settings = definition.find("settings");
  return settings != nullptr ? *settings : json::Value::object();
}

std::vector<std::string> drill_services_in(const fs::path& folder) {
  std::vector<std::string> drills;
  std::error_code error;
  for (fs::directory_iterator at{folder / "services", error}, end; !error && at != end;
       at.increment(error)) {
    const std::string service = at->path().stem();
    if (at->path().extension() != ".toml" || service.starts_with('.')) continue;
    if (text_of(read_toml_file(at->path()).value_or(json::Value::object()), "kind") == "drill")
      drills.push_back(service);
  }
  std::ranges::sort(drills);
  return drills;
}

// Returns the drill that tests the backup service's repository, or else the name for such a drill.
std::string drill_name_for(const fs::path& folder, const SiteBackup& backup) {
  const std::string repository = text_of(settings_of_service(folder, backup.service), "repository");
  for (const std::string& drill : drill_services_in(folder))
    if (text_of(settings_of_service(folder, drill), "repository") == repository) return drill;
  return backup.service == "backup" ? "drill" : backup.service + "-drill";
}

// Returns the settings that a drill shares with the backup service.
json::Object settings_for_drill(const json::Value& backup) {
  json::Object shared;
  for (const auto& [name, value] : backup.members())
    if (name == "repository" || name.starts_with("s3_") || name.starts_with("sftp_"))
      shared.emplace_back(name, value);
  return shared;
}

Result<void> edit_service(const fs::path& folder, const std::string& service,
                          const json::Object& settings, std::vector<std::string>& written) {
  TRY_ASSIGN(const bool is_changed,
             set_toml_options(definition_of_service(folder, service), "settings", settings));
  if (is_changed) written.push_back("services/" + service + ".toml");
  return {};
}

// Creates the drill's key if it is missing, and lets the backup service encrypt for it.
Result<void> add_drill_key(const fs::path& folder, SiteBackup backup,
                           std::vector<std::string>& written) {
  const fs::path file = folder / "services" / drill_key_name;
  if (!fs::exists(file)) {
    TRY(backup::write_key_file(file, backup::SecretKey::generate()));
    written.push_back(std::string{"services/"} + drill_key_name);
  }
  TRY_ASSIGN(const auto keys, backup::read_key_file(file));
  const auto is_recipient = [&backup](const backup::SecretKey& key) {
    return std::ranges::count(backup.recipients, text(key.recipient().text())) != 0;
  };
  if (std::ranges::any_of(keys, is_recipient)) return {};
  backup.recipients.push_back(text(keys.front().recipient().text()));
  return edit_service(folder, backup.service,
                      {{"recipients", json::Value::array(backup.recipients)}}, written);
}

Result<void> define_drill(const fs::path& folder, const SiteBackup& backup,
                          std::vector<std::string>& written) {
  TRY_ASSIGN(const config::Config node, first_configuration_in(folder));
  const std::string drill = drill_name_for(folder, backup);
  const fs::path file = definition_of_service(folder, drill);
  const json::Value backup_settings = settings_of_service(folder, backup.service);
  const std::string own_key = fs::path{node.services_directory} / drill_key_name;
  json::Object settings = settings_for_drill(backup_settings);
  if (!fs::exists(file)) {
    TRY(sys::write_file_durably(file, "kind = \"drill\"\n"));
    settings.emplace_back("identity", text(own_key));
    if (const json::Value* zone = backup_settings.find("time_zone"))
      settings.emplace_back("time_zone", *zone);
  } else if (std::ranges::count(drill_services_in(folder), drill) == 0) {
    return fail(Errc::conflict, "--drill needs the name " + file.string() +
                                    ", but that file defines another kind of service. Rename it");
  }
  TRY(edit_service(folder, drill, settings, written));
  // A drill that an operator has given another key keeps that key.
  if (text_of(settings_of_service(folder, drill), "identity") != own_key) return {};
  return add_drill_key(folder, backup, written);
}

// Errors: corrupt if the last drill has failed, and not_ready if none has finished.
Result<void> check_drill_passed(Run& run, const std::string& service) {
  TRY_ASSIGN(const json::Value all, run.get("/v1/drills"));
  for (const json::Value& one : items_at(all, "drills")) {
    const json::Value* last = json::find(one, "last", json::Type::object);
    if (text_of(one, "service") != service || last == nullptr) continue;
    if (flag_at(*last, "passed")) return {};
    return fail(Errc::corrupt, "the cluster is backed up, but the drill could not restore it: " +
                                   text_of(*last, "problem"));
  }
  return fail(Errc::not_ready, "no drill has finished");
}

}  // namespace

Result<std::vector<std::string>> define_backup_care(const BackupCare& care,
                                                    const backup::StorageOptions& storage,
                                                    const fs::path& folder) {
  std::vector<std::string> written;
  TRY_ASSIGN(const SiteBackup backup, backup_in(folder, storage));
  if (!care.keep.empty())
    TRY(edit_service(folder, backup.service, {{"keep", text(care.keep)}}, written));
  if (care.drill) TRY(define_drill(folder, backup, written));
  return written;
}

Result<void> confirm_drill(const Run& run, const DeployedSite& site,
                           const backup::StorageOptions& storage) {
  TRY_ASSIGN(const SiteBackup backup, backup_in(site.directory, storage));
  TRY_ASSIGN(const SiteClient client, SiteClient::open(run, site.directory));
  const std::string drill = drill_name_for(site.directory, backup);
  print_notice(run, "waiting for a drill");
  auto passed =
      retry_for(run, first_drill_max, [&] { return check_drill_passed(client.run(), drill); });
  if (!passed && passed.error().code != Errc::not_ready) return passed;
  print_notice(run, passed ? "a drill has restored the backup"
                           : "the drill has not finished yet. `mainstay backup status` will show "
                             "its result");
  return {};
}

void print_missing_care(const Run& run, const DeployedSite& site) {
  const auto backups = backups_in(site.directory);
  if (!backups)
    return print_notice(
        run,
        "this deployment defines no backups. To set them up with a retention period and a "
        "nightly test, add: --backup REPOSITORY --keep 35d --drill");
  const auto keeps_all = [&site](const SiteBackup& one) {
    return settings_of_service(site.directory, one.service).find("keep") == nullptr;
  };
  if (std::ranges::all_of(*backups, keeps_all))
    print_notice(run, "no backup is ever deleted. To keep only the last 35 days, add --keep 35d");
  if (drill_services_in(site.directory).empty())
    print_notice(run, "no drill tests the backups. To restore them every night, add --drill");
}

}  // namespace mainstay::tool
