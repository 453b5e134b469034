// A verification passes through these stages:
//
//   1. begin_verification() writes the rows as part of a restore. After a take-over, no row is
//      written yet, and due_verification() computes the row as it should be.
//   2. prepare_adapter() stores or completes the rows when the adapter starts.
//   3. update_verification() waits for the resyncs of all adapters, then for the peer region,
//      and then for the reconciliations (comparisons with the external system).
//   4. It marks the row as done, unless an operator has already called end_verification().
//
// The state is kept in these fields of the two command rows:
//
//   restore/doubt  at                      when the adapter resumed, or "" if it has not yet
//                  arguments.take_over     the ID of the take-over that the row reflects
//                  arguments.peer_is_back  whether the lost region has returned since then
//                  progress.swept          when the resyncs of all adapters had finished
//   restore/sweep  arguments.lost_since    the start of the lost period
//                  progress.left_types     the message types that the resync could not read
//
// In both rows, `asked_by` is the cause: "restore" or "take-over".
//
// placement::region_role() describes the last take-over. The "lost" region, or peer, is the region
// that failed. It "acknowledges" the take-over after it has reconnected, and no more of its earlier
// rows can arrive after that. novelty_of() determines whether a change was first made before the
// loss (`repeated`) or after it (`fresh`). notice_changes() returns the writes that add or withdraw
// notices for the operator.
#include "runtime/integration/hub/verification.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/placement/pause.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

// These IDs cannot collide with an operator's command, whose ID never contains a slash.
constexpr const char* sweep_id = "restore/sweep";
constexpr const char* verification_id = "restore/doubt";

// The kinds of the notices about messages that could not be read again, after a restore and after a
// take-over. They differ because only the second kind is withdrawn when the lost region returns
// with these messages.
constexpr const char* lost_period = "lost_period";
constexpr const char* unsent_period = "unsent_period";

CommandRow row_of_restore(const std::string& adapter, const char* id, const char* command) {
  CommandRow row;
  row.adapter = adapter;
  row.id = id;
  row.command = command;
  row.asked_by = "restore";
  return row;
}

Action put_command(const CommandRow& row) {
  return put_action(hub::commands, command_key(row), to_value(row));
}

// Returns the command row, or nothing if it is missing or finished.
std::optional<CommandRow> open_row(const record::StateReader& view, std::string_view adapter,
                                   const char* id) {
  const auto value = find_value(view, hub::commands, std::string{adapter} + "/" + id);
  if (!value || text_of(*value, "open").empty()) return std::nullopt;
  auto row = command_row(*value);
  return row ? std::optional{*std::move(row)} : std::nullopt;
}

void mark_command_done(Value& patch) {
  patch.set("state", Value::string("done"));
  patch.set("open", Value{});
}

// Returns the time at which the full resyncs of all adapters had finished, or "" if that has not
// been recorded yet.
std::string resyncs_finished_at(const CommandRow& verification) {
  return text_of(verification.progress, "swept");
}

// Returns whether the adapter has stored a position. `side` is "source" for its position in the
// external system, or "feed" for its exporter's position in the change feed.
bool has_position(const record::StateReader& view, std::string_view adapter, const char* side) {
  return find_value(view, hub::positions, std::string{adapter} + "/" + side).has_value();
}

// Returns whether the adapter reads from an external system (has a source). A stored heartbeat row
// counts too, because a source without a stored position may still have consumed messages during
// the period whose data was lost.
bool is_source(const record::StateReader& view, std::string_view adapter) {
  return has_position(view, adapter, "source") ||
         find_value(view, hub::paths, path_key(adapter, source_path)).has_value();
}

// Returns the send time of the source's last heartbeat. All messages that arrived earlier are
// stored.
std::string last_source_heartbeat(const record::StateReader& view, std::string_view adapter) {
  return text_of(find_value(view, hub::paths, path_key(adapter, source_path)).value_or(Value{}),
                 "sent");
}

