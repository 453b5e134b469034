// The checks ("conditions") of `mainstay doctor` for the cluster time. This is the time with which
// the leader stamps writes. It is confirmed when the clocks of a majority of the voters agree. A
// single wrong clock is reported in conditions_node.cpp.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <array>
#include <cmath>

#include <fmt/format.h>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::doctor {

namespace {

constexpr const char* fix_clocks = "timedatectl set-ntp true   # on every node";
constexpr const char* reset_time_command =
    "mainstay time reset   # when the clocks of all nodes are right";

// Reads a metric that is in seconds, and returns it in milliseconds.
Millis clock_sample(const NodeSeen& node, std::string_view metric) {
  return Millis{std::llround(sample(node.metrics, metric) * 1000)};
}

// Returns the leader, because it assigns the timestamps of writes. Returns null if there is no
// leader, or if its metrics are unavailable.
const NodeSeen* time_keeper(const Evidence& evidence) {
  const ClusterView* leader = leader_view(evidence);
  const NodeSeen* node = leader == nullptr ? nullptr : find_node(evidence, leader->self);
  if (node == nullptr || clock_sample(*node, "mainstay_cluster_time_seconds") == Millis{0})
    return nullptr;
  return node;
}

void stored_time_ahead(const Evidence& evidence, Found& found) {
  const NodeSeen* node = time_keeper(evidence);
  if (node == nullptr) return;
  const Millis ahead = clock_sample(*node, "mainstay_stored_time_ahead_seconds");
  if (ahead <= Millis{record::time_tolerance_ms}) return;
  found.add("cluster",
            fmt::format("the timestamp of the last write is {} ahead of the nodes' clocks. Either "
                        "the clocks were ahead earlier, or they are behind now",
                        clock_span_text(ahead)),
            reset_time_command, {{"ahead_ms", ahead.count()}});
}

// Reports that the clocks of most nodes have jumped at once. Any node's record of the jump is
// enough, because a node that has restarted since then no longer remembers it.
void clocks_jumped(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    const Millis jump = clock_sample(node, "mainstay_clock_jump_seconds");
    if (jump == Millis{0}) continue;
    return found.add(
        "cluster",
        fmt::format("node {} saw the clocks of most nodes jump {} by {}. The cluster "
                    "time has followed the jump, and no data expires early",
                    node.id.value, jump > Millis{0} ? "forward" : "back", clock_span_text(jump)),
        reset_time_command, {{"node", node.id}, {"jump_ms", jump.count()}});
  }
}

void time_unconfirmed(const Evidence& evidence, Found& found) {
  const NodeSeen* node = time_keeper(evidence);
  if (node == nullptr || sample(node->metrics, "mainstay_clock_confirmed") != 0 ||
      sample(node->metrics, "mainstay_clock_jump_seconds") != 0)
    return;
  found.add("cluster",
            fmt::format("no majority of the voters' clocks has agreed since node {} started",
                        node->id.value),
            fix_clocks, {{"node", node->id}});
}

void time_differs(const Evidence& evidence, Found& found) {
  // `observer` is set if a node collected the evidence. That node has no independent clock to
  // compare with, so only the command-line tool makes this check.
  if (evidence.observer) return;
  const NodeSeen* node = time_keeper(evidence);
  if (node == nullptr) return;
  const WallTime time{clock_sample(*node, "mainstay_cluster_time_seconds")};
  const auto difference = std::chrono::duration_cast<Millis>(time - evidence.now);
  if (std::chrono::abs(difference) <= host_clock_error_max) return;
  found.add(
      "cluster",
      fmt::format("the cluster time is {}, which is {} {} this machine's clock", time_text(time),
                  clock_span_text(difference), difference > Millis{0} ? "ahead of" : "behind"),
      std::string{fix_clocks} + " and on this machine");
}

constexpr std::array time_table{
    Condition{
        "stored-time-ahead", Severity::critical,
        "the timestamp of the last write is ahead of the nodes' clocks",
        "new writes get the same wrong timestamp, no data expires, and `restore --at` refuses "
        "to run",
        stored_time_ahead},
    Condition{"clocks-jumped", Severity::warning,
              "the clocks of most nodes jumped by more than 10 seconds within the last 24 hours",
              "the clocks were wrong either before or after the jump, so the writes of that period "
              "have wrong timestamps",
              clocks_jumped},
    Condition{"time-unconfirmed", Severity::warning,
              "the clocks of the running nodes disagree, and no majority has confirmed the time",
              "writes may get wrong timestamps, and `restore --at` rejects any time at which the "
              "cluster time was unconfirmed",
              time_unconfirmed},
    Condition{"time-differs", Severity::warning,
              "the cluster time differs by more than 5 minutes from the clock of the machine that "
              "runs doctor",
              "either this machine's clock or the nodes' clocks are wrong. If the nodes' clocks "
              "are wrong, writes get wrong timestamps",
              time_differs},
};

}  // namespace

std::span<const Condition> time_conditions() {
  return time_table;
}

}  // namespace mainstay::doctor
