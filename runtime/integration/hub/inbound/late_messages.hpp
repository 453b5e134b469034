// Decides how to handle a record update that appears older than the stored record. Their sequences
// are compared, which are the sender's counters or timestamps that order a record's versions.
//
// Usually the message is late, and the update is skipped. However, the source's clock or counter
// may have jumped or restarted, and skipping would then drop all later updates too. The functions
// only read the view.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/time.hpp"
#include "runtime/integration/hub/inbound/intake.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// The value of LetterRow::barrier that marks a dead letter as the report of one skipped update. The
// rest of its message was applied.
inline constexpr const char* skipped_barrier = "skipped";

struct LateUpdate {
  const std::string& adapter;
  const Incoming& incoming;
  const MappedRecord& mapped;
  const std::optional<json::Value>& stored;  // Empty if the record was deleted.
  WallTime stored_at;
  WallTime now;
  // Whether the update is the current state, read by a poll, of the item that produced the stored
  // record.
  bool is_current = false;
};

struct LateDecision {
  enum class Outcome : std::uint8_t {
    skip,
    apply,     // The stored sequence is provably wrong.
    approved,  // An operator replayed the dead letter, so the whole message is applied.
    // The message becomes a dead letter.
    park,
  };
  Outcome outcome = Outcome::skip;
  std::string reason;  // The explanation for the operator.
  bool warns = false;  // Whether the reason is also logged.
  // The write that updates the count of consecutive late updates for this record. That count
  // detects a sender whose counter has restarted.
  std::optional<record::Action> note = std::nullopt;
  bool is_disputed = false;  // Whether the skipped update might be current after all.
};

// Compares two message versions. Different versions are unordered unless both are numbers or both
// are times.
std::partial_ordering compare_versions(const std::string& a, const std::string& b);
// Returns the record's field `origin`, which names the message that last wrote it, or null.
json::Value origin_in(const json::Value& record);
bool is_from_mapping(const json::Value& origin, const Mapping& mapping);
// Returns the ordering key of a dead letter about a skipped update to this record.
std::string ordering_key_of(const MappedRecord& mapped);

// Returns a code for the stored sequence that blocks the update. The dead letter stores this code,
// and a replay overrides the sequence only if the code is still the same.
std::string barrier_code(const LateUpdate& update);

LateDecision decide_late(const record::StateReader& view, const LateUpdate& update);

// Returns whether a message replaces the dead letter of an earlier message about the same object.
// If the versions are numbers or times, they decide which is newer. Otherwise the order of arrival
// decides.
bool supersedes(const InboxRow& message, const LetterRow& letter);

}  // namespace mainstay::integration
