// The commands `mainstay restore record` and `restore collection` write earlier values of records
// back as ordinary writes. The values come from a backup (--from), or from the cluster's history.
//
// The restore point is the time or revision that the user asks for. In this file, `then` is a
// record's value at that point, and `now` is its current value. The history consists of the earlier
// versions that the running cluster still keeps. `run.plan` is true for a dry run.
#include <algorithm>
#include <map>
#include <ostream>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/coded_text.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/operations/backup/restore/undone_log.hpp"
#include "runtime/tool/backup/backup_context.hpp"
#include "runtime/tool/backup/kit_page.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/restore/restore_effects.hpp"
#include "runtime/tool/restore/restore_history.hpp"
#include "runtime/tool/restore/restore_period.hpp"
#include "runtime/tool/restore/restore_scratch.hpp"
#include "runtime/tool/restore/restore_write_back.hpp"

namespace mainstay::tool {

namespace {

struct RecordsOptions {
  RestoreSource source;
  std::string collection, key, scratch, operation, until;
  std::uint64_t revision = 0;
  bool is_state_only = false;
};

// Compares the record with its earlier value `then`. Returns nullopt if they are equal.
Result<std::optional<RecordToRestore>> compare(Run& run, const std::string& collection,
                                               const std::string& key, const json::Value& then) {
  RecordToRestore record{key, 0, {}, json::to_text(then)};
  const auto reply = run.ask(http::Call{http::Method::get, record_target(collection, key)});
  if (!reply && reply.error().code != Errc::not_found) return Failure{reply.error()};
  if (!reply) return std::optional{std::move(record)};
  TRY_ASSIGN(const json::Value now, json::parse(reply->body));
  if (json::canonical_text(now) == json::canonical_text(then))
    return std::optional<RecordToRestore>{};
  std::string version = header_of(*reply, "ETag");
  std::erase(version, '"');
  TRY_ASSIGN(record.version, config::parse_integer(version));
  record.now = json::to_text(now);
  return std::optional{std::move(record)};
}

Failure history_failure(const Error& why) {
  if (why.code != Errc::compacted) return Failure{why};
  return fail(Errc::compacted, why.message +
                                   ". To restore from a backup, give the repository with --from "
                                   "and the recovery key with --identity");
}

bool has_backup_source(const RecordsOptions& options) {
  return !options.source.selection.repository.url.empty();
}

// Limits the backups to those of the running cluster and of the clusters that it was restored from.
Result<RecordsOptions> with_related_clusters(Run& run, RecordsOptions options) {
  if (!has_backup_source(options)) return options;
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  std::vector<ClusterId>& related = options.source.related;
  related.push_back(view.cluster);
  const auto read = each_item(run, collection_target(cluster::backups::states) + "/records",
                              "records", "", [&](const json::Value& row) {
                                if (const json::Value* value = row.find("value"))
                                  cluster::backups::add_ancestors(*value, view.cluster, related);
                                return true;
                              });
  if (!read && read.error().code != Errc::not_found && read.error().code != Errc::forbidden)
    return Failure{read.error()};
  return options;
}

// Returns true if the requested time is after the running cluster's last archived write.
Result<bool> is_after_own_backup(const Run& run, const RecordsOptions& options) {
  if (options.source.at.empty() || !options.source.selection.set.empty()) return false;
  TRY_ASSIGN(const OpenedSource source, open_source(run, options.source));
  return source.rebuild.plan().set.cluster == options.source.related.front() &&
         !end_text(source).empty();
}

// Returns the result of `from_history` if the user gave no backup source, and otherwise that of
// `from_backup`. If the running cluster's backups end before the restore point, `from_history` is
// tried first even with a backup source.
template <class T>
Result<T> read_past(const Run& run, const RecordsOptions& options,
                    const std::function<Result<T>()>& from_history,
                    const std::function<Result<T>()>& from_backup) {
  if (!has_backup_source(options)) {
    Result<T> past = from_history();
    if (!past) return history_failure(past.error());
    return past;
  }
  TRY_ASSIGN(const bool is_later, is_after_own_backup(run, options));
  if (!is_later) return from_backup();
  Result<T> past = from_history();
  if (!past && past.error().code == Errc::compacted) return from_backup();
  print_notice(
      run,
      "the restore point is after the last archived write, so the cluster's own history is "
      "used instead of the backup");
  return past;
}

Result<backup::Moment> wanted_moment(const Run& run, const RecordsOptions& options) {
  TRY_ASSIGN(backup::Moment moment, moment_of(run, options.source));
  if (!moment_text(moment).empty()) return moment;
  return fail(Errc::invalid_argument, "a restore point is required. Use --at, --before or --entry");
}

// Fails if this region may not write to the collection. The cluster decides this in a dry run of
// its own restore of one record. It cannot tell if its history no longer has that revision.
Result<void> check_region_may_write(Run& run, const std::string& collection, const std::string& key,
                                    std::uint64_t revision) {
  const json::Value body = json::Value::object({{"revision", number(revision)}});
  const auto plan =
      post_json(run, record_target(collection, key) + "/restore?dry_run=true", json::to_text(body));
  if (!plan && plan.error().code == Errc::wrong_region) return Failure{plan.error()};
  return {};
}

// --- The states of durable actors ---
//
// A turn is one run of an actor's handler. Besides changing the actor's state, it can set timers,
// send messages and write other records. A restore takes back only the state, so those other
// effects would remain. The command therefore refuses such a restore unless --state-only is given.

// Returns the argument `check` of check_undone_turns(), which tests whether an actor's handler did
// more than change its state after the restore point. The result has one of three forms:
//
//   null                            No check is needed, because the collection is not an actor
//                                   kind or because --state-only is given.
//   {"revision": …} or {"at": …}    The restore point, as the body of the request to the cluster.
//   {}                              The check is impossible, because the cluster's history no
//                                   longer has the restore point.
Result<json::Value> actor_check_of(Run& run, const RecordsOptions& options) {
  // A durable actor's state is a record in the collection that is named after the actor's kind.
  if (options.is_state_only || !cluster::mail::check_kind(options.collection)) return json::Value{};
  const auto kind = run.get("/v1/actors/" + options.collection + "/-");
  if (!kind && kind.error().code == Errc::not_found) return json::Value{};
  TRY(kind);
  if (options.revision != 0) return json::Value::object({{"revision", number(options.revision)}});
  TRY_ASSIGN(const backup::Moment moment, wanted_moment(run, options));
  if (moment.at) return json::Value::object({{"at", text(mainstay::time_text(*moment.at))}});
  const auto revision = revision_at(run, moment);
  if (!revision && revision.error().code != Errc::compacted) return Failure{revision.error()};
  return revision ? json::Value::object({{"revision", number(*revision)}}) : json::Value::object();
}

// Fails if the actor's turns (handler runs) since the restore point did more than change its state.
// The cluster decides this in a dry run of its own restore request. The function also fails if the
// cluster cannot tell. `check` comes from actor_check_of().
Result<void> check_undone_turns(Run& run, const std::string& kind, const std::string& key,
                                const json::Value& check) {
  if (check.is(json::Type::null)) return {};
  if (!check.members().empty()) {
    const auto plan =
        post_json(run, record_target(kind, key) + "/restore?dry_run=true", json::to_text(check));
    if (plan) return {};
    if (plan.error().code != Errc::compacted && plan.error().code != Errc::not_found)
      return Failure{plan.error()};
  }
  return fail(
      Errc::conflict,
      "the cluster cannot tell whether the later turns of the actor " + kind + "/" + key +
          " had timers, messages or other writes. To restore the state alone, add --state-only");
}

// Returns the value that the restore replaces. That is the record's current value or, for a deleted
// record, its last value.
//
// That last value may be the state of an actor whose kind no longer exists. The function then fails
// unless --state-only is given, because the side effects of that actor's handler cannot be checked.
Result<json::Value> undone_value(Run& run, const RecordsOptions& options,
                                 const RecordToRestore& record, const json::Value& check) {
  if (record.version != 0) return json::parse(record.now);
  json::Value last;
  bool is_state = false;
  TRY(each_version(run, options.collection, record.key, [&](const json::Value& version) {
    const json::Value *value = version.find("value"), *author = version.find("author");
    if (value == nullptr) return true;
    last = *value;
    is_state = author != nullptr && text_of(*author, "kind") == "actor" &&
               text_of(*author, "name") == options.collection;
    return false;
  }));
  if (is_state && !options.is_state_only && check.is(json::Type::null))
    TRY(check_undone_turns(run, options.collection, record.key, json::Value::object()));
  return last;
}

// Warns if the other region's writes had stopped arriving by the restore point, and may be missing.
void warn_of_late_peer(const Run& run, const RecordsOptions& options,
                       const record::StateReader& view) {
  const record::Pairing pairing = record::read_pairing(view);
  const auto at = moment_of(run, options.source).value_or(backup::Moment{}).at;
  const WallTime expected{Millis{pairing.position_millis + pairing.times.lease_ms}};
  if (pairing.is_paired() && at.value_or(backup::last_write_of(view.counters())) > expected)
    print_notice(run, backup::unheard_peer_text(pairing));
}

// --- Restoring one record ---

Result<std::optional<json::Value>> value_in_backup(const Run& run, const RecordsOptions& options) {
  std::optional<std::string> value;
  TRY(inspect_backup(run, options.source, options.scratch, [&](const record::StateReader& view) {
    warn_of_late_peer(run, options, view);
    const auto record = view.find_record(options.collection, options.key);
    if (record && !record->tombstone) value = std::string{record->value.view()};
  }));
  if (!value) return std::optional<json::Value>{};
  TRY_ASSIGN(json::Value then, json::parse(*value));
  return std::optional{std::move(then)};
}

Result<std::optional<json::Value>> value_at(Run& run, const RecordsOptions& options,
                                            const backup::Moment& moment) {
  const auto from_history = [&]() -> Result<std::optional<json::Value>> {
    TRY_ASSIGN(auto then, record_at(run, options.collection, options.key, moment));
    TRY_ASSIGN(const auto overwritten, OverwrittenWrites::find(run, options.collection, moment));
    return overwritten.correct(run, options.key, std::move(then));
  };
  return read_past<std::optional<json::Value>>(run, options, from_history,
                                               [&] { return value_in_backup(run, options); });
}

// Writes the earlier value, and returns the record's resulting version. Fails with
// `precondition_failed` if the record has changed since it was compared.
Result<std::uint64_t> write_back(Run& run, const RecordsOptions& options,
                                 const RecordToRestore& to_restore) {
  Write write{http::Method::put, record_target(options.collection, options.key), to_restore.then,
              "application/json", options.operation};
  if (to_restore.version == 0)
    write.headers.emplace_back("If-None-Match", "*");
  else
    write.headers.emplace_back("If-Match", "\"" + std::to_string(to_restore.version) + "\"");
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(write)));
  TRY_ASSIGN(const json::Value written, object_of(reply));
  return number_at(written, "version");
}

