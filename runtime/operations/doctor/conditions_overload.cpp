// The check ("condition") of `mainstay doctor` for a cluster that receives more writes than it can
// apply. The table at the end gives the check's name, severity, meaning, risk and function.
#include <array>

#include <fmt/format.h>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

constexpr double overload_seconds_max = 60;

void lasting_overload(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    const double seconds = sample(node.metrics, "mainstay_overload_seconds");
    if (seconds < overload_seconds_max) continue;
    found.add(node_name(node.id),
              fmt::format("the node has been rejecting excess writes for {:.0f} s", seconds),
              "run fewer imports or other bulk writers at once, or give the nodes more CPU cores "
              "or faster disks",
              {{"node", node.id}, {"seconds", seconds}});
  }
}

constexpr std::array overload_table{
    Condition{"lasting-overload", Severity::warning,
              "for at least a minute, clients have sent more writes than the cluster can apply",
              "writers fall behind, and their retries may time out", lasting_overload},
};

}  // namespace

std::span<const Condition> overload_conditions() {
  return overload_table;
}

}  // namespace mainstay::doctor
