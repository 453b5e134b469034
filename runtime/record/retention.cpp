#include "runtime/record/retention.hpp"

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::record {

std::optional<std::uint64_t> stored_window_ms(const StateReader& view) {
  const auto row = find_value(view, system_collection::time, retention_key);
  const std::uint64_t hours = row ? json::number_at(*row, "window_hours") : 0;
  if (hours < retention_hours_min || hours > retention_hours_max) return std::nullopt;
  return hours * retention_hour_ms;
}

std::uint64_t retention_window_ms(const StateReader& view) {
  return stored_window_ms(view).value_or(limits::retention_window_ms);
}

Command set_retention(const StateReader& view, std::uint64_t hours) {
  return guarded_put(view, system_collection::time, retention_key,
                     json::Value::object({{"window_hours", json::Value::number(hours)}}));
}

bool retention_allows(const StateReader& view, ClusterVersion version) {
  return version >= retention_setting_version ||
         retention_window_ms(view) == limits::retention_window_ms;
}

}  // namespace mainstay::record