Result<int> restore_record(Run& run, const RecordsOptions& options) {
  const std::string name = options.collection + "/" + options.key;
  std::string when = "revision " + std::to_string(options.revision);
  std::optional<json::Value> then;
  std::uint64_t revision = options.revision;
  if (options.revision != 0) {
    TRY_ASSIGN(then, record_at(run, options.collection, options.key, options.revision));
  } else {
    TRY_ASSIGN(const backup::Moment moment, wanted_moment(run, options));
    when = moment_text(moment);
    TRY_ASSIGN(then, value_at(run, options, moment));
    revision = revision_at(run, moment).value_or(0);
  }
  if (!then)
    return fail(Errc::not_found,
                "record " + name + " did not exist at " + when + ". Nothing was changed");
  TRY_ASSIGN(const auto to_restore, compare(run, options.collection, options.key, *then));
  json::Value result = json::Value::object({{"key", text(options.key)}, {"then", *then}});
  if (!to_restore) {
    result.set("changed", json::Value::boolean(false));
    return print(run, result, name + " is as it was at " + when + ": nothing is changed");
  }
  TRY_ASSIGN(const json::Value check, actor_check_of(run, options));
  TRY(check_undone_turns(run, options.collection, options.key, check));
  RestoreEffects effects{run, options.collection};
  TRY_ASSIGN(const json::Value undone, undone_value(run, options, *to_restore, check));
  effects.add(options.key, undone, *then);
  effects.warn_of_followers();
  effects.print_notices();
  effects.warn_of_erasure(revision);
  if (run.plan) TRY(check_region_may_write(run, options.collection, options.key, revision));
  if (run.plan)
    return print_plan(run,
                      (to_restore->version == 0 ? "create " + name + " as "
                                                : "replace " + name + ", which is at version " +
                                                      std::to_string(to_restore->version) + ", " +
                                                      shortened_value(to_restore->now) + ", by ") +
                          shortened_value(to_restore->then) + " as of " + when);
  TRY_ASSIGN(const std::uint64_t version, write_back(run, options, *to_restore));
  result.set("changed", json::Value::boolean(true));
  result.set("version", number(version));
  return print(run, result,
               "restored " + name + " as of " + when + ": version " + std::to_string(version) +
                   ", " + shortened_value(to_restore->then));
}

