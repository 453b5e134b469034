// Implements `mainstay backup keygen`, `rescue`, `list` and `verify`, and registers the other
// backup commands. These four commands need no running cluster.
//
// In the code, a "set" is one full or differential backup, and a "recipient" is a public key with
// which backups are encrypted. A "rescue" is a backup of the data directory of a stopped node. A
// repository has one folder for each cluster, and `closed` lists the clusters whose folder this
// user may not read.
//
// backup::Storage gives access to a repository. A rescue reads the node's rows with
// store::RowExport, and writes them with backup::SetWriter. A backup's Manifest describes it, and
// includes the state hash, which is the sum of the hashes of all rows. `run.plan` is true for a dry
// run.
#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "runtime/operations/backup/survey.hpp"
#include "runtime/replication/store/row_export.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/tool/backup/backup_context.hpp"
#include "runtime/tool/backup/backup_log.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/doctor/data_directory.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/restore/restore_rescue.hpp"

namespace mainstay::tool {

namespace {

struct BackupOptions {
  BackupSelection selection;
  std::string file, data, max_age;
  std::vector<std::string> recipients;
};

Result<int> make_recovery_key(const Run& run, const BackupOptions& options) {
  const backup::SecretKey key = backup::SecretKey::generate();
  TRY(backup::write_key_file(options.file, key));
  const std::string recipient = key.recipient().text();
  print_notice(run, "wrote " + options.file +
                        ". This file contains the private key. You cannot restore a backup without "
                        "it, and anyone who has it can decrypt the backups. Keep a copy in a safe "
                        "place away from the nodes");
  return print(run,
               json::Value::object({{"file", text(options.file)}, {"recipient", text(recipient)}}),
               recipient);
}

// The dry run of `backup rescue`. It does not open the original store, because that would write to
// the data directory as a start of the node does.
Result<int> plan_rescue(const Run& run, const BackupOptions& options) {
  const doctor::DirectorySeen seen = doctor::inspect_directory(options.data);
  if (!seen.denied.empty()) return fail(Errc::forbidden, seen.denied);
  if (!seen.exists || seen.node == 0)
    return fail(Errc::not_found, "'" + options.data + "' is not the data directory of a node");
  if (seen.locked)
    return fail(Errc::conflict, "'" + options.data + "' is in use by process " +
                                    std::to_string(seen.holder) + ". Stop the node first");
  if (!seen.damage.empty()) return fail(Errc::corrupt, seen.damage);
  TRY_ASSIGN(const auto storage, backup::open_storage(options.selection.repository));
  if (const auto checked = check_rescue_on_copy(*storage, options.data); !checked) {
    if (checked.error().code != Errc::storage_full) return Failure{checked.error()};
    print_notice(run,
                 "the data was not compared with the repository, so the rescue may still be "
                 "refused. To compare it, set TMPDIR to a directory with room for a copy of '" +
                     options.data + "'");
  }
  const auto records =
      doctor::read_environment(std::filesystem::path{options.data} / "records" / "data.mdb");
  const std::string& repository = options.selection.repository.url;
  std::string room;
  if (repository.find("://") == std::string::npos) {
    TRY_ASSIGN(const std::uint64_t free, free_bytes_at(repository));
    room = ", which has " + size_text(free) + " free";
  }
  return print_plan(run, "back up the data of node " + std::to_string(seen.node) + " of cluster " +
                             seen.cluster + " (at most " + size_text(records.file_bytes) +
                             ") to '" + repository + "'" + room);
}

Result<int> rescue(const Run& run, const BackupOptions& options) {
  std::vector<backup::Recipient> recipients;
  for (const std::string& one : options.recipients) {
    TRY_ASSIGN(recipients.emplace_back(), backup::Recipient::parse(one));
  }
  for (const char* part : {"log", "records", "records.next"})
    TRY(sys::check_links_below(sys::Path{options.data} / part));
  if (run.plan) return plan_rescue(run, options);
  TRY_ASSIGN(const auto rows, store::RowExport::open(options.data));
  backup::Manifest about;
  about.release = run.version;
  about.data_format = rows->data_format();
  about.cluster = rows->identity().cluster;
  about.node = rows->identity().node;
  about.counters = rows->counters();
  about.membership = rows->membership();
  about.taken_at = run.world.clock.wall();
  TRY_ASSIGN(const auto repository, backup::open_storage(options.selection.repository));
  TRY(repository->make());
  // The data must continue the history that the repository already holds.
  TRY(check_rescue(*repository, options.data, *rows));
  TRY_ASSIGN(const auto set,
             backup::SetWriter::create(*repository, std::move(about), std::move(recipients)));
  set->mark_as_rescue();
  Progress progress{run.world.err, run.world.err_terminal, "rows", rows->rows()};
  std::uint64_t count = 0;
  const auto write = [&](const store::StoredRow& row) {
    ++count;
    progress.show(count, count, run.world.clock.monotonic());
    return set->add({row.table, row.key, row.value});
  };
  TRY(rows->read(write));
  TRY_ASSIGN(const backup::Manifest written, set->finish());
  progress.finish(count);
  const std::string name = backup::SetName::of(written).text();
  const record::Counters& at = written.counters;
  return print(run,
               json::Value::object({{"set", text(name)},
                                    {"cluster", text(to_string(written.cluster))},
                                    {"node", number(written.node.value)},
                                    {"entry", number(at.applied_index)},
                                    {"term", number(at.applied_term)},
                                    {"records", number(at.live_records)},
                                    {"state_hash", text(hex_of(at.hash))}}),
               "wrote " + name + ": " + std::to_string(at.live_records) + " records, as of entry " +
                   std::to_string(at.applied_index) + ", term " + std::to_string(at.applied_term));
}

Result<int> list_backups(const Run& run, const BackupOptions& options) {
  TRY_ASSIGN(const auto repository, backup::open_storage(options.selection.repository));
  std::vector<ClusterId> closed;
  TRY_ASSIGN(const auto sets, backup::list_sets(*repository, &closed));
  for (const ClusterId cluster : closed) print_problem(run, closed_folder(*repository, cluster));
  // For each backup, this is the latest point that the archived log lets a restore reach.
  TRY_ASSIGN(const auto reached, reach_of(*repository, sets));
  json::Array rows;
  for (std::size_t i = 0; i < sets.size(); ++i)
    rows.push_back(json::Value::object({{"set", text(sets[i].text())},
                                        {"cluster", text(to_string(sets[i].cluster))},
                                        {"entry", number(sets[i].entry)},
                                        {"taken_at", text(time_text(sets[i].taken_at))},
                                        {"any_moment_until", text(time_text(reached[i].at))},
                                        {"until_entry", number(reached[i].entry)}}));
  print_rows(run, rows,
             {{"SET", "set"},
              {"CLUSTER", "cluster"},
              {"TAKEN AT", "taken_at"},
              {"ANY MOMENT UNTIL", "any_moment_until"}});
  return closed.empty() ? 0 : exit_code_of(Errc::unauthorized);
}

// Verifies one backup against its state hash, and returns its number of records.
Result<std::uint64_t> verify_set(const Run& run, backup::Storage& repository,
                                 const backup::SetName& name,
                                 const std::vector<backup::SecretKey>& keys) {
  TRY_ASSIGN(backup::SetReader set, open_set(repository, name, keys));
  Hash128 sum{};
  TRY(read_rows(run, set, [&sum](const store::StoredRow& row) -> Result<void> {
    TRY_ASSIGN(const Hash128 hash, store::hash_of(row));
    sum = add(sum, hash);
    return {};
  }));
  const record::Counters& counters = set.manifest().counters;
  if (sum == counters.hash) return std::uint64_t{counters.live_records};
  return fail(Errc::corrupt, "the backup is corrupted: its data has the state hash " + hex_of(sum) +
                                 ", but the hash recorded when the backup was taken is " +
                                 hex_of(counters.hash));
}

// Reports each cluster that has a folder in the repository but no complete backup, because it
// cannot be restored.
Result<int> verify_folders(const Run& run, backup::Storage& repository,
                           const std::vector<backup::SetName>& sets,
                           const std::vector<ClusterId>& closed) {
  TRY_ASSIGN(const auto clusters, backup::list_clusters(repository));
  int exit_code = 0;
  for (const ClusterId cluster : clusters) {
    if (std::find(closed.begin(), closed.end(), cluster) != closed.end() ||
        std::any_of(sets.begin(), sets.end(),
                    [cluster](const backup::SetName& set) { return set.cluster == cluster; }))
      continue;
    // A folder without backups is no error if its cluster is retired, or if it holds only
    // "evidence". That subfolder has the reports of restore drills, which pruning keeps.
    TRY_ASSIGN(const auto left, repository.list(to_string(cluster)));
    TRY_ASSIGN(const auto seen, backup::survey_cluster(repository, cluster));
    if (seen.is_retired || (left.size() == 1 && left.front().name == "evidence")) continue;
    print_problem(run, {Errc::corrupt, "cluster " + to_string(cluster) +
                                           " has a folder in the repository, but no complete "
                                           "backup, so it cannot be restored. Run `mainstay backup "
                                           "status` on that cluster"});
    exit_code = exit_code_of(Errc::corrupt);
  }
  return exit_code;
}

// Verifies all selected backups, and continues after a failure.
Result<int> verify(const Run& run, const BackupOptions& options) {
  TRY_ASSIGN(const auto keys, backup::read_key_file(options.selection.identity));
  TRY_ASSIGN(const auto repository, backup::open_storage(options.selection.repository));
  std::vector<ClusterId> closed;
  TRY_ASSIGN(const auto sets, find_sets(*repository, options.selection, &closed));
  for (const ClusterId cluster : closed) print_problem(run, closed_folder(*repository, cluster));
  int exit_code = closed.empty() ? 0 : exit_code_of(Errc::unauthorized);
  for (const backup::SetName& name : sets) {
    const auto records = verify_set(run, *repository, name, keys);
    if (records) {
      print(run, json::Value::object({{"set", text(name.text())}, {"records", number(*records)}}),
            name.text() + ": whole, " + std::to_string(*records) + " records");
    } else {
      print_problem(run, {records.error().code, name.text() + ": " + records.error().message});
      if (exit_code == 0) exit_code = exit_code_of(records.error().code);
    }
  }
  // For a single named backup, the archived log is not verified. --max-age then applies to the
  // backup itself.
  if (!options.selection.set.empty()) {
    if (options.max_age.empty()) return exit_code;
    TRY_ASSIGN(const WallTime until, backup::current_until(*repository, {sets, {}}, keys));
    TRY(check_age(run, sets.front().cluster, until, options.max_age));
    return exit_code;
  }
  if (options.selection.cluster.empty()) {
    TRY_ASSIGN(const int of_folders, verify_folders(run, *repository, sets, closed));
    if (exit_code == 0) exit_code = of_folders;
  }
  TRY_ASSIGN(const int of_logs, verify_logs(run, *repository, sets, keys, options.max_age));
  return exit_code == 0 ? of_logs : exit_code;
}

}  // namespace

void add_backup_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<BackupOptions>();
  CLI::App* backup = app.add_subcommand("backup", "Create, list, verify and prune backups.");
  backup->require_subcommand(1);
  backup->fallthrough();
  add_backup_service_commands(*backup, run);

