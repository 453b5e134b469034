#include "runtime/integration/hub/inbound/overlaps.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

constexpr const char* silent_machines = "%overlaps/silent/";
constexpr const char* heard_machines = "%overlaps/heard/";

bool has_counter_sessions(const AdapterDefinition& definition) {
  const auto is_total = [](const auto& entry) { return entry.second.is_session_total; };
  return definition.capabilities.other_messages.is_session_total ||
         std::ranges::any_of(definition.capabilities.messages, is_total);
}

// The inbox row of a message from a counter, whose ID names the device and the session.
struct SessionReading {
  HlcStamp stamp;
  Value row;
};
// The last reading before the take-over and the first one after it, for one machine and order.
struct TakeOverReadings {
  std::optional<SessionReading> last_lost;
  std::optional<SessionReading> first_new;
};
// A "seam" is the pair of readings on both sides of the take-over. The key is the message type, the
// machine (the inbox row's "subject") and the order (its "trace").
using SessionSeams = std::map<std::tuple<std::string, std::string, std::string>, TakeOverReadings>;

SessionSeams session_seams(const record::StateReader& view, const AdapterDefinition& definition,
                           const placement::TakeOver& take_over, std::uint64_t lost_since_millis) {
  SessionSeams seams;
  view.scan_records(
      hub::inbox, definition.name + "/", "", [&](std::string_view, const record::Record& stored) {
        const bool is_new = stored.stamp > take_over.stamp;
        if (stored.tombstone || stored.stamp.millis < lost_since_millis) return true;
        const Value row = json::parse(stored.value.view()).value_or(Value{});
        if (!definition.capabilities.message(text_of(row, "type")).is_session_total ||
            json::items_at(row, "records").empty())
          return true;
        TakeOverReadings& seam =
            seams[{text_of(row, "type"), text_of(row, "subject"), text_of(row, "trace")}];
        auto& nearest = is_new ? seam.first_new : seam.last_lost;
        // Keep the reading nearest to the take-over: the earliest after it, or the latest before
        // it.
        if (!nearest || (stored.stamp < nearest->stamp) == is_new) nearest = {stored.stamp, row};
        return true;
      });
  return seams;
}

// Returns "<collection>/<key>" of the record that holds the reading's total.
std::string total_named_in(const Value& row) {
  const Value& first = json::items_at(row, "records").front();
  return text_of(first, "collection") + "/" + text_of(first, "key");
}

// Builds the dead letter for a possible overlap. Its body is a copy of the reason. If an operator
// replays it, the adapter rejects the message type "counter_doubt" and reports the body as the
// error, so the reason is preserved.
LetterRow overlap_letter(const Value& earlier, const Value& later, WallTime now) {
  LetterRow letter;
  letter.adapter = text_of(earlier, "adapter");
  letter.direction = "in";
  letter.trace = text_of(earlier, "trace");
  letter.id = letter.subject = total_named_in(earlier) + "/overlap";
  letter.type = "counter_doubt";
  letter.kind = to_string(LetterClass::conflict);
  letter.reason = letter.body = fmt::format(
      "both regions may have counted the same pieces, in '{}' and in '{}'. Compare their sum with "
      "the machine's count, correct or delete the first record, and discard this dead letter",
      total_named_in(earlier), total_named_in(later));
  letter.content_type = "text/plain";
  letter.first = letter.last = time_text(now);
  return letter;
}

// Returns the write of a dead letter if the same output may have been counted twice. That is the
// case if the two machine readings belong to different counter sessions and were added to different
// totals.
std::vector<record::Action> name_overlap(const Value& earlier, const Value& later, WallTime now) {
  if (text_of(earlier, "id") == text_of(later, "id") ||
      total_named_in(earlier) == total_named_in(later))
    return {};
  const LetterRow letter = overlap_letter(earlier, later, now);
  return {put_action(hub::letters, letter_key(letter.adapter, "in", letter.id), to_value(letter))};
}

// Creates a dead letter for each pair of machine readings that may have been counted twice. If a
// machine has sent nothing since the take-over, its last reading is copied to `hub-states`. The
// machine may stand still for longer than the inbox keeps that reading.
ActionGroups compare_seams(const std::string& adapter, const SessionSeams& seams, WallTime now) {
  ActionGroups groups;
  std::map<std::string, TakeOverReadings> machines;
  for (const auto& [name, seam] : seams) {
    TakeOverReadings& machine = machines[inbox_key(adapter, std::get<0>(name), std::get<1>(name))];
    if (seam.first_new) machine.first_new = seam.first_new;
    if (!seam.last_lost) continue;
    if (!machine.last_lost || machine.last_lost->stamp < seam.last_lost->stamp)
      machine.last_lost = seam.last_lost;
    if (!seam.first_new) continue;
    if (auto letter = name_overlap(seam.last_lost->row, seam.first_new->row, now); !letter.empty())
      groups.push_back(std::move(letter));
  }
  for (const auto& [machine, seam] : machines) {
    if (seam.first_new || !seam.last_lost) continue;
    Value kept = Value::object();
    for (const char* member : {"adapter", "id", "type", "trace", "records"})
      if (const Value* value = seam.last_lost->row.find(member)) kept.set(member, *value);
    groups.push_back({put_action(hub::states, silent_machines + machine, kept)});
  }
  return groups;
}