// --- Restoring a collection ---

// Finds the earlier values of the changed records in the history that the running cluster keeps.
Result<Past> past_by_history(Run& run, const RecordsOptions& options,
                             const backup::Moment& moment) {
  TRY_ASSIGN(const std::uint64_t revision, revision_at(run, moment));
  TRY_ASSIGN(const auto keys, keys_changed(run, options.collection, revision));
  // The other region's writes that lost a conflict are not in the history, and are added here.
  TRY_ASSIGN(const auto overwritten, OverwrittenWrites::find(run, options.collection, moment));
  Past past;
  past.revision = revision;
  for (const auto& [key, is_there] : keys) {
    TRY_ASSIGN(auto then,
               moment.at ? record_written_by(run, options.collection, key, *moment.at, revision)
                         : record_at(run, options.collection, key, revision));
    TRY_ASSIGN(then, overwritten.correct(run, key, std::move(then)));
    if (then)
      past.earlier_values.emplace(key, *std::move(then));
    else
      (is_there ? past.created : past.vanished).push_back(key);
  }
  return past;
}

// Finds the earlier values of the changed records by comparing the whole collection with a backup.
Result<Past> past_by_backup(Run& run, const RecordsOptions& options) {
  // The hash of each current record. A key that the backup lacks remains here, and is a new record.
  std::map<std::string, Hash128, std::less<>> now;
  TRY(each_item(run, collection_target(options.collection) + "/records?limit=1000", "records", "",
                [&now](const json::Value& record) {
                  const json::Value* value = record.find("value");
                  if (value != nullptr)
                    now[text_of(record, "key")] = xxh3_128(json::canonical_text(*value));
                  return true;
                }));
  Past past;
  Result<void> read;
  const auto visit = [&](std::string_view key, const record::Record& record) {
    if (record.tombstone) return true;
    auto value = json::parse(record.value.view());
    if (!value) read = Failure{value.error()};
    if (!value) return false;
    const auto found = now.find(key);
    if (found == now.end() || found->second != xxh3_128(json::canonical_text(*value)))
      past.earlier_values.emplace(key, *std::move(value));
    if (found != now.end()) now.erase(found);
    return true;
  };
  TRY(inspect_backup(run, options.source, options.scratch, [&](const record::StateReader& view) {
    warn_of_late_peer(run, options, view);
    view.scan_records(options.collection, "", "", visit);
    // The backup's revision is used only without --cluster. A cluster that the user names may be
    // the other region, which has its own revisions.
    if (options.source.selection.cluster.empty()) past.revision = view.counters().revision;
  }));
  TRY(read);
  for (const auto& [key, hash] : now) past.created.push_back(key);
  if (past.revision == 0) return past;
  if (const auto keys = keys_changed(run, options.collection, past.revision))
    for (const auto& [key, is_there] : *keys)
      if (!is_there && !past.earlier_values.contains(key)) past.vanished.push_back(key);
  return past;
}

