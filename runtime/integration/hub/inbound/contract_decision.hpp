// Decides what a message does to a record that is already stored. The inbox has
// dropped duplicate deliveries before. The function is pure.
//
//   events   Equal content is a duplicate. Other content is held.
//   states   The newer message wins. Equal sequences go by status order, and then by arrival.
//   changes  The message is merged once. One with a lower sequence is held.
//   fixed    A message that alters a listed field, once it has a value, is held.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/integration/hub/contract.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// The value of LetterRow::barrier for a message that its contract holds. Only a person resolves
// such a dead letter.
inline constexpr const char* contract_barrier = "contract";

// What the way in which a message was read says about its age.
enum class Recency : std::uint8_t {
  delivered,  // The sender has just delivered it.
  polled,     // A poll has just read it as the state of the item that produced the record.
  past,       // A backfill has read it, so its arrival says nothing.
  newer,      // It is known to be newer than the record, whatever its sequence says.
};

struct ContractUpdate {
  const Contract& contract;
  const MappedRecord& mapped;
  const json::Value& stored;
  const json::Value& result;  // The record as it would be afterwards, or null for a deletion.
  Recency recency = Recency::delivered;
};

struct ContractDecision {
  enum class Outcome : std::uint8_t {
    apply,
    duplicate,  // The message says nothing new, so the record keeps its content and its edits.
    outdated,   // The record has a newer state.
    hold,       // The message becomes a dead letter of the class `conflict`.
  };
  Outcome outcome = Outcome::apply;
  std::string reason = {};  // Why the message is held.
};

ContractDecision decide_by_contract(const ContractUpdate& update);

}  // namespace mainstay::integration