// Compares a silent machine's saved reading with its readings in `session`. The machine still
// counts as silent if none of these has produced a record.
std::vector<record::Action> end_silence(const record::StateReader& view, const std::string& key,
                                        const std::string& session, WallTime now) {
  const auto silent = view.find_record(hub::states, key);
  if (!silent || silent->tombstone) return {};
  const Value earlier = json::parse(silent->value.view()).value_or(Value{});
  std::string prefix = inbox_key(text_of(earlier, "adapter"), session, "");
  prefix.resize(prefix.rfind('/') + 1);
  std::vector<record::Action> actions;
  bool has_counted = false;
  view.scan_records(hub::inbox, prefix, "", [&](std::string_view, const record::Record& stored) {
    if (stored.tombstone || stored.stamp < silent->stamp) return true;
    const Value later = json::parse(stored.value.view()).value_or(Value{});
    if (text_of(later, "type") != text_of(earlier, "type") ||
        json::items_at(later, "records").empty())
      return true;
    has_counted = true;
    if (text_of(later, "trace") == text_of(earlier, "trace"))
      actions = name_overlap(earlier, later, now);
    return actions.empty();
  });
  if (has_counted) actions.push_back(record::remove_action(hub::states, key));
  return actions;
}

// Runs the postponed check for double counting, for each machine that was silent after the
// take-over and has resumed sending.
ActionGroups compare_heard(const record::StateReader& view, const std::string& adapter,
                           WallTime now) {
  std::map<std::string, std::string> sessions;
  scan_rows(view, hub::states, heard_machines + adapter + "/",
            [&sessions](std::string_view, const Value& row) {
              sessions[text_of(row, "machine")] = text_of(row, "session");
              return true;
            });
  ActionGroups groups;
  for (const auto& [machine, session] : sessions) {
    groups.push_back(end_silence(view, silent_machines + machine, session, now));
    groups.back().push_back(record::remove_action(hub::states, heard_machines + machine));
  }
  return groups;
}

}  // namespace

Result<void> note_first_readings(cluster::Port& port, const AdapterEpoch& epoch,
                                 const AdapterDefinition& definition,
                                 const std::vector<RawMessage>& messages) {
  if (messages.empty() || !has_counter_sessions(definition)) return {};
  TRY_ASSIGN(auto view, port.view());
  std::set<std::string> seen;
  ActionGroups groups;
  for (const RawMessage& message : messages) {
    const std::string machine = inbox_key(definition.name, message.type, message.subject);
    if (seen.insert(machine).second && find_value(*view, hub::states, silent_machines + machine) &&
        !find_value(*view, hub::states, heard_machines + machine))
      groups.push_back({put_action(hub::states, heard_machines + machine,
                                   Value::object({{"machine", Value::string(machine)},
                                                  {"session", Value::string(message.id)}}))});
  }
  view.reset();
  TRY(commit_groups(port, epoch, std::move(groups)));
  return {};
}

ActionGroups watch_overlaps(const record::StateReader& view, const AdapterDefinition& definition,
                            WallTime now) {
  if (!has_counter_sessions(definition)) return {};
  if (ActionGroups late = compare_heard(view, definition.name, now); !late.empty()) return late;
  const auto take_over = placement::region_role(view).take_over;
  if (!take_over) return {};
  const std::string key = "%overlaps/" + definition.name;
  const auto due = find_value(view, hub::states, key);
  // The row `key` marks that the machines' readings around the take-over must still be compared. If
  // the peer region has not acknowledged the take-over yet, a missing row is created. Once it has,
  // all of the peer's readings have arrived, so the comparison runs and removes the row. In any
  // other case, there is nothing to do.
  if (due.has_value() != take_over->is_acknowledged) return {};
  if (!due) {
    const Value since = Value::number(record::read_pairing(view).position_millis);
    return {{put_action(hub::states, key, Value::object({{"lost_since_millis", since}}))}};
  }
  ActionGroups groups = compare_seams(
      definition.name,
      session_seams(view, definition, *take_over, json::number_at(*due, "lost_since_millis")), now);
  groups.push_back({record::remove_action(hub::states, key)});
  return groups;
}

}  // namespace mainstay::integration
