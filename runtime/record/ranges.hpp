// The parts of a command that make the turns of actors serializable: its steps, and the condition
// that a range of records, balances or index rows is unchanged. The reader and the state machine
// compute a range's digest with the same function. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/declaration.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// From this version on, a command can have range conditions and steps.
inline constexpr ClusterVersion serial_turns_version = 5;
// This number decides what replicas store, so only a new cluster version may change it.
inline constexpr std::size_t command_ranges_max = 1'000;

inline bool has_ranges_or_steps(const Command& command) {
  return !command.ranges.empty() || !command.steps.empty();
}

// Whether the tables can take the command's ranges and steps. All replicas must agree on this.
bool has_valid_ranges_and_steps(const Command& command);
// REQUIRES: the steps are valid, and step <= command.steps.size().
std::span<const Action> actions_of_step(const Command& command, std::size_t step);

struct RangeRows {
  std::vector<std::string> keys;    // Of live records, or the positions of balances. In order.
  std::vector<Decimal> quantities;  // One for each balance.
  std::string pointer;              // That of the index.
  Hash128 digest{};                 // It does not cover the values of records.
  std::size_t cost = 0;             // It counts toward limits::command_read_bytes_max.
};

// Errors: invalid_argument (no such ledger, dimension or index), not_ready (the index is being
// built), too_large (the scan passes over too many rows).
Result<RangeRows> read_range(const StateReader& view, const Declaration& declared,
                             const RowRange& range);

// Whether a balance's position has all of these values.
bool has_dimensions(const LedgerDeclaration& ledger, std::string_view position,
                    const Dimensions& wanted);

}  // namespace mainstay::record
