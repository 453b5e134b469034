#include "runtime/integration/operations/new_adapter.hpp"

#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/placement/pause.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

// Returns true if the restore paused a service and the cluster has not been resumed. Resuming a
// single backup service by name also counts as resuming the cluster.
bool awaits_resume(const record::StateReader& view) {
  bool is_paused_by_restore = false, has_running_backup = false;
  record::scan_rows(view, placement::services.placed, "",
                    [&](std::string_view name, const json::Value& row) {
                      const bool is_paused = json::flag_at(row, "paused");
                      if (is_paused && text_of(row, "paused_by") == placement::by_restore)
                        is_paused_by_restore = true;
                      if (!is_paused && record::find_value(view, cluster::backups::states, name))
                        has_running_backup = true;
                      return true;
                    });
  return is_paused_by_restore && !has_running_backup;
}

}  // namespace

std::optional<record::Command> rest_new_adapter(const record::StateReader& view,
                                                const std::string& adapter) {
  const placement::Tables& tables = placement::adapters;
  if (record::find_value(view, tables.placed, adapter) || !awaits_resume(view)) return std::nullopt;
  placement::Placement row;
  row.name = adapter;
  row.paused = true;
  row.paused_by = placement::by_restore;
  record::Command command =
      record::guarded_put(view, tables.placed, adapter, to_value(tables, row));
  // begin_verification() returns actions for all known adapters. Only this adapter's are kept.
  for (record::Action& action : begin_verification(view, {adapter}))
    if (action.key.starts_with(adapter + "/")) command.actions.push_back(std::move(action));
  return command;
}

}  // namespace mainstay::integration
