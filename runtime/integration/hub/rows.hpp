// The records of the hub's collections (hub.hpp) as values, and back. Unknown members of a row are
// kept out; a row that cannot be read is an error that names it. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::integration {

using mainstay::time_of;
using mainstay::time_text;
using record::find_value;
using record::patch_action;
using record::put_action;
using record::scan_rows;
using record::set_if_any;

// hub-inbox/<adapter>/<id>/<version>, or a longer key (see inbox.hpp)
struct InboxRow {
  std::string adapter;
  std::string id;
  std::string version;
  std::string type;
  std::string subject;
  std::string trace;
  std::string at;
  std::string mapping;     // "erp-order@3"
  std::string hash;        // of the raw body
  std::string first_hash;  // of what came, where people have released another body; else ""
  std::vector<std::pair<std::string, std::string>> records;  // collection, key
  std::string topic = {};   // "" if the adapter names none, and in rows of release 0.5
  std::string remark = {};  // why a record was skipped, or written out of sequence
};

enum class EffectState : std::uint8_t {
  intent,        // to be done
  sent,          // a call began
  unknown,       // it may have happened: look
  acknowledged,  // done, with a receipt
  refused,       // given up by people
  parked,        // waits for people, as a dead letter
};
std::string_view to_string(EffectState state);
std::optional<EffectState> effect_state_of(std::string_view name);
inline bool is_open(EffectState state) {
  return state <= EffectState::unknown;
}

// What the counterpart has under an effect's number is not what the mapping made.
inline constexpr const char* other_content = "other";

// The place of a record's version among all versions. Each region counts its own revisions, so a
// version that was written while the cluster had a peer is placed by the revision at which the
// pairing began, and then by its timestamp and its region. Otherwise these two are 0.
struct SourceOrder {
  record::Revision revision = 0;
  HlcStamp stamp = {};
  std::uint32_t region = 0;

  auto operator<=>(const SourceOrder&) const = default;
};

// hub-effects/<adapter>/<effect key>
struct EffectRow {
  std::string adapter;
  std::string key;
  std::string type;
  std::string subject;
  std::string trace;
  EffectState state = EffectState::intent;
  std::uint32_t attempt = 0;  // calls begun
  json::Value document;
  std::string mapping;            // that made it; "": the row is older than this member
  std::string source_collection;  // the record whose change made it
  std::string source_key;
  std::uint64_t source_version = 0;
  std::uint64_t source_revision = 0;
  std::uint64_t position = 0;  // among the effects of that change
  // Of one with revisions: the hash of what the mapping made, but its number; or other_content.
  std::string content;
  std::string created;
  std::string sent;      // the last call began
  std::string finished;  // acknowledged or refused
  json::Value receipt;
  std::string detail;
  HlcStamp source_stamp = {};
  std::uint32_t source_region = 0;
  std::string results =
      {};  // The collection for its result. Set when it is acknowledged or parked.

  SourceOrder source_order() const { return {source_revision, source_stamp, source_region}; }
  void set_source_order(const SourceOrder& order) {
    source_revision = order.revision;
    source_stamp = order.stamp;
    source_region = order.region;
  }
};

// hub-commands/<adapter>/<id>
struct CommandRow {
  std::string adapter;
  std::string id;
  std::string command;
  json::Value arguments;
  std::string asked_by;
  std::string at;
  std::string state = "asked";  // asked, running, done, failed
  json::Value progress;
  std::string detail;
};

json::Value to_value(const InboxRow& row);
json::Value to_value(const EffectRow& row);
json::Value to_value(const CommandRow& row);

// Errors: corrupt, naming what is missing.
Result<EffectRow> effect_row(const json::Value& value);
Result<CommandRow> command_row(const json::Value& value);

// Record keys.
std::string inbox_key(std::string_view adapter, std::string_view id, std::string_view version);
std::string effect_key(std::string_view adapter, std::string_view key);

// The records of an adapter that ask for something to be done.
void scan_open(const record::StateReader& view, std::string_view collection,
               std::string_view adapter,
               const std::function<bool(std::string_view key, const json::Value& value,
                                        const record::Record& record)>& visit,
               std::string_view after = "");

}  // namespace mainstay::integration
