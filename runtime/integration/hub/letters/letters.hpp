// Dead letters, hub-letters/<adapter>/<in|out|export>/<id>: messages and effects that wait for
// people. Nobody else knows their states:
//
//   parked ───► replay ───► resolved                a message; a record that is mapped once more
//    │  ▲         │ └─────► released ──► resolved   an effect is on its way until its receipt
//    │  └─────────┴────────────┘ it fails again
//    └────► discarded
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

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
// Of a letter's record, of which nothing else is read.
std::optional<LetterState> letter_state_of(const json::Value& row);
// What follows the letter in its subject waits.
inline bool holds_up(LetterState state) {
  return state <= LetterState::replay;
}
inline bool is_open(LetterState state) {
  return state <= LetterState::released;
}

// The barrier of a letter whose replay would overwrite a later change. A revision follows. Only a
// replay of this one letter may overwrite the changes up to that revision.
inline constexpr std::string_view confirm_barrier = "confirm:";

struct LetterRow {
  std::string adapter;
  std::string direction;  // in, out, export
  std::string id;         // of the message; out: the effect's key
  std::string version;
  std::string type;
  std::string subject;
  std::string trace;
  std::string kind;  // LetterClass
  std::string reason;
  std::string body;  // as it came; out: the document
  // Of a body that is too large to be kept, or no UTF-8: `body` is its beginning; else 0 and "".
  std::uint64_t body_bytes = 0;
  std::string body_hash;
  std::string content_type;
  std::string mapping;
  std::uint64_t attempts = 0;
  std::string first;
  std::string last;
  LetterState state = LetterState::parked;
  bool edited = false;
  std::uint64_t revision = 1;  // of the body
  std::string barrier = {};    // Of the class `sequence`: what the message lost against.

  bool has_whole_body() const { return body_hash.empty(); }
  bool needs_confirmation() const { return barrier.starts_with(confirm_barrier); }
  // The source reads a truncated message again.
  bool is_replayable() const { return has_whole_body() || direction == "in"; }
  // Not of a message or an effect: names facts of a record that cannot be counted (derived.hpp).
  bool is_about_facts() const { return direction == "export" && mapping.empty(); }
};

json::Value to_value(const LetterRow& row);
// Errors: corrupt, naming what is missing.
Result<LetterRow> letter_row(const json::Value& value);

std::string letter_key(std::string_view adapter, std::string_view direction, std::string_view id);
// Nothing: there is none, or it cannot be read.
std::optional<LetterRow> find_letter(const record::StateReader& view, std::string_view key);

// The patch that takes a letter into another state; more members may be added.
json::Value letter_patch(LetterState state, const std::string& now);

// Of a body that is too large for the letter, or no UTF-8: its beginning, size and hash; the reason
// says so.
void keep_beginning(std::string_view body, LetterRow& letter);

}  // namespace mainstay::integration
