// The plan of one simulator run, which is drawn from the seed. It sets the number of nodes, the
// enabled faults and their intensity. Each seed disables most faults, so that the enabled ones
// occur both together and between long quiet periods ("swarm testing", Groce et al. 2012).
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "runtime/base/random.hpp"
#include "tests/harness/sim_network.hpp"
#include "tests/harness/sim_node.hpp"

namespace mainstay::harness {

enum class Fault : std::uint8_t {
  kill,            // A node is killed with SIGKILL and restarts later.
  power,           // A node loses power and restarts later.
  power_in_write,  // A node loses power or is killed in the middle of a write.
  power_all,       // All nodes lose power at once.
  pause,           // A node is paused for a while, as by SIGSTOP.
  partition,       // The network splits into two sides.
  one_way,         // One direction is cut, for one link or for all links of a node.
  isolate_leader,  // The leader is cut off, often after replicating to only a few nodes.
  transfer,        // Leadership moves to a random voter or to the best one.
  drain,           // A node avoids leadership, on request or for lack of disk space.
  member,          // A member is added, removed, replaced, promoted or demoted.
  lost_disk,       // A node rejoins with an empty disk, as a new member.
  slow_disk,       // Log writes take up to a second.
  disk_error,      // The disk returns EIO or ENOSPC, and the process must stop.
  damage,          // A bit flips in a stored log record.
  chase_leader,    // Several leaders crash soon after their election (Raft figure 8).
  unseen,          // A node's links are reported as closed while it keeps running.
  check,           // The leader starts a comparison of state hashes.
  storm,           // Repeated leadership transfers race with elections.
  election_crash,  // Nodes crash and restart immediately during elections.
  hasty_member,    // A leader changes the membership repeatedly right after its election.
  differ,          // A node's records diverge from the log.
  version,         // The cluster version or a node's release changes.
  rollback,        // A node's disk is replaced by an earlier image of it.
  long_stop,       // Days pass while all nodes are off, or between two writes.
};
inline constexpr std::size_t fault_count = 25;
std::string_view to_string(Fault fault);

struct Plan {
  std::uint32_t nodes = 3;
  // The length of the phase in which faults are injected.
  SimTime chaos = 4 * sim_second;
  // The mean time between two faults of each kind. 0 disables that kind.
  std::array<SimTime, fault_count> every{};
  NetworkFaults network;
  NodeSettings node;
  bool mixes_releases = false;  // Nodes with an even ID behave as in release 0.5.
  std::uint32_t clients = 3;
  std::uint32_t keys = 3;
  // The percentage of calls that are checked for linearizability.
  std::uint32_t stock_percent = 50;
  // The percentage of attempts during which a concurrent command fences the operation ID.
  std::uint32_t fence_percent = 0;
  std::uint32_t readers = 1;  // The number of change feed readers.
  // The retention window is short enough that rows expire during the run.
  bool short_window = false;
  // The percentage of commands that grow record histories or shorten their retention.
  std::uint32_t churn_percent = 0;
  bool bulk = false;  // The run writes many records and then builds an index over them.
  SimTime think_max = 60 * sim_ms;
  std::uint32_t value_bytes_max = 64;
  bool liveness = false;
  bool flood = false;  // Commands arrive in an open-loop stream while liveness is checked.
  bool skewed_ticks = false;
  bool skewed_clocks = false;
  bool ends_with_lone_writer = false;  // The run ends with the scenario in lone_writer.cpp.
  bool ends_in_fork = false;           // At the end, a majority is rolled back and loses writes.

  bool on(Fault fault) const { return every[static_cast<std::size_t>(fault)] != 0; }
};

// Draws the plan for a seed. If `nodes` is 0, the number of nodes is drawn too. A liveness check
// requires a healed quorum to make progress while the other nodes stay faulty. It runs for every
// seed if `liveness` is set, and otherwise for even seeds.
Plan draw_plan(Random& random, std::uint64_t seed, std::uint32_t nodes, bool liveness);
// Draws a plan without faults, in which the nodes take snapshots and compact their logs.
Plan draw_calm_plan(Random& random, std::uint32_t nodes);
std::string describe(const Plan& plan);

}  // namespace mainstay::harness