  CLI::App* keygen = backup->add_subcommand(
      "keygen",
      "Generate a recovery key for encrypting backups. The command writes the private key to a "
      "file and prints the public key (the recipient). Add the public key to `recipients` in the "
      "backup service's settings.");
  keygen
      ->add_option("--out", options->file,
                   "File to write the private key to. The file must not exist yet.")
      ->required();
  on(run, keygen, [&run, options] { return make_recovery_key(run, *options); });

  CLI::App* save =
      backup->add_subcommand("rescue",
                             "Back up the data directory of a stopped node. Use this command to "
                             "save the data on a surviving disk when the cluster cannot start.");
  save->add_option("data", options->data, "Data directory of the stopped node.")->required();
  add_repository(save, "--to", options->selection);
  save->add_option("--recipient", options->recipients,
                   "Public key to encrypt the backup with, as printed by `backup keygen`. Repeat "
                   "the option to use several keys.")
      ->required()
      ->allow_extra_args(false);
  add_plan(run, save);
  on_backups(run, save, "--to", options->selection,
             [&run, options] { return rescue(run, *options); });

  CLI::App* list =
      backup->add_subcommand("list",
                             "List the backups in a repository, newest first. The column `ANY "
                             "MOMENT UNTIL` shows the latest point in time that you can restore "
                             "from each backup. The command needs no recovery key.");
  add_repository(list, "repository", options->selection);
  on_backups(run, list, "repository", options->selection,
             [&run, options] { return list_backups(run, *options); });

  CLI::App* check = backup->add_subcommand(
      "verify",
      "Check that the backups in a repository are intact. The command decrypts each backup and "
      "checks its data against the state hash (checksum) stored in the backup. It also reports "
      "missing or corrupted log files, and detects if two copies of a cluster have written to the "
      "same repository.");
  add_repository(check, "repository", options->selection);
  add_identity(check, options->selection);
  add_set(check, options->selection,
          "Name of a single backup to verify, as shown by `backup list`. By default, the command "
          "verifies all backups and the archived log.");
  add_cluster(check, options->selection);
  add_max_age(check, options->max_age);
  on_backups(run, check, "repository", options->selection,
             [&run, options] { return verify(run, *options); });
  add_prune_command(*backup, run);
  add_retire_command(*backup, run);
  add_kit_command(*backup, run);
}

}  // namespace mainstay::tool
