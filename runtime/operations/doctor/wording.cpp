#include "runtime/operations/doctor/wording.hpp"

#include <array>

#include <fmt/format.h>

#include "runtime/base/config/values.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::doctor {

std::string size_text(std::uint64_t bytes) {
  constexpr std::array units{"B", "KiB", "MiB", "GiB", "TiB"};
  double size = static_cast<double>(bytes);
  std::size_t unit = 0;
  for (; size >= 1024 && unit + 1 < units.size(); ++unit) size /= 1024;
  return unit == 0 ? fmt::format("{} B", bytes) : fmt::format("{:.1f} {}", size, units[unit]);
}

std::string time_text(std::int64_t unix_seconds) {
  return utc_text(std::chrono::sys_seconds{std::chrono::seconds{unix_seconds}}, "%FT%TZ");
}

std::string time_text(WallTime time) {
  return time_text(std::int64_t{
      std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count()});
}

json::Value time_value(std::int64_t unix_seconds) {
  return unix_seconds == 0 ? json::Value{} : json::Value::string(time_text(unix_seconds));
}

std::string clock_span_text(Millis span) {
  const auto seconds = std::chrono::round<std::chrono::seconds>(std::chrono::abs(span)).count();
  const auto in_units = [seconds](std::int64_t unit, const char* noun) {
    const std::int64_t count = (seconds + unit / 2) / unit;
    return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
  };
  if (seconds >= 2 * 86'400) return in_units(86'400, "day");
  if (seconds >= 2 * 3'600) return in_units(3'600, "hour");
  return seconds >= 120 ? in_units(60, "minute") : in_units(1, "second");
}

std::string node_name(NodeId id) {
  return "node " + to_string(id);
}

std::string host_of(const std::string& address) {
  const auto endpoint = config::parse_endpoint(address);
  return endpoint ? endpoint->host : address;
}

bool is_trouble(std::string_view actor_state) {
  for (const std::string_view state : {"ended", "failed", "not started", "not answering"})
    if (actor_state == state) return true;
  return false;
}

std::string if_node_can_stop(NodeId id, const std::string& step) {
  return fmt::format("if `mainstay can-stop {}` agrees, {}", id.value, step);
}

std::string unless_learner_joins(const cluster::ClusterView& view, const std::string& advice) {
  for (const cluster::MemberView& member : view.members)
    if (!member.voter)
      return "wait until " + node_name(member.id) +
             " has caught up and become a voter. Follow it with `mainstay status --watch`";
  return advice;
}

}  // namespace mainstay::doctor
