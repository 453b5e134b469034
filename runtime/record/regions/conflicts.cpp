#include "runtime/record/regions/conflicts.hpp"

#include <algorithm>

#include "runtime/base/assert.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/refusal_note.hpp"
#include "runtime/record/regions/conflict_rows.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

namespace {

using json::Value;

// The key prefixes in the collection _conflicts: conflicts that expire automatically, conflicts
// that wait for a decision, and the losing values. They are in key order, which scan_conflicts()
// relies on.
constexpr std::string_view expiring_prefix = "auto-";
constexpr std::string_view open_prefix = "open-";
constexpr std::string_view losing_value_prefix = "value/";

constexpr std::size_t conflicts_dropped_max = 64;

std::string losing_value_key(std::string_view id) {
  return std::string{losing_value_prefix}.append(id);
}

// Returns the ID of a conflict. It consists of "open-" or "auto-", the time at which the conflict
// was found in 12 hexadecimal digits, and 16 digits of a hash that identifies the losing version.
std::string conflict_id(const Conflict& conflict) {
  std::string identity = conflict.collection;
  for (const std::string& part :
       {conflict.key, std::to_string(conflict.loser.stamp.millis),
        std::to_string(conflict.loser.stamp.counter), std::to_string(conflict.loser.region),
        std::string{to_string(conflict.reason)}, conflict.detail})
    identity.append(1, '\0').append(part);
  std::string id{conflict.needs_decision() ? open_prefix : expiring_prefix};
  // hex_of() gives 16 digits for each number. The first 4 digits of the time are zeros and are
  // skipped.
  return id.append(hex_of({conflict.found_millis, xxh3_128(identity)[0]}), 4);
}

void conflict_version_fields(json::Fields& f, ConflictVersion& version) {
  f("millis", version.stamp.millis);
  f("counter", version.stamp.counter);
  f("region", version.region);
  f("deleted", version.deleted);
}

// conflict_of_row() reads the reason and the rule.
void conflict_fields(json::Fields& f, Conflict& conflict) {
  f.write_only("reason", to_string(conflict.reason));
  f("collection", conflict.collection);
  f("key", conflict.key);
  f.write_only("rule", to_string(conflict.rule));
  f("loser", conflict.loser, conflict_version_fields);
  f("found_millis", conflict.found_millis);
  f("found_by", conflict.found_by);
  f.when(conflict.reason == ConflictReason::concurrent_write, "winner", conflict.winner,
         conflict_version_fields);
  f.optional("detail", conflict.detail);
}

// Returns the explanation of a conflict. Cluster version 3 stores the sentences for reversed_twice
// and bound_broken, so all its replicas must produce the same text. If one is reworded, the old
// wording must be kept for that version.
std::string conflict_sentence(ConflictReason reason, const Value& facts) {
  const auto fact = [&facts](const char* name) { return json::text_of(facts, name); };
  if (reason == ConflictReason::reversed_twice)
    return "entry '" + fact("entry") + "' was reversed in both regions";
  if (reason == ConflictReason::bound_broken)
    return "the balance of " + fact("at") + " became " + fact("balance") + ", which is below " +
           fact("never_below");
  return "operation '" + fact("operation") + "' was fenced or rejected in region '" +
         fact("region") + "', but the other region has applied it";
}

Conflict conflict_of_row(std::string_view id, const Value& row) {
  Conflict conflict = json::read<Conflict>(row, conflict_fields);
  conflict.id = id;
  for (const auto reason : {ConflictReason::bound_broken, ConflictReason::reversed_twice,
                            ConflictReason::fenced_write, ConflictReason::late_turn})
    if (json::text_of(row, "reason") == to_string(reason)) conflict.reason = reason;
  for (const auto rule : {ConflictRule::home_region, ConflictRule::keep_both})
    if (json::text_of(row, "rule") == to_string(rule)) conflict.rule = rule;
  // Newer cluster versions store the facts as a JSON object instead of a sentence.
  if (conflict.detail.starts_with('{'))
    if (const auto facts = json::parse(conflict.detail))
      conflict.detail = conflict_sentence(conflict.reason, *facts);
  return conflict;
}

std::uint64_t count_conflicts_with(const StateReader& view, std::string_view prefix,
                                   std::uint64_t most) {
  std::uint64_t count = 0;
  view.scan_records(system_collection::conflicts, prefix, "",
                    [&](std::string_view, const Record& record) {
                      if (!record.tombstone && count < most) ++count;
                      return count < most;
                    });
  return count;
}

// Returns the command that deletes the conflict and its losing value. A losing deletion has no
// value.
Command dropping(const Conflict& conflict) {
  Command command = single(remove_action(system_collection::conflicts, conflict.id));
  if (!conflict.loser.deleted)
    command.actions.push_back(
        remove_action(system_collection::conflicts, losing_value_key(conflict.id)));
  return command;
}

Result<Conflict> existing_conflict(const StateReader& view, std::string_view id) {
  if (auto conflict = find_conflict(view, id)) return *std::move(conflict);
  return fail(Errc::not_found,
              "there is no such conflict. It may have been settled in the other region. Run "
              "`mainstay conflict list`");
}

// Checks that the losing version may be written again by take_conflict().
Result<void> check_can_be_taken(const StateReader& view, const Conflict& conflict) {
  if (conflict.collection == system_collection::collections)
    return fail(Errc::conflict,
                "the losing version is a declaration. Declare the collection again if you want "
                "it, and then drop the conflict");
  if (is_internal(conflict.collection))
    return fail(Errc::conflict,
                "only Mainstay writes to '" + conflict.collection + "'. Drop the conflict instead");
  const auto declared = find_value(view, system_collection::collections, conflict.collection);
  if (declared && json::text_of(*declared, "kind") == to_string(Kind::ledger))
    return fail(Errc::conflict,
                "ledger entries are never changed. Post a correcting entry under a new id, and "
                "then drop the conflict");
  return {};
}

}  // namespace

