// The plan of a torture run says which faults happen when, to which node and for how long. It is
// generated from one seed before the run starts, so the same seed gives the same plan on every
// machine. A fault that a machine cannot inject is skipped without changing the others. These
// functions do no I/O.
//
// An "exercise" is a run of `mainstay upgrade exercise`, in which the nodes switch between two
// releases.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/lab/torture/sites.hpp"

namespace mainstay::torture {

enum class FaultKind : std::uint8_t {
  kill,           // Kills a node with SIGKILL, and restarts it when the fault ends.
  kill_all,       // Kills all nodes with SIGKILL, and restarts them at once.
  freeze,         // Suspends a node with SIGSTOP until the fault ends.
  drain,          // Stops a node with SIGTERM, waits for its exit, and restarts it.
  rolling_drain,  // Drains every node in turn.
  partition,      // Cuts a node off from the other nodes. Clients can still reach it.
  isolate,        // Cuts a node off from the other nodes and from the clients.
  one_way,        // Drops either all packets from other nodes to a node, or all in reverse.
  flapping,       // Repeatedly partitions and reconnects a node.
  // Splits the cluster into two halves, except for one node that reaches both. Every node still
  // reaches a quorum.
  bridge,
  loss,          // Drops random packets between all nodes.
  delay,         // Delays and reorders packets.
  reset,         // Resets the connections between all nodes.
  sync_error,    // Makes one disk sync fail.
  sync_stall,    // Slows down every disk sync.
  disk_full,     // Fills a node's disk.
  clock_step,    // Shifts a node's wall clock.
  membership,    // Removes a follower from the cluster, and adds it again when the fault ends.
  crash_images,  // Records disk writes, and checks the disks that power failures would leave.
  // Only `mainstay upgrade exercise` uses the next three faults. It alternates between `finalize`
  // and `downgrade`.
  finalize,   // Moves all nodes to the later release, and raises the cluster version.
  downgrade,  // Lowers the cluster version, and moves nodes to the other release.
  // Drains a node and restarts it with the other release. It is never chosen at random.
  other_release,
  // `mainstay upgrade exercise` does not use the next five faults.
  clock_jump,  // Sets the clocks of a minority wrong by days or years.
  long_stop,   // Stops all nodes while days of simulated time pass.
  long_idle,   // Pauses all clients while days of simulated time pass.
  rollback,    // Restores an earlier image of a node's disk.
  overload,    // Sends more writes than the cluster can apply.
  // Deletes a follower's data. It is the last step of a run, and is never chosen at random.
  replace,
  // The following faults affect the zone of the fault's node.
  zone_kill,       // Kills all nodes of the zone.
  zone_partition,  // Cuts the zone off from the other zones.
  zone_one_way,    // Cuts the zone off in one direction only.
  zone_link,       // Cuts the link to one of the other two zones.
  // The following faults affect the region of the fault's node.
  region_kill,    // Kills all nodes of the region, and restarts them without a take-over.
  link_cut,       // Drops all packets between the regions.
  link_one_way,   // Drops the packets between the regions in one direction only.
  link_firewall,  // Blocks the region's connections to its peer, but not those from the peer.
  hand_over,      // Makes the primary hand its write rights (homes) over to its peer.
  take_over,      // Cuts off and kills the primary, which returns after its peer has taken over.
};
// The number of all kinds of fault, of the kinds that a single-site run chooses at random, and of
// the kinds that `mainstay upgrade exercise` chooses at random.
inline constexpr std::size_t fault_kinds = 38, drawn_kinds = 24, exercise_kinds = 21;
std::string_view to_string(FaultKind kind);
// Returns the kinds of fault that are chosen at random in a run, or in an exercise if `versions` is
// true.
std::vector<FaultKind> kinds_drawn(bool versions);
// Returns the kinds of fault that are chosen at random in a run with this layout.
std::vector<FaultKind> kinds_of(Layout layout);
// Returns true if the fault affects a zone, a region or the link between regions.
bool is_site_fault(FaultKind kind);
// Returns true if the fault is skipped when some nodes may run another release.
bool needs_one_release(FaultKind kind);
// Returns true if timestamps and retries are checked during the fault.
bool is_time_fault(FaultKind kind);

// The capability that a fault requires. `network` is a simulated network, `hook` is the preloaded
// library that injects disk and clock faults, and `mount` is a tmpfs. These three depend on the
// machine. `version` requires that one release supports a higher cluster version than the other.
enum class Need : std::uint8_t { nothing, network, hook, mount, version };
Need need_of(FaultKind kind);

// Returns true if a quorum keeps running during the fault, so that clients must still be served.
// This assumes that faults never overlap. A cluster of three nodes could not tolerate a second
// fault while one node is down or removed.
bool leaves_majority(FaultKind kind);

// Returns true for the kinds that change a node's release or the cluster version. These are steps
// of an upgrade, which no client may notice.
bool is_step(FaultKind kind);

// Which nodes' processes a fault ends. Only these nodes can restart with the other release.
enum class Ends : std::uint8_t { nobody, one, everybody };
Ends ends_of(FaultKind kind);

struct Fault {
  FaultKind kind = FaultKind::kill;
  // The target, from 1 to the number of nodes. The value 0 means the leader at that time, or a
  // follower for `membership`.
  std::uint32_t node = 0;
  Millis at{};  // The start time, measured from the start of the load.
  // The duration. The faults `drain`, `reset` and `sync_error` are momentary, so for them it only
  // reserves time for their effects.
  Millis lasts{};
  std::int64_t amount = 0;  // For `loss`, the loss rate per mille. For other faults, milliseconds.
  bool deaf = false;        // For `one_way`, true if the node's incoming packets are dropped.
  // A bit mask of the nodes that restart with the other release if the fault ends them. Node n is
  // bit n - 1.
  std::uint32_t others = 0;
};
// Describes a fault, as in "3.2 s: freeze node 2 for 1.5 s".
std::string to_string(const Fault& fault);

struct PlanOptions {
  std::uint64_t seed = 1;
  std::uint32_t nodes = 3;
  Millis length{600'000};  // The duration of the load.
  // Let nodes restart with the other release. This does not change which faults are chosen.
  bool two_programs = false;
  bool versions = false;             // Also raise and lower the cluster version.
  std::vector<FaultKind> only = {};  // The kinds of fault to choose from. If empty, all are used.
  Layout layout = Layout::one_site;
};

// Returns the faults in order of time. They never overlap, and the last one ends some seconds
// before the load does.
std::vector<Fault> make_plan(const PlanOptions& options);

}  // namespace mainstay::torture
