// The saved read position of an adapter's source (hub-positions/<adapter>/source), and the command
// with which an operator replaces it.
#pragma once

#include <optional>
#include <string>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/tenure.hpp"

namespace mainstay::integration {

// The name of the command in hub-commands. Its argument "position" is "" for a reset.
inline constexpr const char* position_command = "position";

struct SavedPosition {
  std::string position;  // as the adapter returned it, including any extension
  std::string at;        // when it was saved; "" if no position was ever saved
  // The operator who set it, until the adapter moves on. Such a position does not prove that
  // anything was read, so it must never be acknowledged.
  std::optional<std::string> set_by;
};

SavedPosition saved_position(const record::StateReader& view, const std::string& adapter);
record::Action put_position(const std::string& adapter, const SavedPosition& saved);

// The request for a new position that the adapter has not carried out yet.
std::optional<CommandRow> pending_position(const record::StateReader& view,
                                           const std::string& adapter);

// Saves the requested position and finishes the command in one commit. The command fails instead if
// `trial` rejects the position. Discard `trial` afterwards, because nothing that it fetched is
// committed. REQUIRES: no Source of this tenure exists. Errors: of the port.
Result<Step> change_position(cluster::Port& port, const Tenure& tenure, CommandRow command,
                             Adapter& trial);

}  // namespace mainstay::integration
