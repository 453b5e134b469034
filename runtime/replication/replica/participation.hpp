// Tracks whether this node has caught up with the leader, and which voters take part in the quorum.
// A voter takes part if it is connected, has caught up, and is not draining. Readiness, change
// feeds and the check whether a node is safe to stop all depend on this.
//
// Only the leader has its commit index and the progress of each voter. It reports both in heartbeat
// fields that Raft does not use, and that releases before 0.6.0 ignore:
//
//   applied      the leader's commit index (`commit` is capped at the receiver's last entry)
//   hint_term    the number of voters, or 0 if the heartbeat carries no report
//   hint_index   the number of voters that take part
//   forced       whether the receiver takes part
//   disk_low     whether writes depend on the receiver, because other voters lack disk space
//
// The replica actor owns the tracker. It is not thread-safe, does no I/O and reads no clock.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "runtime/replication/replica/view.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::replica {

// Decides whether one node keeps up with the commit index. It measures the lag in time, not in
// entries, because even a healthy node always lags by some entries under load.
class CatchUp {
 public:
  // A node becomes caught up when its lag is at most `lag_to_enter`, and stays so until the lag
  // exceeds `lag_to_leave`. The gap prevents the result from flapping.
  static constexpr Millis lag_to_enter{2'000};
  static constexpr Millis lag_to_leave{5'000};

  // Records that the leader's commit index was `commit` at the time `at`.
  void committed(consensus::Index commit, MonotonicTime at);
  // Records that the node has applied the log up to `index`.
  void applied(consensus::Index index, MonotonicTime now);
  // Discards all progress, so that the node must catch up again.
  void reset();

  bool caught_up() const { return caught_up_; }
  // The node has applied all entries that were committed at the returned time.
  std::optional<MonotonicTime> current_as_of() const { return current_as_of_; }

 private:
  // The commit indexes that the node has not applied yet, each with its time, oldest first.
  std::deque<std::pair<consensus::Index, MonotonicTime>> pending_;
  std::optional<MonotonicTime> current_as_of_;
  bool caught_up_ = false;
};

class ParticipationTracker {
 public:
  explicit ParticipationTracker(Incarnation own) : own_{own} {}

  // Call this with every frame that arrives for the replica.
  void observe(const wire::Body& body, MonotonicTime now);
  // Call this with every frame that the replica sends. It adds the leader's report to heartbeats.
  void add_report(wire::Body& body) const;
  // Call this several times a second. `applied` is the record store's applied index, which is lower
  // than the core's while a snapshot is being installed.
  const Participation& update(const View& view, consensus::Index applied, MonotonicTime now);

 private:
  // The latest information from one node as the leader of `term`.
  struct LeaderReport {
    consensus::Term term = 0;
    MonotonicTime at{};
    std::optional<consensus::Index> commit = {};
    consensus::Index snapshot = 0;
    std::uint64_t voters = 0;
    std::uint64_t voters_taking_part = 0;
    bool takes_part = false;
    bool space_needed = false;
  };

  void observe(const consensus::Message& message, MonotonicTime now);
  // These two functions fill in `state_`. A follower copies the leader's report, and the leader
  // computes it.
  void follow(const consensus::Status& status, consensus::Index applied);
  void lead(const View& view, consensus::Index applied, MonotonicTime now);
  // Finds the voters without which no quorum would have free disk space.
  void find_needed_space(const consensus::Status& status);
  bool member_takes_part(const View& view, const consensus::MemberStatus& member,
                         MonotonicTime now);

  const Incarnation own_;
  std::optional<MonotonicTime> started_;
  CatchUp self_;
  std::map<NodeId, LeaderReport> heard_;
  consensus::Term leading_term_ = 0;  // 0 while this node is not the leader.
  consensus::Index term_start_ = 0;   // The last log index when this node became the leader.
  std::map<NodeId, CatchUp> members_;
  Participation state_;
};

}  // namespace mainstay::replica
