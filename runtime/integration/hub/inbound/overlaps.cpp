#include "runtime/integration/hub/inbound/overlaps.hpp"

#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/placement/region_role.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

// The inbox row of a message from a counter, whose ID names the device and the session.
struct SessionReading {
  HlcStamp stamp;
  Value row;
};
// The readings of one machine for one order on each side of the take-over.
struct SessionSeam {
  std::optional<SessionReading> last_lost;
  std::optional<SessionReading> first_new;
};
using SessionSeams = std::map<std::tuple<std::string, std::string, std::string>, SessionSeam>;

SessionSeams session_seams(const record::StateReader& view, const AdapterDefinition& definition,
                           const placement::TakeOver& take_over, std::uint64_t lost_since_millis) {
  std::set<std::string> types;
  for (const Value& rule : json::items_at(definition.settings, "counters"))
    types.insert(text_of(rule, "type"));
  SessionSeams seams;
  view.scan_records(
      hub::inbox, definition.name + "/", "", [&](std::string_view, const record::Record& stored) {
        const bool is_new = stored.stamp > take_over.stamp;
        if (stored.tombstone || stored.stamp.millis < lost_since_millis) return true;
        const Value row = json::parse(stored.value.view()).value_or(Value{});
        if (!types.contains(text_of(row, "type")) || json::items_at(row, "records").empty())
          return true;
        SessionSeam& seam =
            seams[{text_of(row, "type"), text_of(row, "subject"), text_of(row, "trace")}];
        auto& nearest = is_new ? seam.first_new : seam.last_lost;
        if (!nearest || (stored.stamp < nearest->stamp) == is_new) nearest = {stored.stamp, row};
        return true;
      });
  return seams;
}

std::string total_named_in(const Value& row) {
  const Value& first = json::items_at(row, "records").front();
  return text_of(first, "collection") + "/" + text_of(first, "key");
}

// The MQTT adapter takes the body of a message of this type for the reason to park it again.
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

}  // namespace

ActionGroups watch_overlaps(const record::StateReader& view, const AdapterDefinition& definition,
                            WallTime now) {
  if (definition.kind != "mqtt" || json::items_at(definition.settings, "counters").empty())
    return {};
  const auto take_over = placement::region_role(view).take_over;
  if (!take_over) return {};
  const std::string key = "%overlaps/" + definition.name;
  const auto due = find_value(view, hub::states, key);
  if (due.has_value() != take_over->is_acknowledged) return {};
  if (!due) {
    const Value since = Value::number(record::read_pairing(view).position_millis);
    return {{put_action(hub::states, key, Value::object({{"lost_since_millis", since}}))}};
  }
  ActionGroups groups;
  for (const auto& [name, seam] :
       session_seams(view, definition, *take_over, json::number_at(*due, "lost_since_millis"))) {
    if (!seam.last_lost || !seam.first_new) continue;
    const Value &earlier = seam.last_lost->row, &later = seam.first_new->row;
    if (text_of(earlier, "id") == text_of(later, "id") ||
        total_named_in(earlier) == total_named_in(later))
      continue;
    const LetterRow letter = overlap_letter(earlier, later, now);
    groups.push_back(
        {put_action(hub::letters, letter_key(letter.adapter, "in", letter.id), to_value(letter))});
  }
  groups.push_back({record::remove_action(hub::states, key)});
  return groups;
}

}  // namespace mainstay::integration
