// The saved read position of an adapter's source (hub-positions/<adapter>/source), and the command
// with which an operator replaces it.
#pragma once

#include <optional>
#include <string>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// The name of the command in hub-commands. Its argument "position" is "" for a reset.
inline constexpr const char* position_command = "position";

struct SavedPosition {
  // The position as the adapter returned it. It may end in "#extension:" and further data, which is
  // stored in a separate field.
  std::string position;
  std::string at;  // The time at which it was saved, or "" if none was ever saved.
  // The operator who set the position. It is cleared when the adapter advances. A manually set
  // position does not prove that anything was read, so the hub must never acknowledge it to the
  // external system.
  std::optional<std::string> set_by;
};

SavedPosition saved_position(const record::StateReader& view, const std::string& adapter);
record::Action put_position(const std::string& adapter, const SavedPosition& saved);

// Returns the pending command to change the position, if there is one.
std::optional<CommandRow> pending_position(const record::StateReader& view,
                                           const std::string& adapter);

// Saves the requested position and finishes the command, in one commit. The position is first
// tested with a fetch on the adapter instance `trial`, and the command fails if that rejects it.
// Discard `trial` afterwards, because its fetched messages are not committed. No Source may exist
// for this epoch during the call. Errors: those of the port.
Result<Step> change_position(cluster::Port& port, const AdapterEpoch& epoch, CommandRow command,
                             ExtendedAdapter& trial);

}  // namespace mainstay::integration
