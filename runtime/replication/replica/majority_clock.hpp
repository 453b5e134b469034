// Computes the cluster time on one node, which is the time that a majority of the voters' clocks
// confirms. While no majority agrees, the last confirmed time advances with this node's monotonic
// clock. The class does no I/O and is not thread-safe. The design is in
// docs/design.md.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::replica {

// The state of the cluster time in this node's records. It may be up to a second old.
struct StoredTime {
  std::uint64_t millis = 0;  // The time of the last write, or 0 if there was none.
  // The longest span that the cluster time has skipped recently. If the clocks return into this
  // span, the skip was caused by wrong clocks.
  std::uint64_t gap_from = 0;
  std::uint64_t gap_until = 0;
  // The revision of the last `mainstay time reset`, which acknowledges earlier jumps.
  record::Revision reset = 0;
};

StoredTime stored_time_of(const record::StateReader& view);

// The time of a log entry.
struct EntryTime {
  std::uint64_t wall_millis = 0;
  record::TimeProof proof;
};

class MajorityClock {
 public:
  explicit MajorityClock(NodeId self) : self_{self} {}

  // Records a peer's report of its wall clock. Any value is safe to pass.
  void report(NodeId peer, std::uint64_t wall_millis, MonotonicTime now);
  void forget(NodeId peer) { peers_.erase(peer); }

  // Compares the clocks again. Call it at every tick, and before the functions below.
  void update(const std::vector<NodeId>& voters, const StoredTime& stored, WallTime own,
              MonotonicTime now);

  // Returns the time for an entry that this node proposes as the leader of `term`.
  EntryTime entry_time(std::uint64_t term, MonotonicTime now);

  // Returns the cluster time minus the monotonic time, or nullopt until a quorum of clocks is
  // known.
  std::optional<Micros> offset() const { return offset_; }
  ClockStatus status(MonotonicTime now) const;

 private:
  // Each clock is stored as its offset from this node's monotonic clock, which never jumps.
  struct Peer {
    Micros offset{};
    MonotonicTime heard{};
    // A report with an unexpectedly early time may mean that the peer's clock went back, or only
    // that the report was delayed. The peer's clock is ignored until a further report decides this.
    // These fields hold the offset and the arrival time of the first such report.
    std::optional<Micros> earlier;
    MonotonicTime earlier_since{};
  };

  // Finds the range of times that a quorum of the voters' clocks supports, and moves the cluster
  // time into that range.
  void follow_majority(const std::vector<NodeId>& voters, MonotonicTime now);
  std::vector<Micros> readings(const std::vector<NodeId>& voters, MonotonicTime now) const;
  // Returns `expected` clamped to the range from `low` to `high`, or a real clock near that value.
  Micros closest_to(Micros expected, Micros low, Micros high) const;
  // Picks a time while no majority of the clocks has agreed since this process started.
  Micros guess(const std::vector<Micros>& clocks, Micros low, Micros high, MonotonicTime now) const;
  // Sets the cluster time to `offset`, and records the change if it is a jump.
  void follow(Micros offset, MonotonicTime now);

  const NodeId self_;
  std::map<NodeId, Peer> peers_;
  StoredTime stored_;
  // This node's wall clock and the cluster time, each as an offset from the monotonic clock.
  Micros own_{};
  std::optional<Micros> offset_;
  // True if a majority has agreed at least once since the process started.
  bool confirmed_ = false;
  Micros jump_{};  // The size of the last jump of the clocks, or 0.
  MonotonicTime jumped_at_{};
  std::uint64_t term_ = 0;
  MonotonicTime steady_since_{};  // The last jump of the time, or the start of the term.
};

}  // namespace mainstay::replica
