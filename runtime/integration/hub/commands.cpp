#include "runtime/integration/hub/commands.hpp"

#include <algorithm>
#include <utility>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/remap/remap_run.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

// The maximum number of commands that one commit changes.
constexpr std::size_t commands_removed_max = 200;

}  // namespace

std::string command_key(const CommandRow& command) {
  return command.adapter + "/" + command.id;
}

std::optional<CommandRow> find_command(const record::StateReader& view, const AdapterEpoch& epoch,
                                       std::initializer_list<std::string_view> names) {
  std::optional<CommandRow> found;
  scan_open(view, hub::commands, epoch.adapter,
            [&](std::string_view, const Value& value, const record::Record&) {
              auto command = command_row(value);
              if (!command || !std::ranges::contains(names, command->command)) return true;
              found = *std::move(command);
              return false;
            });
  return found;
}

std::vector<Action> refused_commands(const record::StateReader& view,
                                     const AdapterDefinition& definition) {
  // Returns the part of the adapter's definition that the command needs and that is absent, or
  // null.
  const auto missing_table = [&definition](const std::string& command) -> const char* {
    const bool reads = command == "backfill" || command == "sweep" || command == "position";
    const bool compares = command == "reconcile" || command == "repair";
    if (reads && !definition.source) return "a [source] table";
    if (compares && definition.reconciles.empty()) return "a [[reconcile]] table";
    if (command == remap_exports_command && definition.exports.empty())
      return "an [[export]] table";
    if ((command == "replay" || command == remap_command) && !definition.source &&
        definition.exports.empty())
      return "a [source] or an [[export]] table";
    return nullptr;
  };
  std::vector<Action> actions;
  scan_open(
      view, hub::commands, definition.name,
      [&](std::string_view, const Value& value, const record::Record&) {
        auto command = command_row(value);
        const char* lacks = command ? missing_table(command->command) : nullptr;
        if (lacks == nullptr) return true;
        command->state = "failed";
        command->detail =
            "adapter '" + definition.name + "' cannot run this command without " + lacks;
        actions.push_back(put_action(hub::commands, command_key(*command), to_value(*command)));
        return actions.size() < commands_removed_max;
      });
  return actions;
}

std::vector<Action> old_commands(const record::StateReader& view, const std::string& adapter,
                                 WallTime now) {
  const std::string before = time_text(now - commands_kept);
  std::vector<std::pair<std::string, std::string>> finished;  // Pairs of request time and key.
  scan_rows(view, hub::commands, adapter + "/", [&](std::string_view key, const Value& value) {
    const auto row = command_row(value);
    // Two kinds of finished commands must be kept (see verification.hpp):
    // - A row with the argument "take_over" shows that the adapter has handled that region
    //   take-over. Without the row, the adapter would start its verification again.
    // - The row of the full resync after a restore or take-over holds a result that the
    //   verification needs for as long as it lasts.
    const bool is_needed = row && (!text_of(row->arguments, "take_over").empty() ||
                                   (is_recovery(*row) && verification_of(view, adapter)));
    if (row && !is_needed && (row->state == "done" || row->state == "failed"))
      finished.emplace_back(row->at, std::string{key});
    return true;
  });
  std::sort(finished.begin(), finished.end());
  std::vector<Action> actions;
  for (std::size_t i = 0; i < finished.size() && actions.size() < commands_removed_max; ++i) {
    // The oldest commands come first. A command is deleted if it has expired, or if more than the
    // maximum would otherwise remain.
    const bool surplus = finished.size() - i > commands_finished_max;
    if (!surplus && finished[i].first >= before) break;
    actions.push_back(record::remove_action(hub::commands, std::move(finished[i].second)));
  }
  return actions.empty() ? expired_remap_findings(view, adapter) : actions;
}

Result<void> check_open_commands(const record::StateReader& view, const std::string& adapter) {
  if (open_commands(view, adapter, commands_open_max) < commands_open_max) return {};
  return fail(Errc::busy, "adapter '" + adapter + "' already has " +
                              std::to_string(commands_open_max) +
                              " pending commands. Retry when some of them have finished");
}

std::size_t open_commands(const record::StateReader& view, const std::string& adapter,
                          std::size_t most) {
  std::size_t count = 0;
  scan_open(view, hub::commands, adapter,
            [&](std::string_view, const Value&, const record::Record&) { return ++count < most; });
  return count;
}

}  // namespace mainstay::integration