// Returns the write that requests the full resync after a restore or a take-over. The request's
// argument "unstarted" is true if the records do not show that the source has ever read a message.
// The source then either starts now, or first started during the period whose data was lost.
Action put_recovery(const record::StateReader& view, const CommandRow& verification,
                    std::string lost_since) {
  CommandRow sweep = row_of_restore(verification.adapter, sweep_id, "sweep");
  sweep.asked_by = verification.asked_by;
  // If the recovery after an earlier restore is still incomplete, its lost period remains in force.
  if (const auto earlier = incomplete_recovery(view, verification.adapter);
      earlier && earlier->asked_by == "restore" &&
      open_row(view, verification.adapter, verification_id)) {
    sweep.asked_by = earlier->asked_by;
    lost_since = text_of(earlier->arguments, "lost_since");
  }
  bool is_unstarted = !has_position(view, verification.adapter, "source");
  // Any row about a message also proves that the source has read something. Earlier releases
  // have written such rows to `hub-fingerprints`.
  for (const char* collection : {hub::inbox, hub::fingerprints})
    scan_rows(view, collection, verification.adapter + "/",
              [&is_unstarted](std::string_view, const Value&) { return is_unstarted = false; });
  if (has_memory(view, verification.adapter)) is_unstarted = false;
  sweep.arguments = Value::object(
      {{"lost_since", Value::string(lost_since)}, {"unstarted", Value::boolean(is_unstarted)}});
  return put_command(sweep);
}

// The verification that an adapter must go through after a take-over, before it is stored in the
// adapter's verification row.
struct DueVerification {
  CommandRow row;
  bool needs_sweep = false;
  std::string lost_since = {};

  bool is_open() const { return row.state == "running"; }
};
// Returns the verification row as it should be after the last take-over. Returns nothing if there
// was no take-over, or if the stored row is up to date.
std::optional<DueVerification> due_verification(const record::StateReader& view,
                                                std::string_view adapter) {
  const auto take_over = placement::region_role(view).take_over;
  if (!take_over) return std::nullopt;
  const std::string id = fmt::format("{}.{}", take_over->stamp.millis, take_over->stamp.counter);
  DueVerification due{row_of_restore(std::string{adapter}, verification_id, "doubt")};
  const Value value = find_value(view, hub::commands, command_key(due.row)).value_or(Value{});
  const auto stored = command_row(value);
  if (stored && text_of(stored->arguments, "take_over") == id) {
    // The stored row already names this take-over. It is reopened only if the peer has returned and
    // the row does not record that yet.
    if (!take_over->is_peer_back || json::flag_at(stored->arguments, "peer_is_back"))
      return std::nullopt;
    due.row = *stored;
    due.row.state = "running";
  } else {
    // The stored row does not name this take-over yet, so the adapter normally needs a full resync.
    // It needs none if it has never run. That is certain if it has no stored position and the
    // failed region has acknowledged the take-over, because no more of that region's rows can
    // arrive then.
    due.needs_sweep = !take_over->is_acknowledged || has_position(view, adapter, "source") ||
                      has_position(view, adapter, "feed");
    // If the stored verification of a restore is still running, it is not ended here, because the
    // adapter may have run since the backup.
    const bool is_open = stored && stored->state == "running";
    due.row.state = due.needs_sweep || is_open ? "running" : "done";
  }
  due.row.asked_by = "take-over";
  if (const std::uint64_t millis = record::read_pairing(view).position_millis; millis != 0)
    due.lost_since = time_text(WallTime{Millis{millis}});
  due.row.detail = due.is_open() ? "the adapter to check its state after the take-over" : "";
  // A restored backup can itself contain an old take-over. If the adapter has not resumed since the
  // restore, the verification keeps "restore" as its cause. Unlike after a take-over, no peer can
  // bring back the lost data.
  if (stored && stored->asked_by == "restore" && stored->state == "running" && stored->at.empty()) {
    due.row.asked_by = stored->asked_by;
    due.row.detail = stored->detail;
    if (take_over->is_acknowledged) due.lost_since = last_source_heartbeat(view, adapter);
  }
  due.row.arguments = Value::object({{"take_over", Value::string(id)},
                                     {"peer_is_back", Value::boolean(take_over->is_peer_back)}});
  return due;
}

