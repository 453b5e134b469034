// Defines dead letters ("letters"): inbound messages, outbound operations and record exports that
// failed and wait for an operator. They are stored as hub-letters/<adapter>/<in|out|export>/<id>.
// The functions do no I/O. The states of a dead letter are:
//
//   parked     It waits for an operator, who can replay or discard it.
//   replay     An operator has requested a retry, or the definition has changed (MissingFact).
//   released   Its outbound operation is queued again, and waits for the receipt.
//   resolved   The retry has succeeded, or a later message has made it obsolete.
//   discarded  An operator has given it up.
//
// A failed retry returns the dead letter to the state `parked`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// The cause of a dead letter:
//
//   transient   A temporary failure has occurred too often.
//   conflict    It contradicts data that is already stored.
//   refused     The mapping, the record store or the external system has rejected it.
//   unparsable  The message cannot be decoded, or its type has no mapping.
//   drift       An earlier release has held the message because its structure had changed.
//   behind      The message waits for an earlier dead letter with the same ordering key.
//   sequence    The message appears older than the stored record.
enum class LetterClass : std::uint8_t {
  transient,
  conflict,
  refused,
  unparsable,
  drift,
  behind,
  sequence
};
std::string_view to_string(LetterClass kind);

enum class LetterState : std::uint8_t { parked, replay, released, resolved, discarded };
std::string_view to_string(LetterState state);
// Reads only the state from a dead letter's row.
std::optional<LetterState> letter_state_of(const json::Value& row);
// Returns whether a dead letter in this state blocks later work with the same ordering key.
inline bool holds_up(LetterState state) {
  return state <= LetterState::replay;
}
inline bool is_open(LetterState state) {
  return state <= LetterState::released;
}

// If a replay would overwrite a later change to a record, it fails and sets LetterRow::barrier to
// this prefix followed by the current revision. An operator confirms by replaying the dead letter
// again, by name instead of in bulk. That replay may overwrite the changes up to that revision.
inline constexpr std::string_view confirm_barrier = "confirm:";

struct LetterRow {
  std::string adapter;
  std::string direction;  // One of "in", "out" and "export".
  std::string id;         // The message's ID, or the key of the outbound operation.
  std::string version;
  std::string type;
  // The ordering key.
  std::string subject;
  std::string trace;
  std::string kind;  // The name of a LetterClass.
  std::string reason;
  std::string body;  // The message as received, or the operation's document.
  // If the body is too large or not UTF-8, `body` is truncated, and these two fields hold the
  // original's size and hash. Otherwise they are 0 and "".
  std::uint64_t body_bytes = 0;
  std::string body_hash;
  std::string content_type;
  std::string mapping;
  std::uint64_t attempts = 0;
  // The times of the first failure and of the latest change.
  std::string first;
  std::string last;
  LetterState state = LetterState::parked;
  bool edited = false;
  std::uint64_t revision = 1;  // Counts the edits of the body.
  // Identifies the stored state that blocks the message. For the class `sequence`, it is a hash of
  // the sender's counter or timestamp in the stored record.
  std::string barrier = {};
  // Set if it waits for a declaration (MissingFact). They are the path of the setting, and the hash
  // of the definition that lacked it.
  std::string missing = {};
  std::string definition = {};

  bool is_held() const { return !missing.empty(); }
  // Returns whether a retry under the definition with this hash is automatic, and thus no decision
  // of an operator.
  bool resumes_under(std::string_view hash) const { return is_held() && definition != hash; }
  // Makes it wait for `setting`, or for an operator if `setting` is "".
  void hold_for(std::string setting, const std::string& hash) {
    definition = setting.empty() ? "" : hash;
    missing = std::move(setting);
  }
  bool has_whole_body() const { return body_hash.empty(); }
  bool needs_confirmation() const { return barrier.starts_with(confirm_barrier); }
  // A truncated inbound message can be replayed, because the source reads it again.
  bool is_replayable() const { return has_whole_body() || direction == "in"; }
  // Returns whether the dead letter only reports that the hub could not count some related records,
  // such as an order's shipments, when it computed a record's derived fields. It then has no
  // message or operation.
  bool is_about_facts() const { return direction == "export" && mapping.empty(); }
};

json::Value to_value(const LetterRow& row);
// Parses a stored row. Errors: corrupt, naming the missing field.
Result<LetterRow> letter_row(const json::Value& value);

std::string letter_key(std::string_view adapter, std::string_view direction, std::string_view id);
// Returns the dead letter, or nothing if it is missing or malformed.
std::optional<LetterRow> find_letter(const record::StateReader& view, std::string_view key);

// Returns the patch that moves a dead letter to another state. The caller may add further fields.
json::Value letter_patch(LetterState state, const std::string& now);

// Stores only the beginning, size and hash of a body that is too large or not UTF-8, and explains
// this in the dead letter's reason.
void keep_beginning(std::string_view body, LetterRow& letter);

}  // namespace mainstay::integration
