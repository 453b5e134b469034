// The link between a mapping and its adapter's definition: the unit tables that the definition
// supplies, and the kind of input that the mapping expects. All functions are pure.
#pragma once

#include <memory>

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay {
class DefinitionTable;
}  // namespace mainstay

namespace mainstay::integration {

// Returns the setting `units`, or null if it is absent. An invalid one is a problem of `in`.
json::Value read_units(DefinitionTable& in);

// Inverts a [units] table, which maps an external system's unit symbols to standard unit codes. If
// several symbols have the same code, the first symbol is used. A code without a symbol gets the
// symbol of an equal unit. For example, EA (each) can get the symbol of C62 (one). Returns null if
// `units` is null.
json::Value unit_symbols(const json::Value& units);

// Works like Mapping::parse, and adds the lookup tables "units" and "symbols" unless `units` is
// null.
Result<std::shared_ptr<const Mapping>> parse_mapping(const json::Value& text,
                                                     const json::Value& units);

// Returns whether the mapping declares "input": "instruction". It then receives a record together
// with related data, such as its order and converted quantities, instead of the plain record.
bool expects_instruction(const Mapping& mapping);

}  // namespace mainstay::integration