// Returns the writes that store the verification row and, if needed, request the recovery resync.
std::vector<Action> actions_of(const record::StateReader& view, const DueVerification& due,
                               bool has_source) {
  std::vector<Action> actions{put_command(due.row)};
  if (due.needs_sweep && has_source) actions.push_back(put_recovery(view, due.row, due.lost_since));
  return actions;
}

// Returns the writes that update the adapter's verification rows for the last take-over. The result
// is empty if there was no take-over, or if the rows are up to date.
std::vector<Action> note_take_over(const record::StateReader& view,
                                   const AdapterDefinition& definition, WallTime now) {
  auto due = due_verification(view, definition.name);
  if (!due) return {};
  // `at` is reset, because only a reconciliation that passes after this time may end the
  // verification.
  due->row.at = time_text(now);
  return actions_of(view, *due, definition.source.has_value());
}

bool waits_for_peer(const record::StateReader& view) {
  const auto take_over = placement::region_role(view).take_over;
  return take_over && !take_over->is_acknowledged && !MUTANT(region_doubt_ends_early);
}

// Returns the name of an adapter whose full resync after a restore or a take-over is unfinished, or
// "" if there is none. The messages that it reads again can cause outbound operations in any other
// adapter.
std::string still_to_sweep(const record::StateReader& view) {
  std::string found;
  scan_rows(view, hub::adapters, "", [&](std::string_view adapter, const Value& placed) {
    // An adapter that is no longer defined or placed is ignored. Its resync stays open in case its
    // definition returns.
    if (open_row(view, adapter, sweep_id) &&
        (json::number_at(placed, "node") != 0 ||
         placement::defined_in(view, placement::adapters).contains(std::string{adapter})))
      found = adapter;
    return found.empty();
  });
  if (!found.empty() || !placement::region_role(view).take_over) return found;
  for (const std::string& adapter : placement::defined_in(view, placement::adapters))
    if (const auto due = due_verification(view, adapter))
      if (due->needs_sweep && has_position(view, adapter, "source")) return adapter;
  return found;
}

// Returns whether the stored result of a reconciliation may count as passed. After a take-over, the
// last run must have succeeded in this region. The other region's clock may be ahead, so its
// timestamps do not prove that a run was recent.
bool is_own_pass(const record::StateReader& view, const std::string& key, const Value& row) {
  const placement::RegionRole role = placement::region_role(view);
  if (!role.take_over) return true;
  const auto stored = view.find_record(hub::reconciliations, key);
  return stored && stored->origin_region == role.number && text_of(row, "detail").empty() &&
         flag_at(row, "advanced");
}

// Returns whether the lost region has returned and has sent all its earlier changes.
bool has_peers_messages(const record::StateReader& view, std::string_view adapter) {
  return has_seen_peer_return(view, adapter) && !waits_for_peer(view);
}

std::string lost_since(const CommandRow& sweep) {
  const std::string since = text_of(sweep.arguments, "lost_since");
  return since.empty() ? "its first start" : since;
}

// Describes the condition that the verification still waits for, or returns "" if there is none.
std::string waits_for(const record::StateReader& view, const AdapterDefinition& definition,
                      const std::string& since) {
  if (const auto sweep = incomplete_recovery(view, definition.name))
    return "an operator to end the verification, because the adapter cannot read the messages that "
           "were lost since " +
           lost_since(*sweep) + " again";
  if (definition.exports.empty()) return "";
  // After a take-over, the returning region brings the record of every operation that it has sent.
  if (definition.reconciles.empty() && has_lost_operations(view, definition.name))
    return "an operator to end the verification, because the adapter has no [[reconcile]] table";
  for (const ReconcileDefinition& what : definition.reconciles) {
    const std::string key = reconciliation_key(definition.name, what.name);
    const auto row = find_value(view, hub::reconciliations, key);
    if (!row || text_of(*row, "verified_through") <= since || !is_own_pass(view, key, *row))
      return "reconciliation '" + what.name + "' to pass";
  }
  return "";
}

}  // namespace