Result<Past> past_of(Run& run, const RecordsOptions& options, const backup::Moment& moment) {
  return read_past<Past>(
      run, options, [&] { return past_by_history(run, options, moment); },
      [&] { return past_by_backup(run, options); });
}

// Limits the restore to the period that ends at --until, and returns the keys that changed again.
// `records` must already be compared, so that any later change fails the condition of their write.
Result<std::vector<std::string>> apply_until(Run& run, RecordsOptions options, Past& past,
                                             std::vector<RecordToRestore>& records) {
  TRY_ASSIGN(const backup::Moment first, wanted_moment(run, options));
  options.source.at = options.until;
  options.source.before.clear();
  options.source.entry = 0;
  TRY_ASSIGN(const backup::Moment last, wanted_moment(run, options));
  auto too_early = fail(Errc::invalid_argument, "--until must be after the restore point");
  if (first.at && last.at <= first.at) return too_early;
  TRY_ASSIGN(const Past end, past_of(run, options, last));
  if (end.revision < past.revision) return too_early;
  return limit_to_period(options.collection, past, end, records);
}

// Returns the error for a deleted collection, with its earlier declaration if that is known.
Failure missing_collection(Run& run, RecordsOptions options, const backup::Moment& moment,
                           const Error& why) {
  options.key = std::exchange(options.collection, record::system_collection::collections);
  const auto then = value_at(run, options, moment);
  if (!then || !*then) return Failure{why};
  return fail(why.code, "the collection " + options.key +
                            " was deleted. Declare it again as it was, and repeat the restore: "
                            "mainstay collection declare " +
                            options.key + " " + shell_word(json::to_text(**then)));
}

