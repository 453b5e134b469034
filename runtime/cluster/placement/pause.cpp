#include "runtime/cluster/placement/pause.hpp"

#include <map>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::placement {

using json::Value;

std::set<std::string> defined_in(const record::StateReader& view, const Tables& tables) {
  std::set<std::string> names;
  record::scan_rows(view, tables.nodes, "", [&](std::string_view, const Value& value) {
    const auto node = node_of(tables, value);
    if (!node) return true;
    for (const Candidate& one : node->candidates) names.insert(one.name);
    for (const auto& [name, mistake] : node->mistakes) names.insert(name);
    return true;
  });
  return names;
}

std::vector<record::Action> pause_all(const record::StateReader& view, const Tables& tables,
                                      const std::set<std::string>& defined) {
  std::map<std::string, Value> rows;
  for (const std::string& name : defined) {
    Placement row;
    row.name = name;
    rows.emplace(name, to_value(tables, row));
  }
  record::scan_rows(view, tables.placed, "", [&](std::string_view name, const Value& value) {
    rows.insert_or_assign(std::string{name}, value);
    return true;
  });
  std::vector<record::Action> actions;
  for (auto& [name, row] : rows) {
    // Keep an existing pause, which an operator may have set.
    if (json::flag_at(row, "paused")) continue;
    // MUTANT(name) is false except in tests that inject this bug, so "paused" is set to true.
    row.set("paused", Value::boolean(!MUTANT(adapters_not_paused)));
    row.set("paused_by", Value::string(by_restore));
    actions.push_back(record::put_action(tables.placed, name, row));
  }
  return actions;
}

}  // namespace mainstay::placement