std::vector<Action> begin_verification(const record::StateReader& view,
                                       const std::set<std::string>& defined) {
  std::set<std::string> all = defined;
  scan_rows(view, hub::adapters, "", [&all](std::string_view adapter, const Value&) {
    all.emplace(adapter);
    return true;
  });
  std::vector<Action> actions;
  for (const std::string& adapter : all) {
    CommandRow verification = row_of_restore(adapter, verification_id, "doubt");
    verification.state = "running";
    actions.push_back(put_command(verification));
    if (defined.contains(adapter) && is_source(view, adapter))
      actions.push_back(put_command(row_of_restore(adapter, sweep_id, "sweep")));
  }
  return actions;
}

std::optional<CommandRow> verification_of(const record::StateReader& view,
                                          std::string_view adapter) {
  if (const auto due = due_verification(view, adapter))
    return due->is_open() ? std::optional{due->row} : std::nullopt;
  return open_row(view, adapter, verification_id);
}

std::vector<Action> prepare_adapter(const record::StateReader& view,
                                    const AdapterDefinition& definition, WallTime now) {
  std::vector<Action> actions = path_changes(view, definition, now);
  actions.append_range(note_take_over(view, definition, now));
  // If the actions already request the full resync because of a take-over, nothing is left to add.
  if (std::ranges::count(actions, definition.name + "/" + sweep_id, &Action::key) != 0)
    return actions;
  // A restore leaves the request for the full resync incomplete in two cases, which are fixed here:
  // - It wrote no request for a source that was added after the backup (`is_new`).
  // - It wrote no arguments, because the restore tools of all releases must produce identical rows.
  const auto verification = verification_of(view, definition.name);
  const auto sweep = open_row(view, definition.name, sweep_id);
  const bool is_new = verification && verification->asked_by == "restore" &&
                      verification->at.empty() && definition.source &&
                      !is_source(view, definition.name);
  if (is_new || (sweep && sweep->state == "asked" && sweep->arguments.is(json::Type::null)))
    actions.push_back(put_recovery(view, is_new ? *verification : *sweep,
                                   last_source_heartbeat(view, definition.name)));
  return actions;
}

std::vector<Action> update_verification(const record::StateReader& view,
                                        const AdapterDefinition& definition, WallTime now) {
  if (auto actions = note_take_over(view, definition, now); !actions.empty()) return actions;
  const auto verification = verification_of(view, definition.name);
  if (!verification) return {};
  const Value time = Value::string(time_text(now));
  // Only changed fields are patched, because an operator may end the verification concurrently.
  Value patch = Value::object();
  if (verification->at.empty()) patch.set("at", time);
  std::string detail = still_to_sweep(view);
  if (!detail.empty()) {
    detail = "the full resync of adapter '" + detail + "'";
  } else {
    const std::string since = resyncs_finished_at(*verification);
    if (since.empty()) patch.set("progress", Value::object({{"swept", time}}));
    if (waits_for_peer(view))
      detail = "the other region to return or to be removed, because it may have unsent changes";
    else
      detail = waits_for(view, definition,
                         since.empty() ? time.text() : std::max(since, verification->at));
  }
  if (detail != verification->detail) patch.set("detail", Value::string(detail));
  if (detail.empty()) mark_command_done(patch);
  std::vector<Action> actions;
  if (has_peers_messages(view, definition.name))
    // The failed region has returned and has sent the messages that were missing here, so the
    // notices about them are withdrawn.
    actions = notice_changes(view, definition.name, {}, unsent_period);
  if (!patch.members().empty())
    actions.push_back(patch_action(hub::commands, command_key(*verification), patch));
  return actions;
}

Result<record::Command> end_verification(const record::StateReader& view,
                                         const std::string& adapter, const std::string& who) {
  if (auto due = due_verification(view, adapter); due && due->is_open()) {
    due->row.state = "done";
    due->row.detail = "ended by " + who;
    record::Command command;
    command.actions = actions_of(view, *due, is_source(view, adapter));
    return command;
  }
  const std::string key = adapter + "/" + verification_id;
  if (!find_value(view, hub::commands, key))
    return fail(Errc::conflict, "adapter '" + adapter +
                                    "' is not verifying after a restore or a take-over, so there "
                                    "is no verification to end");
  Value patch = Value::object({{"detail", Value::string("ended by " + who)}});
  mark_command_done(patch);
  record::Command command;
  record::add_patch(command, hub::commands, key, patch, "running");
  return command;
}