// Returns the records that may be written back, and adds their warnings to `effects`. Fails if an
// actor's state must not be restored.
Result<std::vector<RecordToRestore>> restorable(Run& run, const RecordsOptions& options,
                                                const Past& past,
                                                std::vector<RecordToRestore> records,
                                                RestoreEffects& effects) {
  TRY_ASSIGN(const json::Value check, actor_check_of(run, options));
  std::vector<RecordToRestore> kept;
  for (RecordToRestore& record : records) {
    TRY(check_undone_turns(run, options.collection, record.key, check));
    // Version 0 means that the record is deleted. If a purge deleted it, it stays deleted.
    if (record.version == 0) {
      TRY_ASSIGN(const bool is_purged, effects.was_purged(record.key, past.revision));
      if (is_purged) continue;
    }
    const json::Value& then = past.earlier_values.at(record.key);
    TRY_ASSIGN(const json::Value now, undone_value(run, options, record, check));
    if (record.version != 0 && effects.is_calculated(record.key, now, then)) continue;
    effects.add(record.key, now, then);
    kept.push_back(std::move(record));
  }
  return kept;
}

void print_changes(Run& run, const std::vector<RecordToRestore>& records) {
  json::Array rows;
  for (const RecordToRestore& one : records)
    rows.push_back(json::Value::object(
        {{"key", text(one.key)},
         {"now", text(run.json ? one.now : shortened_at_difference(one.now, one.then))},
         {"then", text(run.json ? one.then : shortened_at_difference(one.then, one.now))}}));
  if (!rows.empty()) print_rows(run, rows, {{"KEY", "key"}, {"NOW", "now"}, {"THEN", "then"}});
}

// Restores the records that have changed or were deleted since the restore point. Records that were
// created later are kept. All records are compared and all warnings are printed before the first
// write. The writes take several transactions, so an error can leave the collection partly
// restored. A second run skips the records that already have their earlier values.
Result<int> restore_collection(Run& run, const RecordsOptions& options) {
  TRY_ASSIGN(const backup::Moment moment, wanted_moment(run, options));
  const auto collection = run.get(collection_target(options.collection));
  if (!collection && collection.error().code == Errc::not_found)
    return missing_collection(run, options, moment, collection.error());
  if (!collection) return Failure{collection.error()};
  const json::Value* declaration = collection->find("declaration");
  if (declaration != nullptr && text_of(*declaration, "kind") == "ledger")
    return fail(Errc::invalid_argument,
                options.collection +
                    " is a ledger and cannot be restored, because its entries are never changed or "
                    "deleted. Post a correcting entry instead");
  TRY_ASSIGN(Past past, past_of(run, options, moment));
  std::vector<RecordToRestore> differing;
  for (const auto& [key, then] : past.earlier_values) {
    TRY_ASSIGN(auto record, compare(run, options.collection, key, then));
    if (record) differing.push_back(*std::move(record));
  }
  const bool has_period = !options.until.empty();
  std::vector<std::string> changed_again;
  if (has_period) {
    TRY_ASSIGN(changed_again, apply_until(run, options, past, differing));
  }
  RestoreEffects effects{run, options.collection};
  TRY_ASSIGN(std::vector<RecordToRestore> to_restore,
             restorable(run, options, past, std::move(differing), effects));
  const std::size_t count = to_restore.size();
  if (!has_period) warn_of_later_writes(run, options.collection, past.revision, to_restore);
  for (const std::string& key : past.vanished) TRY(effects.add_vanished(key, past.revision));
  if (run.plan || has_period) effects.add_created(past.created);
  effects.add_changed_again(changed_again);
  effects.print_notices();
  if (count != 0) effects.warn_of_followers();
  if (count != 0) effects.warn_of_erasure(past.revision);
  const std::string tally = fmt::format(
      "{} records of {} as of {}; {} that were created {} stay{}", count, options.collection,
      moment_text(moment), past.created.size(), has_period ? "in the period" : "since then",
      has_period ? fmt::format(", and so do {} that changed again", changed_again.size()) : "");
  if (run.plan) {
    print_changes(run, to_restore);
    if (count != 0)
      TRY(check_region_may_write(run, options.collection, to_restore.front().key, past.revision));
    return print_plan(run, "restore " + tally);
  }
  WriteBack back{run, options.collection};
  for (RecordToRestore& record : to_restore) TRY(back.add(std::move(record)));
  TRY(back.finish());
  json::Value result =
      json::Value::object({{"restored", number(count)}, {"created", number(past.created.size())}});
  if (has_period) result.set("changed_again", cluster::string_array(changed_again));
  return print(run, result, "restored " + tally);
}

