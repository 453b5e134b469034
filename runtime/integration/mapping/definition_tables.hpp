// What a mapping and its adapter's definition tell each other. Pure.
#pragma once

#include <memory>

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// Reverses a [units] table, which has a code for each symbol. The first symbol of a code wins. A
// code without a symbol gets that of an equal unit, such as C62 for EA. Null stays null.
json::Value unit_symbols(const json::Value& units);

// As Mapping::parse, with the lookup tables "units" and "symbols" unless `units` is null.
Result<std::shared_ptr<const Mapping>> parse_mapping(const json::Value& text,
                                                     const json::Value& units);

// Whether the mapping says that it is written for instructions.
bool expects_instruction(const Mapping& mapping);

}  // namespace mainstay::integration
