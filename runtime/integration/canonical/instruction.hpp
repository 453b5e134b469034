// Builds an instruction, which describes what an external system (the receiver) must do with a
// record. An instruction is the record itself, plus the data that a mapping cannot look up. That
// data is the party (the customer or supplier), the related order, and quantities in other units,
// such as the item's base unit.
//
// If a value cannot be determined, for example because the order is missing, its field gets a
// placeholder and is listed as unknown. This blocks only the mappings that need the field.
//
// docs/integration/instructions.md defines the format, which is a released interface. The functions
// do no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/canonical/from_facts.hpp"

namespace mainstay::integration {

// The action that a record's current state requires from a receiver.
enum class Due : std::uint8_t {
  nothing,
  start,       // The receiver must get the record.
  change,      // Only a receiver that already has the record needs this change.
  withdrawal,  // A receiver that has the record must cancel it.
};
Due due_of(std::string_view collection, const json::Value& value);

// Returns true if the goods of a shipment have left, which means that it is shipped or delivered.
bool has_left(std::string_view status);
inline bool has_left(const json::Value& shipment) {
  return has_left(text_of(shipment, "status"));
}
// Returns true if the record's status is "cancelled" or "aborted".
bool is_called_off(const json::Value& value);
// Returns the name of the line field that holds the moved quantity. Returns null unless the
// collection holds shipments or receipts.
const char* moved_field(std::string_view collection);

// A field whose true value is unknown. It holds a placeholder, so that a mapping can still compute
// the keys of its outbound operations. The placeholder must never be sent.
struct UnknownField {
  enum class Need : std::uint8_t {
    always,  // The value is needed whenever a mapping reads it.
    // The value is needed only if a mapping names this field, and not if it copies the whole
    // object.
    by_name,
    without_unit,  // The value is correct, but would mislead a receiver that does not get its unit.
  };
  std::string object;  // A JSON pointer to the object that contains the field.
  std::string name;
  std::string reason;
  Need need = Need::always;
};

struct Instruction {
  Due due = Due::nothing;
  // The instruction without its `action` field. Null if the record is not for this receiver.
  json::Value document;
  std::vector<UnknownField> unknown;
  std::string defect;  // Why no mapping can send the instruction, or "".
};

struct InstructionReceiver {
  std::string name;  // The name of the adapter.
  // The receiver's unit symbols, keyed by unit code. Null if the receiver supports all units.
  json::Value symbols;
  // The receiver's filter, which decides whether it wants the record. The second argument lists the
  // unknown fields. For a record with several orders, the filter is called once for each order,
  // with the fields of that order.
  std::function<bool(const json::Value&, const std::vector<UnknownField>&)> wants;
};

Instruction instruction_for(const record::StateReader& view, std::string_view collection,
                            const Fact& record, const InstructionReceiver& receiver);

}  // namespace mainstay::integration