void add_records_source(CLI::App* command, RecordsOptions& options) {
  add_moment(command, options.source);
  add_repository(command, "--from", options.source.selection);
  add_identity(command, options.source.selection);
  command->get_option("--from")->required(false);
  add_set(command, options.source.selection,
          "Name of the backup to restore from, as shown by `backup list`. By default, the command "
          "uses the latest backup before the restore point.");
  add_cluster(command, options.source);
  add_accept_loss(command, options.source);
  command->add_flag("--state-only", options.is_state_only,
                    "Restore an actor's state even if its later turns had timers, messages or "
                    "other writes. Those stay as they are.");
  for (const char* option : {"--identity", "--backup", "--cluster", "--history"})
    command->get_option(option)->needs("--from");
  command->add_option(
      "--scratch", options.scratch,
      "Directory in which to store the restored data temporarily. The directory needs space for "
      "all records in the backup. Default: the system's temporary directory.");
}

}  // namespace

Result<void> bring_back(Run& run, const std::string& collection, const std::string& key,
                        const std::string& before) {
  RecordsOptions options;
  options.collection = collection;
  options.key = key;
  options.source.before = before;
  TRY_ASSIGN(const backup::Moment moment, wanted_moment(run, options));
  TRY_ASSIGN(const auto then, value_at(run, options, moment));
  if (!then)
    return fail(Errc::not_found,
                "record " + collection + "/" + key + " did not exist at the restore point");
  TRY_ASSIGN(const auto to_restore, compare(run, collection, key, *then));
  if (!to_restore)
    return fail(Errc::conflict,
                collection + "/" + key + " has not changed since the restore point");
  TRY(write_back(run, options, *to_restore));
  return {};
}

void add_restore_record_commands(CLI::App& restore, Run& run) {
  const auto options = std::make_shared<RecordsOptions>();
  CLI::App* record = restore.add_subcommand(
      "record",
      "Restore one record to an earlier point in time. The command uses the earlier versions that "
      "the cluster keeps. If the cluster no longer has the version for that time, add --from and "
      "--identity to read a backup.");
  record->add_option("collection", options->collection, "Name of the collection.")->required();
  record->add_option("key", options->key, "Key of the record.")->required();
  add_records_source(record, *options);
  record
      ->add_option("--revision", options->revision,
                   "Restore the value that the record had at this revision, as shown by `history`.")
      ->check(CLI::PositiveNumber)
      ->excludes("--at", "--entry", "--before", "--from");
  add_operation(run, record, options->operation);
  on_backups(run, record, "--from", options->source.selection, [&run, options]() -> Result<int> {
    TRY_ASSIGN(const RecordsOptions all, with_related_clusters(run, *options));
    return restore_record(run, all);
  });

  CLI::App* collection = restore.add_subcommand(
      "collection",
      "Restore the records of a collection to an earlier point in time. Records that were created "
      "later are kept. If the cluster no longer keeps the record versions for that time, add "
      "--from and --identity to read a backup.");
  collection->add_option("collection", options->collection, "Name of the collection.")->required();
  add_records_source(collection, *options);
  collection
      ->add_option(
          "--until", options->until,
          "Undo only the changes between the restore point and this time, which is written like "
          "`--at`. Records that changed again afterwards stay, and are listed.")
      ->check([](const std::string& value) {
        return std::string{value.empty() ? "the value must not be empty" : ""};
      });
  add_plan(run, collection);
  on_backups(run, collection, "--from", options->source.selection,
             [&run, options]() -> Result<int> {
               TRY_ASSIGN(const RecordsOptions all, with_related_clusters(run, *options));
               return restore_collection(run, all);
             });
}

}  // namespace mainstay::tool
