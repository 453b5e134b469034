#include "runtime/cluster/placement/shared_pause.hpp"

#include <optional>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::placement {

namespace {

std::string shared_key(const Tables& tables, const std::string& name) {
  return std::string{tables.one} + "/" + name;
}

// Returns whether each region runs its own instance of this service, as it does for backups.
bool is_regional_service(const record::StateReader& view, const Tables& tables,
                         const std::string& name) {
  bool found = false;
  record::scan_rows(view, tables.nodes, "", [&](std::string_view, const json::Value& value) {
    if (const auto node = node_of(tables, value))
      for (const Candidate& one : node->candidates)
        found = found || (one.name == name && runs_in_both_regions(one.kind));
    return !found;
  });
  return found;
}

// Returns the field "paused" of a row in `shared_pauses`, or nullopt if the row is deleted or
// unreadable. A row that was written before the regions were last paired (at the revision
// `paired_at`) also gives nullopt, because it was not updated while the regions were unpaired.
std::optional<bool> shared_state(const record::Record& record, const RegionRole& role) {
  if (record.tombstone || record.revision <= role.paired_at) return std::nullopt;
  const auto value = json::parse(record.value.view());
  return value ? std::optional{json::flag_at(*value, "paused")} : std::nullopt;
}

}  // namespace

record::Command declare_shared_pauses() {
  return record::declare_rows(
      shared_pauses, R"({"description":"Adapters and services that are paused in both regions"})");
}

std::vector<record::Action> share_pause(const record::StateReader& view, const Tables& tables,
                                        const std::string& name, bool paused) {
  if (!region_role(view).is_paired() || is_regional_service(view, tables, name)) return {};
  return {record::put_action(shared_pauses, shared_key(tables, name),
                             json::Value::object({{"paused", json::Value::boolean(paused)}}))};
}

bool has_shared_pause(const record::StateReader& view, const RegionRole& role, const Tables& tables,
                      const std::string& name) {
  if (!role.is_paired()) return false;
  const auto record = view.find_record(shared_pauses, shared_key(tables, name));
  return record && shared_state(*record, role).value_or(false);
}

std::vector<record::Command> follow_shared_pauses(const record::StateReader& view,
                                                  const RegionRole& role, const Tables& tables) {
  std::vector<record::Command> commands;
  if (!role.is_paired()) return commands;
  const std::string prefix = shared_key(tables, "");
  view.scan_records(
      shared_pauses, prefix, "", [&](std::string_view key, const record::Record& record) {
        const std::optional<bool> paused = shared_state(record, role);
        Placement row = find_placement(view, tables, std::string{key.substr(prefix.size())});
        if (!paused || *paused == row.paused || quarantine_of(row)) return true;
        row.paused = *paused;
        row.paused_by.clear();
        commands.push_back(
            record::guarded_put(view, tables.placed, row.name, to_value(tables, row)));
        return true;
      });
  return commands;
}

}  // namespace mainstay::placement
