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

// The setting is this record of system_collection::time. It applies from the next log entry on.
inline constexpr const char* retention_key = "retention";

// These numbers decide what replicas store, so only a new cluster version may change them.
// Services and adapters save an idle position in the feed once an hour, so a window of one hour
// would expire the positions of healthy readers.
inline constexpr std::uint64_t retention_hours_min = 2;
inline constexpr std::uint64_t retention_hours_max = 720;
inline constexpr std::uint64_t retention_hour_ms = 3'600'000;
// From retention_setting_version on, this replaces limits::expire_rows_min. Clients wait for each
// step, and the leader adds log entries while rows are overdue.
inline constexpr std::size_t expire_step_rows = 256;

// Empty if the window was never set.
std::optional<std::uint64_t> stored_window_ms(const StateReader& view);

// The stored window, or else the default.
std::uint64_t retention_window_ms(const StateReader& view);

// The write that sets the window. It is rejected if the setting has changed since `view`.
Command set_retention(const StateReader& view, std::uint64_t hours);

// Earlier cluster versions have a fixed window, so the operator must return to it first.
// Errors: conflict.
Result<void> check_retention_allows(const StateReader& view, ClusterVersion version);

}  // namespace mainstay::record
