#include "runtime/integration/hub/inbound/position.hpp"

#include <utility>

#include "runtime/base/log.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/commit.hpp"

namespace mainstay::integration {

namespace {

std::string source_position_key(const std::string& adapter) {
  return adapter + "/source";
}

// Tests the position with one fetch. The position is accepted if the external system is
// unreachable, so that an outage does not prevent an operator from setting it.
Result<void> try_position(ExtendedAdapter& trial, const std::string& position) {
  if (position.empty()) return {};
  const auto page = trial.fetch(position, 1);
  if (page) return {};
  const Errc code = page.error().code;
  if (code == Errc::unavailable || code == Errc::deadline_exceeded || code == Errc::busy ||
      code == Errc::unauthorized)
    return {};
  return Failure{page.error()};
}

}  // namespace

SavedPosition saved_position(const record::StateReader& view, const std::string& adapter) {
  const auto row = find_value(view, hub::positions, source_position_key(adapter));
  if (!row) return {};
  SavedPosition saved{join_position({text_of(*row, "position"), text_of(*row, "extension")}),
                      text_of(*row, "at"), std::nullopt};
  if (row->find("set_by") != nullptr) saved.set_by = text_of(*row, "set_by");
  return saved;
}

record::Action put_position(const std::string& adapter, const SavedPosition& saved) {
  using json::Value;
  const PositionParts parts = split_position(saved.position);
  Value value = Value::object({{"adapter", Value::string(adapter)},
                               {"position", Value::string(parts.position)},
                               {"at", Value::string(saved.at)}});
  set_if_any(value, "extension", parts.extension);
  if (saved.set_by) value.set("set_by", Value::string(*saved.set_by));
  return put_action(hub::positions, source_position_key(adapter), value);
}

std::optional<CommandRow> pending_position(const record::StateReader& view,
                                           const std::string& adapter) {
  return find_command(view, {adapter, 0}, {position_command});
}

Result<Step> change_position(cluster::Port& port, const AdapterEpoch& epoch, CommandRow command,
                             ExtendedAdapter& trial) {
  const std::string position = split_position(text_of(command.arguments, "position")).position;
  std::string saved;
  {
    TRY_ASSIGN(const auto view, port.view());
    saved = saved_position(*view, epoch.adapter).position;
  }
  const std::string previous = split_position(saved).position;
  // An adapter that keeps running totals in its position carries them over to the requested
  // position.
  const std::string next = trial.with_totals_of(saved, position);
  std::vector<record::Action> actions;
  const auto accepted = try_position(trial, position);
  if (accepted) {
    command.state = "done";
    command.progress = json::Value::object({{"previous", json::Value::string(previous)}});
    actions.push_back(
        put_position(epoch.adapter, {next, time_text(port.wall()), command.asked_by}));
  } else {
    command.state = "failed";
    command.detail = "the read position of adapter '" + epoch.adapter +
                     "' was not changed, because the adapter cannot read from the new position: " +
                     accepted.error().message;
  }
  actions.push_back(put_action(hub::commands, command_key(command), to_value(command)));
  TRY_ASSIGN(const Step step, commit_actions(port, epoch, std::move(actions)));
  if (accepted && step != Step::ended)
    log_info("adapter", "{}: an operator has {} the read position (command {})", epoch.adapter,
             position.empty() ? "reset" : "set", command.id);
  return step;
}

}  // namespace mainstay::integration
