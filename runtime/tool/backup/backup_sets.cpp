#include "runtime/tool/backup/backup_sets.hpp"

#include <numeric>

#include "runtime/base/config/values.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/operations/backup/restore/rebuild.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/restore/restore_time.hpp"

namespace mainstay::tool {

using backup::SetName;
using backup::SetReader;

namespace {

// Asks the running cluster up to which time this repository can restore it. The answer counts only
// if the repository holds the last entry that the cluster has archived, and if a restore, which
// ends at `until`, reaches that entry.
Result<WallTime> confirmed_by_cluster(const Run& run, backup::Storage& repository,
                                      ClusterId cluster, WallTime until) {
  TRY_ASSIGN(const auto head, backup::read_head(repository, cluster));
  // If the restore ends with a backup, `until` is rounded down to a whole second.
  if (!head || until < std::chrono::floor<std::chrono::seconds>(head->end.at)) return until;
  Run asking{run.world, run.version, run.flags};
  TRY(asking.session());
  asking.deadline = asking.status_wait();
  TRY_ASSIGN(const json::Value page, asking.get("/v1/backups"));
  WallTime latest{};
  for (const json::Value& service : items_at(page, "backups")) {
    const consensus::Index archived = number_at(service, "archived_entry");
    const bool is_here = archived != 0 && archived <= head->end.entry;
    if (is_here && text_of(service, "cluster") == to_string(cluster))
      latest = std::max(latest, time_of(text_of(service, "restorable_until")).value_or(WallTime{}));
  }
  return latest;
}

}  // namespace

void add_repository(CLI::App* command, const char* name, BackupSelection& selection) {
  backup::StorageOptions& where = selection.repository;
  command
      ->add_option(name, where.url,
                   "Location of the backup repository: a directory, `sftp://USER@HOST/DIR` or "
                   "`s3://BUCKET/PREFIX`.")
      ->required();
  const auto add = [command](const char* option, std::string& value, const char* meaning) {
    command->add_option(option, value, meaning);
  };
  add("--sftp-key", where.key_file,
      "SSH private key file for logging in to the SFTP server. The key must not have a "
      "passphrase.");
  add("--sftp-known-hosts", where.known_hosts,
      "Verify the SFTP server against this `known_hosts` file.");
  add("--s3-endpoint", where.endpoint,
      "URL of an S3-compatible server (`https://HOST:PORT`) to use instead of Amazon S3.");
  add("--s3-region", where.region, "Set the region of the S3 bucket.");
  add("--s3-ca", where.ca_file,
      "Verify the S3 server with this CA certificate instead of the system's CAs.");
  add("--s3-credentials", where.credentials_file,
      "File with the S3 credentials `aws_access_key_id` and `aws_secret_access_key`.");
  add("--s3-profile", where.profile, "Name of the profile to use from the --s3-credentials file.");
  add("--s3-addressing", where.addressing,
      "Put the bucket in the URL's path (`path`) or host name (`virtual`), or use an endpoint that "
      "is the bucket's own domain (`domain`). The default, `auto`, "
      "uses `virtual` for Alibaba OSS, Huawei OBS and Tencent COS.");
  add("--s3-proxy", where.proxy,
      "Connect to the S3 server through this proxy (`http://HOST:PORT`).");
  command->add_option_function<std::string>(
      "--s3-as-of",
      [&where](const std::string& text) {
        const auto time = parse_time(text);
        if (!time) throw CLI::ValidationError{"--s3-as-of", time.error().message};
        where.as_of = *time;
      },
      "Read a versioned S3 bucket as it was at the given time.");
  command->add_flag("--s3-original-versions", where.original_versions,
                    "Read the first version of each object in a versioned S3 bucket, and ignore "
                    "later deletions and overwrites.");
}

void add_identity(CLI::App* command, BackupSelection& selection) {
  command
      ->add_option("--identity", selection.identity,
                   "File with the private key (recovery key) that decrypts the backups.")
      ->required();
}

void add_set(CLI::App* command, BackupSelection& selection, const char* help) {
  command->add_option("--backup,--set", selection.set, help);
}

void add_cluster(CLI::App* command, BackupSelection& selection) {
  command->add_option("--cluster", selection.cluster,
                      "ID of the cluster whose backups to use, if the repository contains backups "
                      "of several clusters. The short ID that `status` prints is enough.");
}

void add_max_age(CLI::App* command, std::string& max_age) {
  const auto is_duration = [](const std::string& value) {
    const auto parsed = config::parse_duration(value);
    return parsed ? std::string{} : parsed.error().message;
  };
  command
      ->add_option("--max-age", max_age,
                   "Fail if the latest restorable state is older than the given duration, such as "
                   "2h. An idle cluster writes to the repository only once an hour, so the command "
                   "asks the cluster of the context whether an older state is still current.")
      ->check(is_duration);
}

Result<std::optional<ClusterId>> cluster_named(backup::Storage& repository,
                                               const std::string& name) {
  if (const auto words = words_of_hex(name)) return std::optional{ClusterId{*words}};
  std::optional<ClusterId> found;
  if (name.size() < short_cluster_id_digits) return found;
  TRY_ASSIGN(const std::vector<ClusterId> clusters, backup::list_clusters(repository));
  for (const ClusterId cluster : clusters) {
    if (!to_string(cluster).starts_with(name)) continue;
    if (found)
      return fail(Errc::invalid_argument, "the IDs of the clusters " + to_string(*found) + " and " +
                                              to_string(cluster) + " both start with " + name +
                                              ". Give the complete ID");
    found = cluster;
  }
  return found;
}

Result<std::vector<SetName>> find_sets(backup::Storage& repository,
                                       const BackupSelection& selection,
                                       std::vector<ClusterId>* closed) {
  std::vector<SetName> sets;
  if (selection.cluster.empty()) {
    TRY_ASSIGN(sets, backup::list_sets(repository, closed));
  } else {
    TRY_ASSIGN(const auto cluster, cluster_named(repository, selection.cluster));
    if (cluster) {
      TRY_ASSIGN(backup::SetListing listing, backup::list_sets_of(repository, *cluster));
      sets = std::move(listing.sets);
    }
  }
  const bool has_others = !sets.empty();
  if (!selection.set.empty())
    std::erase_if(sets, [&selection](const SetName& one) { return one.text() != selection.set; });
  if (!sets.empty()) return sets;
  if (closed != nullptr && !closed->empty())
    return Failure{closed_folder(repository, closed->front())};
  std::string what = "complete backup" + (selection.set.empty() ? "" : " '" + selection.set + "'");
  if (!selection.cluster.empty() && !has_others) what = "backup of cluster " + selection.cluster;
  return fail(Errc::not_found,
              "'" + repository.text() + "' contains no " + what + hint_of(repository));
}

std::string hint_of(backup::Storage& repository) {
  const std::string hint = repository.recovery_hint();
  return hint.empty() ? hint : ". " + hint;
}

Error closed_folder(const backup::Storage& repository, ClusterId cluster) {
  return {Errc::unauthorized, "this user may not read the folder of cluster " + to_string(cluster) +
                                  " in '" + repository.text() +
                                  "'. Run the command as the folder's owner, or give your group "
                                  "access to the folder"};
}

Result<void> check_age(const Run& run, ClusterId cluster, WallTime until,
                       const std::string& max_age) {
  if (max_age.empty()) return {};
  TRY_ASSIGN(const Millis age, config::parse_duration(max_age));
  if (until >= run.world.clock.wall() - age) return {};
  return fail(Errc::precondition_failed,
              "the backup of cluster " + to_string(cluster) +
                  " is too old: it can be restored only up to " + time_text(until) +
                  ", and --max-age is " + max_age +
                  ". Run `mainstay backup status` to check the backup service. If that cluster was "
                  "only a test copy, or is shut down for good, run `mainstay backup retire`");
}

Result<void> check_archive_age(const Run& run, backup::Storage& repository, ClusterId cluster,
                               WallTime until, const std::string& max_age) {
  if (check_age(run, cluster, until, max_age)) return {};
  const WallTime confirmed = confirmed_by_cluster(run, repository, cluster, until).value_or(until);
  return check_age(run, cluster, std::max(until, confirmed), max_age);
}

Result<SetReader> open_set(backup::Storage& repository, const SetName& name,
                           const std::vector<backup::SecretKey>& keys) {
  TRY_ASSIGN(SetReader set, SetReader::open(repository, name, keys));
  TRY(backup::check_data_format(set.manifest()));
  return set;
}

Result<void> read_rows(const Run& run, SetReader& set,
                       const std::function<Result<void>(const store::StoredRow&)>& take) {
  const auto& rows = set.manifest().rows;
  Progress progress{run.world.err, run.world.err_terminal, "rows",
                    std::accumulate(rows.begin(), rows.end(), std::uint64_t{0})};
  for (std::uint64_t count = 0;; ++count) {
    TRY_ASSIGN(const auto row, set.next());
    if (!row) {
      progress.finish(count);
      return {};
    }
    TRY(take({row->table, row->key, row->value}));
    progress.show(count, count, run.world.clock.monotonic());
  }
}

Result<std::uint64_t> free_bytes_at(std::filesystem::path path) {
  path = std::filesystem::absolute(path);
  std::error_code error;
  while (!std::filesystem::exists(path, error) && path.has_relative_path())
    path = path.parent_path();
  return sys::free_bytes(path);
}

}  // namespace mainstay::tool
