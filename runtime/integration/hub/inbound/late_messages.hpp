// Decides what happens to a record update that looks older than the stored record. Usually the
// message is late, and the update is skipped. But the source's clock or counter may also have
// jumped or restarted, and then every later update would be skipped as well. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/time.hpp"
#include "runtime/integration/hub/inbound/intake.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// The barrier of a dead letter that reports a skipped update. The rest of its message was applied.
inline constexpr const char* skipped_barrier = "skipped";

struct LateUpdate {
  const std::string& adapter;
  const Incoming& incoming;
  const MappedRecord& mapped;
  const std::optional<json::Value>& stored;  // empty if the record was deleted
  WallTime stored_at;
  WallTime now;
  // A poll has read the current state of the item from which the stored record was made.
  bool is_current = false;
};

struct LateDecision {
  enum class Outcome : std::uint8_t {
    skip,
    apply,     // the stored sequence is provably wrong
    approved,  // an operator replayed the dead letter, so the whole message is applied
    park,
  };
  Outcome outcome = Outcome::skip;
  std::string reason;  // for the operator
  bool warns = false;  // the reason also belongs in the log
  // Counts the late updates of the record that followed one another.
  std::optional<record::Action> note = std::nullopt;
  bool is_disputed = false;  // Nothing proves that the skipped update is old.
};

// Versions that are numbers or times have an order.
bool is_lower_version(const std::string& version, const std::string& other);
// Returns null if the record has no origin.
json::Value origin_in(const json::Value& record);

// A dead letter stores this. Its replay is approved only while the code is still the same.
std::string barrier_code(const LateUpdate& update);

LateDecision decide_late(const record::StateReader& view, const LateUpdate& update);

// Whether a message replaces the dead letter of an earlier message about the same object. Versions
// that are numbers or times say which is newer. Otherwise the order of arrival decides.
bool supersedes(const InboxRow& message, const LetterRow& letter);

}  // namespace mainstay::integration