std::string_view to_string(ConflictReason reason) {
  switch (reason) {
    case ConflictReason::concurrent_write:
      return "concurrent_write";
    case ConflictReason::bound_broken:
      return "bound_broken";
    case ConflictReason::reversed_twice:
      return "reversed_twice";
    case ConflictReason::fenced_write:
      return "fenced_write";
    case ConflictReason::late_turn:
      return "late_turn";
  }
  UNREACHABLE();
}

std::string stored_detail(ConflictReason reason, json::Object facts, ClusterVersion version) {
  const Value all = Value::object(std::move(facts));
  return version >= refusal_note_version ? json::to_text(all) : conflict_sentence(reason, all);
}

std::vector<Action> conflict_actions(const Conflict& conflict, const Bytes& value) {
  const Value row = json::write(conflict, conflict_fields);
  const std::string id = conflict_id(conflict);
  std::vector<Action> actions{put_action(system_collection::conflicts, id, row)};
  if (!value.empty())
    actions.push_back({ActionKind::put, system_collection::conflicts, losing_value_key(id), value});
  return actions;
}

std::optional<Conflict> find_conflict(const StateReader& view, std::string_view id) {
  if (!check_record_key(losing_value_key(id)) ||
      !(id.starts_with(open_prefix) || id.starts_with(expiring_prefix)))
    return std::nullopt;
  const auto row = find_value(view, system_collection::conflicts, id);
  if (!row) return std::nullopt;
  return conflict_of_row(id, *row);
}

Bytes losing_value(const StateReader& view, std::string_view id) {
  const std::string key = losing_value_key(id);
  if (!check_record_key(key)) return {};
  return view.find_record(system_collection::conflicts, key).value_or(Record{}).value;
}

void scan_conflicts(const StateReader& view, std::string_view after,
                    const std::function<bool(const Conflict&)>& visit) {
  view.scan_records(system_collection::conflicts, "", after.substr(0, limits::record_key_bytes_max),
                    [&visit](std::string_view key, const Record& record) {
                      // All conflicts sort before the records with the losing values, so the scan
                      // ends there.
                      if (key >= losing_value_prefix) return false;
                      if (record.tombstone) return true;
                      const auto row = json::parse(record.value.view());
                      return !row || visit(conflict_of_row(key, *row));
                    });
}

ConflictCounts count_conflicts(const StateReader& view, std::uint64_t most) {
  return {count_conflicts_with(view, open_prefix, most),
          count_conflicts_with(view, expiring_prefix, most)};
}

Result<Command> drop_conflict(const StateReader& view, std::string_view id) {
  TRY_ASSIGN(const Conflict conflict, existing_conflict(view, id));
  return dropping(conflict);
}

Result<Command> take_conflict(const StateReader& view, std::string_view id) {
  TRY_ASSIGN(const Conflict conflict, existing_conflict(view, id));
  TRY(check_can_be_taken(view, conflict));
  TRY(check_collection_name(conflict.collection));
  TRY(check_record_key(conflict.key));
  // guarded_remove() supplies the condition that the record is unchanged. Its removal is kept only
  // if the loser is a deletion.
  Command command = guarded_remove(view, conflict.collection, conflict.key);
  if (!conflict.loser.deleted)
    command.actions = {
        {ActionKind::put, conflict.collection, conflict.key, losing_value(view, id)}};
  append(command, dropping(conflict));
  return command;
}

std::optional<Command> drop_expired_conflicts(const StateReader& view, std::uint64_t now_millis) {
  Command command;
  std::size_t count = 0;
  std::size_t bytes = 0;
  scan_conflicts(view, "", [&](const Conflict& conflict) {
    // Expiring conflicts sort first, from oldest to newest, so the scan can stop at any other
    // conflict.
    if (conflict.needs_decision() || conflict.found_millis + conflict_kept_ms > now_millis)
      return false;
    append(command, dropping(conflict));
    bytes += losing_value(view, conflict.id).size();
    return ++count < conflicts_dropped_max && bytes < limits::command_read_bytes_max / 2;
  });
  if (count == 0) return std::nullopt;
  return command;
}

}  // namespace mainstay::record
