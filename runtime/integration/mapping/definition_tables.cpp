#include "runtime/integration/mapping/definition_tables.hpp"

#include <algorithm>
#include <tuple>

#include "runtime/base/definition_table.hpp"
#include "runtime/integration/mapping/units.hpp"

namespace mainstay::integration {

json::Value read_units(DefinitionTable& in) {
  const json::Value* table = in.find("units");
  if (table == nullptr) return {};
  const auto is_code = [](const json::Member& row) {
    return row.second.is(json::Type::string) && !row.second.text().empty();
  };
  if (table->is(json::Type::object) && std::ranges::all_of(table->members(), is_code))
    return *table;
  in.problem("units", "expected a unit code for each symbol, such as kg = \"KGM\"");
  return {};
}

json::Value unit_symbols(const json::Value& units) {
  if (!units.is(json::Type::object)) return {};
  json::Value symbols = json::Value::object();
  const auto add = [&symbols](std::string_view code, const std::string& symbol) {
    if (symbols.find(code) == nullptr) symbols.set(std::string{code}, json::Value::string(symbol));
  };
  // Two units are equal if they measure the same quantity with the same factor and offset.
  const auto size = [](const Unit& one) {
    return std::tie(one.measures, one.above, one.below, one.offset);
  };
  for (const auto& [symbol, code] : units.members()) add(code.text(), symbol);
  for (const auto& [symbol, code] : units.members())
    if (const Unit* known = find_unit(code.text()))
      for (const Unit& other : integration::units())
        if (size(other) == size(*known)) add(other.code, symbol);
  return symbols;
}

}  // namespace mainstay::integration
