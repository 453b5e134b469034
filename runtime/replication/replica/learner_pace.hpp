// Throttles the entries that a leader sends to a learner while clients write heavily and the leader
// is short of CPU time. At full speed, a learner that is catching up would occupy the thread that
// also serves the voters and the clients. No commit depends on a learner, and to the Raft core a
// held message is the same as a slow network. Does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/replication/consensus/message.hpp"
#include "runtime/replication/replica/processor_shortage.hpp"

namespace mainstay::replica {

class LearnerPace {
 public:
  // A learner may receive `write_factor` times the clients' write rate, plus the base rate. It
  // therefore always catches up.
  static constexpr std::size_t write_factor = 2;
  static constexpr std::size_t base_bytes_per_second = 2 * limits::mib;
  // From this write rate on, the clients count as writing heavily.
  static constexpr std::size_t heavy_bytes_per_second = limits::mib / 2;

  // Records that the leader has proposed this many bytes of writes.
  void count_written(std::size_t bytes);
  // `lateness` is how long this tick waited before it was handled.
  void tick(std::uint32_t periods, Micros lateness);

  // Returns whether the message must go through hold(). This is never the case for heartbeats.
  bool applies_to(const consensus::Message& message, const consensus::Membership& members) const;
  void hold(consensus::Message message);
  // Returns the held messages that may be sent, in order.
  std::vector<consensus::Message> release(const consensus::Membership& members);
  void drop(NodeId learner) { learners_.erase(learner); }

 private:
  static constexpr int ticks_averaged = 64;

  struct Learner {
    std::deque<consensus::Message> held;  // The Raft core's in-flight window limits its size.
    std::int64_t credit = 0;              // In bytes. It is negative after a large message.
  };

  // Returns whether `node` is a learner that must currently be throttled.
  bool paces(NodeId node, const consensus::Membership& members) const;
  void grant(std::size_t bytes);

  ProcessorShortage shortage_{ticks_averaged};
  // The moving average of the bytes written per tick, times `ticks_averaged`.
  std::size_t written_ = 0;
  std::map<NodeId, Learner> learners_;
};

}  // namespace mainstay::replica
