// A contract declares what the messages of one type mean. The hub needs it because a correction and
// a second delivery can be the same bytes. See docs/integration/contracts.md.
//
//   [source.types.shipment]
//   mapping = "shipment.json"
//   messages = "states"
//   newer = "sequence"
//   fixed = ["/order", "/lines/*/shipped"]
//
// This file reads and checks contracts. inbound/contract_decision.hpp enforces them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay {
class DefinitionTable;
}  // namespace mainstay

namespace mainstay::integration {

struct AdapterDefinition;
class MissingDeclarations;

struct Contract {
  enum class Messages : std::uint8_t {
    states,   // Each message is the document's state, and the newer one wins.
    changes,  // Each message is merged into the document once.
    events,   // Each message is a fact that never changes.
  };
  enum class Newer : std::uint8_t {
    sequence,  // The mapping's `sequence` orders the messages.
    arrival,   // The message that arrives later is newer.
  };
  // What it means if a polled source does not list an open document any more.
  enum class Vanished : std::uint8_t { undeclared, cancelled, finished };

  Messages messages = Messages::events;
  Newer newer = Newer::arrival;    // Events have no order, so it means nothing for them.
  std::vector<std::string> fixed;  // JSON pointers into the record. The step "*" means each item.
  Vanished vanished = Vanished::undeclared;

  bool operator==(const Contract&) const = default;
};

// One message type of a definition. `definition` needs only its capabilities.
struct ContractSubject {
  const AdapterDefinition& definition;
  const std::string& type;
  const json::Value& mapping;  // The JSON text of a valid mapping.
};

// Reads the contract from the type's table. A contract that the hub could not enforce with this
// adapter and mapping is recorded as a problem of the table.
Contract read_contract(DefinitionTable& table, const ContractSubject& subject);

// Call this for a type whose messages are events. If the adapter would drop the second of two equal
// events as a duplicate, it adds the setting that tells them apart.
void require_event_identity(const ContractSubject& subject, MissingDeclarations& missing);

// Returns the TOML table of an enforceable contract, for an engineer to start from.
std::string draft_contract(const ContractSubject& subject, const std::string& mapping_file);

}  // namespace mainstay::integration
