// Finds and cleans up the commands that operators give to an adapter. They are stored in
// `hub-commands`. The commands include backfill (read a range of old messages again), sweep (read
// all of them again), reconcile (compare with the external system), repair (fix discrepancies),
// replay (retry dead letters) and remap (apply corrected mappings).
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// How long a finished command is kept (14 days). This retention and the two limits below apply to
// each adapter separately.
inline constexpr Millis commands_kept{14LL * 24 * 3600 * 1000};
inline constexpr std::size_t commands_finished_max = 1'000;
inline constexpr std::size_t commands_open_max = 100;  // The limit on unfinished operator commands.

// Returns the adapter's next unfinished command that has one of these names.
std::optional<CommandRow> find_command(const record::StateReader& view, const AdapterEpoch& epoch,
                                       std::initializer_list<std::string_view> names);

// Returns the writes that mark as failed all commands that no worker of this adapter can run.
// Otherwise an operator would wait for them forever.
std::vector<record::Action> refused_commands(const record::StateReader& view,
                                             const AdapterDefinition& definition);
// Returns a limited batch of deletions for finished commands. It covers those older than
// `commands_kept`, and the oldest ones in excess of `commands_finished_max`.
std::vector<record::Action> old_commands(const record::StateReader& view,
                                         const std::string& adapter, WallTime now);
// Errors: busy, if the adapter has too many unfinished commands to accept another.
Result<void> check_open_commands(const record::StateReader& view, const std::string& adapter);
// Returns the number of unfinished commands, but stops counting at `most`.
std::size_t open_commands(const record::StateReader& view, const std::string& adapter,
                          std::size_t most);

std::string command_key(const CommandRow& command);

}  // namespace mainstay::integration
