// A leader's view of one member's log, and the flow control for sending to that member. It has the
// same three states as in etcd-io/raft:
//
//   probe      The point at which the logs match is unknown. The leader sends one append at a
//              time, and the next only after a reply to that append or to a heartbeat.
//   replicate  The matching point is known. The leader sends appends without waiting and
//              advances `next`, within a window of messages and bytes.
//   snapshot   The member needs compacted entries. The leader sends no appends until the
//              offered snapshot is installed or rejected.
//
// Invariants: match < next, and match never decreases within a leader's term.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "runtime/replication/consensus/core.hpp"

namespace mainstay::consensus {

class Progress {
 public:
  struct Window {
    std::size_t appends_max = 256;
    std::size_t bytes_max = 16 << 20;
  };

  Progress(Index next, const Window& window) : window_{window}, next_{next} {}

  Index match() const { return match_; }
  Index next() const { return next_; }
  ProgressState state() const { return state_; }
  const SnapshotMeta& offered() const { return offered_; }
  // Returns true if no append may be sent at the moment.
  bool paused() const;
  bool window_full() const;
  std::size_t in_flight() const { return in_flight_.size(); }

  // Records that an append with the entries up to `last` was sent. For an empty append, `last` is
  // next() - 1.
  void sent(Index last, std::size_t bytes);
  // Records that the member has durably stored the leader's entries up to `index`. Returns true if
  // match() advanced.
  bool acknowledge(Index index);
  // Records that the member rejected an append whose previous entry was `rejected`. `retry` is an
  // index at which the logs may match. A stale rejection changes nothing and returns false.
  bool reject(Index rejected, Index retry);
  // Allows the next probe, so that a lost message does not pause the member forever.
  void heartbeat_answered() { probe_sent_ = false; }
  // Records that the connection broke, so the appends in flight may be lost.
  void unreachable();
  void offer(const SnapshotMeta& snapshot);
  // Records that the member could not download the snapshot.
  void snapshot_failed();

  // The leader keeps the following fields for other purposes than flow control.
  Incarnation incarnation;
  bool recently_active = true;  // The member has replied since the last quorum check.
  // The number of consecutive quorum checks before which the member did not reply.
  std::uint32_t silent_checks = 0;
  // Returns true if the member has replied in the current or the previous period between quorum
  // checks.
  bool active() const { return recently_active || silent_checks == 0; }
  Index applied = 0;      // The member's last reported applied index.
  bool disk_low = false;  // As last reported by the member.
  bool draining = false;  // As last reported by the member.
  Index commit_sent = 0;  // The newest commit index that was sent to the member.
  // For a learner, how many ticks it has stayed close enough to the end of the log to be promoted.
  std::uint32_t close_ticks = 0;
  std::uint32_t offer_ticks = 0;  // Ticks since the snapshot was last offered.
  // The bytes of committed entries that were sent to this lagging member in the current tick, minus
  // the bytes that were newly proposed. At a limit, the leader stops sending until the next tick.
  // This limits the rate at which the member catches up.
  std::int64_t catch_up_bytes = 0;
  // Check for lost appends when the member next replies to a heartbeat.
  bool check_for_loss = false;
  bool snapshot_wanted = false;  // The member needs a snapshot that does not exist yet.
  // Whether the member can send and receive a snapshot as a stream of database rows instead of a
  // file. Unknown until it replies to a heartbeat.
  std::optional<bool> streams_rows;
  // The member's failed snapshot downloads. After each failure, the leader names another node as
  // the source from which the member streams the database rows.
  std::uint32_t failed_pulls = 0;
  Merit merit;  // The member's suitability as a leader, as it last reported it.
  // For how many ticks the member has been able to reach more voters than the leader can.
  std::uint32_t reaches_more_ticks = 0;
  std::uint32_t preferred_ticks = 0;  // How long the member's merit has exceeded the leader's.

 private:
  struct Flight {
    Index last = 0;
    std::size_t bytes = 0;
  };

  void become_probe(Index next);
  void become_replicate();

  Window window_;
  ProgressState state_ = ProgressState::probe;
  Index match_ = 0;
  Index next_ = 1;
  bool probe_sent_ = false;
  std::deque<Flight> in_flight_;
  std::size_t in_flight_bytes_ = 0;
  SnapshotMeta offered_;
};

}  // namespace mainstay::consensus
