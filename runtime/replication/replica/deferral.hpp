// Decides which work of a replica can wait for the next tick because no client is waiting for it.
// That work is sending entries to a follower that the quorum does not need, and applying entries on
// a node without clients. Otherwise, each log entry would wake three threads on every node
// (docs/design.md). To the Raft core, a deferred message is the same as a
// slow network, so safety does not depend on this class. Does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>

#include "runtime/base/limits.hpp"
#include "runtime/replication/consensus/message.hpp"

namespace mainstay::replica {

struct DeferralOptions {
  // Work is deferred only after a tick that committed at least this many entries. With fewer,
  // deferring would save nothing.
  std::size_t entries_min = 2;
  // A node counts as having clients for this many ticks after a request.
  std::uint32_t client_ticks = 10;
};

class Deferral {
 public:
  // In one of this many ticks, all followers get each entry immediately, so that a faster follower
  // can be discovered.
  static constexpr std::uint32_t race_every_ticks = 32;
  // Messages for a follower are sent at once when their entries reach this size.
  static constexpr std::size_t deferred_bytes_max = 64 * limits::kib;

  explicit Deferral(const DeferralOptions& options) : options_{options} {}

  // Advances the time by `periods` ticks. The deferred work is then due, so nothing is deferred
  // until end_run(), which the Driver calls when it has processed the Raft core's output.
  void tick(std::uint32_t periods);
  void end_run() { is_due_ = false; }
  // Stops deferring until the next tick.
  void suspend() { is_active_ = false; }

  void count_committed(std::size_t entries) { committed_ += entries; }
  // Records that a client is waiting at `node`, which may be this node.
  void note_client(NodeId node) { nodes_[node].clients_until = now_ + options_.client_ticks; }
  // Must be called with each message that the Raft core receives or sends.
  void observe(const consensus::Message& message);

  // Returns whether all `messages` for this follower may be deferred.
  bool defers_sending(NodeId to, std::span<const consensus::Message> messages) const;
  bool defers_applying(NodeId self) const { return may_wait(self); }

 private:
  struct Node {
    std::uint64_t clients_until = 0;  // In ticks.
    consensus::Index acknowledged = 0;
    // True if the node acknowledged the last committed entry before it was committed.
    bool is_in_quorum = true;
  };

  bool may_wait(NodeId node) const;

  DeferralOptions options_;
  std::map<NodeId, Node> nodes_;
  std::uint64_t now_ = 0;      // In ticks.
  std::size_t committed_ = 0;  // The entries committed since the last tick.
  consensus::Index commit_ = 0;
  // True if the last tick committed enough entries to make deferring worthwhile.
  bool is_active_ = false;
  // True from a tick until end_run().
  bool is_due_ = false;
};

}  // namespace mainstay::replica
