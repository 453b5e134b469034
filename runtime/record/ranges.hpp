// Implements range conditions and steps, two optional parts of a command.
//
// A range is a query for records, balances or index rows. A client reads the range and puts its
// digest into the command. The state machine reads the range again, and rejects the command if the
// digest differs. Steps split a command's actions into several consecutive commits.
//
// Durable actors use both, so that their handler runs (turns) are serializable and several turns
// fit into one command.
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

// From this cluster version on, a command can have conditions on query results (ranges), and can be
// split into several commits (steps).
inline constexpr ClusterVersion serial_turns_version = 5;
// The maximum number of range conditions in one command. This number affects the replicated state,
// so only a new cluster version may change it.
inline constexpr std::size_t command_ranges_max = 1'000;

inline bool has_ranges_or_steps(const Command& command) {
  return !command.ranges.empty() || !command.steps.empty();
}

// Returns whether the command's ranges and steps are well-formed and within the limits. All
// replicas must agree on the result.
bool has_valid_ranges_and_steps(const Command& command);
// Returns the actions of one step. `command.steps` holds the index at which each step after the
// first begins. REQUIRES: the steps are valid, and step <= command.steps.size().
std::span<const Action> actions_of_step(const Command& command, std::size_t step);

struct RangeRows {
  // The keys of the live records, or the keys (positions) of the balances, in order.
  std::vector<std::string> keys;
  std::vector<Decimal> quantities;  // The quantity of each balance.
  std::string pointer;              // The JSON pointer of the index, for an index range.
  Hash128 digest{};                 // Covers the fields above, but not the values of records.
  std::size_t cost = 0;             // Counts toward limits::command_read_bytes_max.
};

// Reads a range and computes its digest. Errors: invalid_argument (no such ledger, dimension or
// index), not_ready (the index is being built), too_large (the scan visits too many rows).
Result<RangeRows> read_range(const StateReader& view, const Declaration& declared,
                             const RowRange& range);

// Returns whether the balance with the key `position` has all dimension values in `wanted`.
bool has_dimensions(const LedgerDeclaration& ledger, std::string_view position,
                    const Dimensions& wanted);

}  // namespace mainstay::record
