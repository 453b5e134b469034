// The retention window: how long the cluster keeps idempotency keys, the change feed and old
// versions of records. From cluster version 3 on, it is a replicated setting.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "runtime/record/state.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

inline constexpr ClusterVersion retention_setting_version = 3;

// The key of the record in system_collection::time that stores the window. A change applies from
// the next log entry on.
inline constexpr const char* retention_key = "retention";

// The bounds of the retention window, in hours. These numbers affect the replicated state, so only
// a new cluster version may change them. The minimum is two hours, because idle services and
// adapters save their position in the change feed only once an hour. A window of one hour would
// expire the positions of healthy readers.
inline constexpr std::uint64_t retention_hours_min = 2;
inline constexpr std::uint64_t retention_hours_max = 720;
inline constexpr std::uint64_t retention_hour_ms = 3'600'000;
// The number of expired rows that one log entry may remove even if it adds none. From
// retention_setting_version on, it replaces limits::expire_rows_min. The number is small because
// client writes wait for the removal. The leader appends extra log entries while rows are overdue.
inline constexpr std::size_t expire_step_rows = 256;

// Returns nullopt if the window was never set.
std::optional<std::uint64_t> stored_window_ms(const StateReader& view);

// Returns the stored window, or the default if none is stored.
std::uint64_t retention_window_ms(const StateReader& view);

// Returns the command that sets the window. The command is rejected if the setting has changed
// since `view`.
Command set_retention(const StateReader& view, std::uint64_t hours);

// Returns whether a stored entry that changes the cluster to `version` takes effect. Cluster
// versions before 3 have a fixed window, so they require the default.
bool retention_allows(const StateReader& view, ClusterVersion version);

}  // namespace mainstay::record
