// Which faults happen when, to whom and for how long: drawn from one seed before anything starts,
// so that the same seed gives the same plan on every machine. What a machine cannot do is left out
// when its moment comes, and the rest stays as it was. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/torture/sites.hpp"

namespace mainstay::torture {

enum class FaultKind : std::uint8_t {
  kill,           // SIGKILL, started again at the end
  kill_all,       // SIGKILL of every node, all started again at once
  freeze,         // SIGSTOP, SIGCONT at the end
  drain,          // SIGTERM, waits for the end, started again
  rolling_drain,  // the same of every node in turn
  partition,      // one node without the others; clients still reach it
  isolate,        // one node without the others and without clients
  one_way,        // others do not hear the node and it hears them, or the other way round
  flapping,       // a partition that comes and goes
  bridge,         // two halves that only one node sees both of: every node sees a majority
  loss,           // packets between all nodes are lost at random
  delay,          // packets come later, and in another order
  reset,          // connections between all nodes are reset
  sync_error,     // one sync fails
  sync_stall,     // each sync takes longer
  disk_full,      // no byte can be written
  clock_step,     // the wall clock is wrong
  membership,     // a follower is removed, and added at the end
  crash_images,   // writes are recorded, and disks built as power cuts would leave them
  // Drawn for an exercise alone, in turn:
  finalize,       // all nodes run the later release, and the cluster its newest version
  downgrade,      // the cluster goes down to version 1, then nodes to the other program
  other_release,  // drain, and started as the other program; never drawn
  // Not drawn for an exercise, because earlier releases do not survive them:
  clock_jump,  // the clocks of a minority are wrong by days or years
  long_stop,   // all nodes are down while days pass
  long_idle,   // no client sends a request while days pass
  rollback,    // a node gets back an earlier image of its disk
  overload,    // a bulk writer sends more than the cluster can apply
  replace,     // a follower loses its disk; never drawn, but the last step of a run
  // Of the zone that the fault's node is in:
  zone_kill,       // SIGKILL of all its nodes
  zone_partition,  // it reaches no other zone
  zone_one_way,    // the same in one direction
  zone_link,       // it reaches one of the other two zones
  // Of the region that the fault's node is in:
  region_kill,    // SIGKILL of all its nodes, which start again without a take-over
  link_cut,       // no packet passes between the regions
  link_one_way,   // the same in one direction
  link_firewall,  // it cannot connect to its peer, but the peer can connect to it
  hand_over,      // the primary gives its homes to its peer
  take_over,      // the primary is cut off and killed, and returns after its peer has taken over
};
inline constexpr std::size_t fault_kinds = 38, drawn_kinds = 24, exercise_kinds = 21;
std::string_view to_string(FaultKind kind);
// The kinds that a run draws, or an exercise if `versions` is set.
std::vector<FaultKind> kinds_drawn(bool versions);
// The kinds that a run with this layout draws.
std::vector<FaultKind> kinds_of(Layout layout);
// Whether it strikes a zone, a region or the link between regions.
bool is_site_fault(FaultKind kind);
// Whether the fault is left out when some nodes may run another release.
bool needs_one_release(FaultKind kind);
// Whether timestamps and retries are checked during the fault.
bool is_time_fault(FaultKind kind);

// What it needs of the machine; version: of the releases, one that knows more than another.
enum class Need : std::uint8_t { nothing, network, hook, mount, version };
Need need_of(FaultKind kind);

// Whether a majority of nodes goes on meanwhile, so that clients must be served. With three nodes a
// removed one leaves no fault to spare, which is why only one happens at a time.
bool leaves_majority(FaultKind kind);

// A step of an upgrade, which no client may notice.
bool is_step(FaultKind kind);

// Whose processes it ends: the one time at which a node may come back as the other program.
enum class Ends : std::uint8_t { nobody, one, everybody };
Ends ends_of(FaultKind kind);

struct Fault {
  FaultKind kind = FaultKind::kill;
  // 1 to `nodes`; 0: the node that leads when the moment comes (membership: one that does not).
  std::uint32_t node = 0;
  Millis at{};     // after the load began
  Millis lasts{};  // drain, reset, sync_error: a moment, then only the time for its effects
  std::int64_t amount = 0;  // loss: per mille; otherwise milliseconds
  bool deaf = false;        // one_way: it is the node that hears nothing
  // Of the nodes that it ends: who comes back as the other program. Node n: bit n - 1.
  std::uint32_t others = 0;
};
// "3.2 s: freeze node 2 for 1.5 s"
std::string to_string(const Fault& fault);

struct PlanOptions {
  std::uint64_t seed = 1;
  std::uint32_t nodes = 3;
  Millis length{600'000};            // of the load
  bool two_programs = false;         // the faults are the same with one
  bool versions = false;             // the cluster's version goes up and down, too
  std::vector<FaultKind> only = {};  // the kinds to draw; empty: all
  Layout layout = Layout::one_site;
};

// In the order of time; never two at once; the last ends some seconds before the load does.
std::vector<Fault> make_plan(const PlanOptions& options);

}  // namespace mainstay::torture
