// Defines the rows of the hub's collections (collections.hpp), and converts them to and from JSON.
// Parsing ignores unknown fields, and returns a descriptive error for a malformed row.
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

// One received message. Its key is hub-inbox/<adapter>/<id>/<version>. A hash is appended to the
// key if a message of another type or topic has the same ID and version.
struct InboxRow {
  std::string adapter;
  std::string id;
  std::string version;
  std::string type;
  // The ordering key.
  std::string subject;
  // The ID by which people look up the document, such as an order number.
  std::string trace;
  std::string at;
  std::string mapping;  // The mapping's name and version, such as "erp-order@3".
  std::string hash;     // The hash of the raw body.
  // The hash of the original body if an operator has replayed an edited one, or "".
  std::string first_hash;
  std::vector<std::pair<std::string, std::string>> records;  // Pairs of collection and key.
  std::string topic = {};   // Empty if the adapter names no topic, and in rows of release 0.5.
  std::string remark = {};  // Why a record was skipped or written out of sequence.
};

// The state of an outbound operation, which the code calls an effect.
enum class EffectState : std::uint8_t {
  intent,        // It is waiting to be sent.
  sent,          // A call has begun.
  unknown,       // It may have been applied, and must be looked up.
  acknowledged,  // It was applied, and has a receipt.
  refused,       // An operator has discarded it.
  parked,        // It is a dead letter that waits for an operator.
};
std::string_view to_string(EffectState state);
std::optional<EffectState> effect_state_of(std::string_view name);
inline bool is_open(EffectState state) {
  return state <= EffectState::unknown;
}

// A value of EffectRow::content. It means that the external system already has an operation with
// this key, but with different content.
inline constexpr const char* other_content = "other";

// Orders record versions across regions, each of which counts its own revisions. A version that was
// written while the cluster had a peer is ordered by the revision at which the pairing began, then
// by its timestamp, then by its region. For any other version, `stamp` and `region` are 0.
struct SourceOrder {
  record::Revision revision = 0;
  HlcStamp stamp = {};
  std::uint32_t region = 0;

  auto operator<=>(const SourceOrder&) const = default;
};

// One outbound operation. Its key is hub-effects/<adapter>/<effect key>.
struct EffectRow {
  std::string adapter;
  std::string key;
  std::string type;
  // The ordering key.
  std::string subject;
  std::string trace;
  EffectState state = EffectState::intent;
  std::uint32_t attempt = 0;  // The number of calls begun.
  json::Value document;
  std::string mapping;            // The mapping that created it. Older rows lack this field.
  std::string source_collection;  // The record whose change caused the operation.
  std::string source_key;
  std::uint64_t source_version = 0;
  std::uint64_t source_revision = 0;
  std::uint64_t position = 0;  // Its index among the operations of that change.
  // Set only for an operation whose key ends in a revision number, such as "order-7/2", which
  // counts the states sent for one object. It is the hash of the mapping's output without that
  // number, or `other_content`.
  std::string content;
  std::string created;
  std::string sent;      // The time at which the last call began.
  std::string finished;  // The time at which it was acknowledged or discarded.
  json::Value receipt;
  std::string detail;
  HlcStamp source_stamp = {};
  std::uint32_t source_region = 0;
  // The collection that receives the operation's result. It is set when the operation is
  // acknowledged or becomes a dead letter.
  std::string results = {};
  // Like `content`, but only for the fields that the adapter writes. It is empty if the adapter
  // writes the whole document, and in older rows.
  std::string written = {};
  // It was never sent, and only stands for an order that the receiver already had (begun_orders).
  bool is_adopted = false;

  SourceOrder source_order() const { return {source_revision, source_stamp, source_region}; }
  void set_source_order(const SourceOrder& order) {
    source_revision = order.revision;
    source_stamp = order.stamp;
    source_region = order.region;
  }
};

// One command to an adapter. Its key is hub-commands/<adapter>/<id>.
struct CommandRow {
  std::string adapter;
  std::string id;
  std::string command;
  json::Value arguments;
  std::string asked_by;
  std::string at;
  std::string state = "asked";  // One of "asked", "running", "done" and "failed".
  json::Value progress;
  std::string detail;
};

json::Value to_value(const InboxRow& row);
json::Value to_value(const EffectRow& row);
json::Value to_value(const CommandRow& row);

// Reads a row of `hub-inbox`, or those of its fields that another row has.
InboxRow inbox_row(const json::Value& value);
// These functions parse a stored row. Errors: corrupt, naming the missing field.
Result<EffectRow> effect_row(const json::Value& value);
Result<CommandRow> command_row(const json::Value& value);
// Returns the operation under a key of `hub-effects`, or nothing if it is missing or malformed.
std::optional<EffectRow> find_effect(const record::StateReader& view, std::string_view key);
// Returns the operation's key without the number of its revision.
std::string unnumbered_key(const EffectRow& row);

// These functions return the key of a row in `hub-inbox` and in `hub-effects`.
std::string inbox_key(std::string_view adapter, std::string_view id, std::string_view version);
std::string effect_key(std::string_view adapter, std::string_view key);

// Visits the adapter's open rows, which are the rows that still need action. Such a row has an
// indexed field `open` with the adapter's name. The scan starts after the key `after`.
void scan_open(const record::StateReader& view, std::string_view collection,
               std::string_view adapter,
               const std::function<bool(std::string_view key, const json::Value& value,
                                        const record::Record& record)>& visit,
               std::string_view after = "");

}  // namespace mainstay::integration