bool has_seen_peer_return(const record::StateReader& view, std::string_view adapter) {
  const auto row = find_value(view, hub::commands, std::string{adapter} + "/" + verification_id);
  const Value* arguments = row ? row->find("arguments") : nullptr;
  return arguments != nullptr && json::flag_at(*arguments, "peer_is_back");
}

bool is_recovery(const CommandRow& command) {
  return command.id == sweep_id;
}

bool is_recovering(const record::StateReader& view, std::string_view adapter) {
  const auto due = due_verification(view, adapter);
  return (due && due->needs_sweep) || open_row(view, adapter, sweep_id);
}

std::vector<Action> name_lost_period(const record::StateReader& view, const CommandRow& sweep,
                                     WallTime now) {
  const bool is_restore = sweep.asked_by == "restore";
  if (!is_restore && has_peers_messages(view, sweep.adapter)) return {};
  const std::string detail = fmt::format(
      "the adapter cannot read the messages again that arrived between {} and the {} before {}. {} "
      "the sender repeat them",
      lost_since(sweep), is_restore ? "restore" : "take-over", time_text(now),
      is_restore ? "Have" : "If the other region does not return, have");
  std::vector<Notice> notices;
  for (const Value& type : json::items_at(sweep.progress, "left_types"))
    notices.push_back({is_restore ? lost_period : unsent_period, type.text(), detail});
  return notice_changes(view, sweep.adapter, notices);
}

std::optional<CommandRow> incomplete_recovery(const record::StateReader& view,
                                              const std::string& adapter) {
  auto sweep =
      command_row(find_value(view, hub::commands, adapter + "/" + sweep_id).value_or(Value{}));
  if (!sweep || json::items_at(sweep->progress, "left_types").empty() ||
      (sweep->asked_by != "restore" && has_peers_messages(view, adapter)))
    return std::nullopt;
  return *std::move(sweep);
}

bool is_verifying_loss(const record::StateReader& view, const std::string& adapter) {
  return has_lost_operations(view, adapter) && verification_of(view, adapter);
}

bool may_repeat_lost_operation(const record::StateReader& view, const EffectRow& effect) {
  const auto verification = verification_of(view, effect.adapter);
  if (!verification || !has_lost_operations(view, effect.adapter)) return false;
  const auto take_over = placement::region_role(view).take_over;
  if (take_over && precedes(effect.source_order(), *take_over)) return true;
  if (const Novelty novelty = novelty_of(view, effect); novelty != Novelty::unknown)
    return novelty == Novelty::repeated;
  // It is unknown whether the lost cluster or region also had the record change that caused this
  // operation. The operation may be a repeat if it was created before the full resyncs finished.
  return resyncs_finished_at(*verification).empty() ||
         effect.created <= resyncs_finished_at(*verification);
}

bool is_news(const record::StateReader& view, const EffectRow& effect) {
  if (effect.content.empty()) return false;
  if (may_reuse_earlier_number(view, effect)) return true;
  if (const Novelty novelty = novelty_of(view, effect); novelty != Novelty::unknown)
    return novelty == Novelty::fresh;
  // The failed region wrote the operation's source record before the take-over, so that region may
  // already have sent the operation.
  if (const auto take_over = placement::region_role(view).take_over;
      take_over && effect.source_region != 0 && effect.source_region != take_over->region &&
      precedes(effect.source_order(), *take_over))
    return false;
  // It is unknown whether the lost cluster or region also had the record change that caused this
  // operation. The operation counts as new only if it was created after all full resyncs had
  // finished.
  const auto verification = verification_of(view, effect.adapter);
  if (!verification) return still_to_sweep(view).empty();
  return !resyncs_finished_at(*verification).empty() &&
         effect.created > resyncs_finished_at(*verification);
}

}  // namespace mainstay::integration
