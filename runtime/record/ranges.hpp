// Range conditions and steps, the two parts of a command that make the handler runs (turns) of
// durable actors serializable. A range condition requires that a range of records, balances or
// index rows is unchanged. The original reader and the state machine compute the range's digest
// with the same function. Steps split a command's actions into several consecutive commits.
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
// This number affects the replicated state, so only a new cluster version may change it.
inline constexpr std::size_t command_ranges_max = 1'000;

inline bool has_ranges_or_steps(const Command& command) {
  return !command.ranges.empty() || !command.steps.empty();
}

// Returns whether the command's ranges and steps are well-formed and within the limits. All
// replicas must agree on the result.
bool has_valid_ranges_and_steps(const Command& command);
// REQUIRES: the steps are valid, and step <= command.steps.size().
std::span<const Action> actions_of_step(const Command& command, std::size_t step);

struct RangeRows {
  // The keys of live records or the positions of balances, in order.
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

// Whether a balance's position has all of these values.
bool has_dimensions(const LedgerDeclaration& ledger, std::string_view position,
                    const Dimensions& wanted);

}  // namespace mainstay::record
