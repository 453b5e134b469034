#include "actors/backup/repository_access.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/backup/settings.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/net/remote/sftp.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/sys/access.hpp"

namespace mainstay::services {

namespace {

// The IDs that the backup services have found in their repositories, by the repository's name.
using KnownRepositories = std::map<std::string, std::set<std::string>>;

KnownRepositories known_repositories(const record::StateReader& view) {
  KnownRepositories known;
  const auto add = [&known](std::string_view, const json::Value& row) {
    const json::Value* catalogue = row.find("catalogue");
    if (catalogue != nullptr && !text_of(*catalogue, "id").empty())
      known[text_of(*catalogue, "location")].insert(text_of(*catalogue, "id"));
    return true;
  };
  record::scan_rows(view, cluster::backups::states, "", add);
  return known;
}

// A mount point without its share can be listed too, so the repository must show its ID.
Result<void> find_repository(backup::StorageOptions options, const KnownRepositories& known) {
  options.retry_for = Millis{0};
  TRY_ASSIGN(const auto storage, backup::open_storage(options));
  TRY_ASSIGN(const auto root, storage->list(""));
  const auto expected = known.find(name_of(options));
  if (expected == known.end()) return {};
  for (const std::string& id : backup::repository_ids(root))
    if (expected->second.contains(id)) return {};
  return fail(Errc::conflict, "'" + storage->text() +
                                  "' does not hold this cluster's backups. It is unmounted, "
                                  "emptied or replaced");
}

template <class Settings>
Result<void> test_repository(const json::Value& settings, const KnownRepositories& known,
                             bool writes) {
  TRY_ASSIGN(const Settings parsed, Settings::parse(settings));
  const std::string& url = parsed.storage.url;
  if (remote::check_sftp_url(url)) {
    const backup::StorageOptions& at = parsed.storage;
    return remote::Sftp{{url, at.key_file, at.known_hosts, at.call_timeout}}.test_connection();
  }
  const bool is_local = url.find("://") == std::string::npos;
  if (is_local) TRY(sys::check_directory(url, false));
  TRY(find_repository(parsed.storage, known));
  return is_local && writes ? sys::check_directory(url, true) : Result<void>{};
}

}  // namespace

std::function<Result<void>()> repository_test(const std::string& kind, const json::Value& settings,
                                              const record::StateReader& view) {
  const bool is_drill = kind == cluster::backups::drill_kind;
  if (!is_drill && kind != cluster::backups::kind) return nullptr;
  return [is_drill, settings, known = known_repositories(view)] {
    return is_drill ? test_repository<DrillSettings>(settings, known, false)
                    : test_repository<BackupSettings>(settings, known, true);
  };
}

}  // namespace mainstay::services
