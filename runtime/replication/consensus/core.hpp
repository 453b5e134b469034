// The Raft core of one group on one node. It is a pure state machine. Its inputs are method calls,
// and its outputs are collected in a Ready.
//
//   loop:  core.tick() | core.step(message) | core.propose(…) | core.stored(…) | …
//          while (core.has_ready()) { Ready ready = core.take_ready(); … }
//
// The caller must process each Ready as follows. The steps may run concurrently on different
// threads, except where a dependency is stated.
//   1. persist: Pass it (hard state, truncation, entries, snapshot switch) to the log writer as
//      ONE durable commit. When that commit has returned, call stored(persist.mark). The
//      commits must happen in the order of the Readies.
//   2. send_now: Send these messages at once.
//   3. send_after_stored: Send these messages (granted votes, acknowledged appends) only after
//      the persist of the same Ready is durable.
//   4. committed: Apply the entries in order, and then call applied(index).
//   5. reads: Serve each read when the applied index has reached its index.
// If persisting fails, the process must stop. The core has no input for that failure.
//
// The replica actor or the simulator owns the core. It is not thread-safe, so one thread must make
// all calls. It does no I/O and reads no clock. The same inputs give the same outputs.
//
// The algorithm follows Ongaro, "Consensus: Bridging Theory and Practice" (2014), and the interface
// follows etcd-io/raft. Deviations are commented where they occur.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/base/result.hpp"
#include "runtime/replication/consensus/log_reader.hpp"
#include "runtime/replication/consensus/message.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::consensus {

struct CoreOptions {
  NodeId id;
  Incarnation incarnation;
  GroupId group = first_group;
  // Timeouts in ticks. The defaults are the times in limits.hpp divided by limits::tick_ms.
  std::uint32_t heartbeat_ticks = 5;
  std::uint32_t election_ticks_min = 20;
  std::uint32_t election_ticks_max = 30;
  // A leader transfers the leadership if its own write to disk has been pending for this long.
  std::uint32_t disk_stall_ticks = 40;
  // A member counts as close to the end of the leader's log if it lacks at most this many entries.
  std::uint32_t promote_lag_entries = 1000;
  // A learner is promoted to a voter once it has stayed within `promote_lag_entries` of the end of
  // the leader's log for this many ticks.
  std::uint32_t promote_stable_ticks = 100;
  std::size_t append_bytes_max = 1 << 20;
  std::size_t inflight_appends_max = 256;
  std::size_t inflight_bytes_max = 16 << 20;
  std::size_t uncommitted_bytes_max = 64 << 20;
  std::size_t apply_bytes_max = 4 << 20;  // The size limit for the entries in one Ready::committed.
  // The size limit for durable entries that are cached in memory. With 0, they are always read
  // through LogReader.
  std::size_t recent_bytes_max = 4 << 20;
  // The limit on waiting reads. Further reads are rejected with a ReadState whose index is 0.
  std::size_t pending_reads_max = 65536;
  // Whether to compare payloads with the leader's, to detect a disk that was rolled back. It is
  // false when a recorded run is replayed, because the recording has only the sizes of the
  // payloads.
  bool compare_payloads = true;
  // Whether this node can send and receive a snapshot as a stream of database rows instead of a
  // file. Release 0.5 cannot.
  bool streams_rows = false;
  // Settings for choosing a preferred leader (preference.cpp). A leader hands over to a preferred
  // voter only if at least one of the two has a zone or a non-default priority.
  bool has_zone = false;
  std::uint8_t priority = limits::node_priority_default;
  // The leader transfers the leadership to a voter once that voter has been connected to more
  // voters than the leader for this many ticks.
  std::uint32_t reach_delay_ticks = 250;
  // The leader transfers the leadership to a voter once that voter has outranked it by priority for
  // this many ticks.
  std::uint32_t failback_ticks = 3000;
};

// The state that was on disk when the process started.
struct InitialState {
  HardState hard_state;
  // The membership at the snapshot, or the initial membership if there is no snapshot.
  Membership membership;
  // The state machine's durable applied index. All entries up to it are committed.
  Index applied = 0;
};

enum class CoreRole : std::uint8_t { follower, pre_candidate, candidate, leader };
std::string_view to_string(CoreRole role);

// Identifies one Persist (a write to the log store). `term` and `last_index` name its last entry.
// If entries are overwritten while their write is in progress, the completion of that write must
// not count for the entries that replaced them. The mark lets the core tell the writes apart.
struct PersistMark {
  // Counts from 1 in the order of the Readies. It is 0 for an empty Persist, which needs neither a
  // write nor a call to stored().
  std::uint64_t sequence = 0;
  Term term = 0;  // The term of the last appended entry, or 0 if none was appended.
  Index last_index = 0;
};

// One durable commit of the log store. Its parts are applied in this order: snapshot switch,
// truncation, appends, hard state.
struct Persist {
  PersistMark mark;
  std::optional<HardState> hard_state;
  std::optional<Index> truncate_from;  // Remove this entry and all later entries.
  std::vector<Entry> entries;          // Contiguous entries that directly follow the remaining log.
  // If set, the staged snapshot becomes the state of this node, and the log restarts after it. It
  // is set only after the caller has called snapshot_received().
  std::optional<SnapshotMeta> snapshot;

  bool empty() const { return !hard_state && !truncate_from && entries.empty() && !snapshot; }
};

struct ReadState {
  std::uint64_t context = 0;  // The value that was passed to read_index().
  // The read may be served when the applied index has reached this index. 0 means that the read was
  // rejected, for example without a leader or a quorum, and the caller should retry.
  Index index = 0;
};

struct Ready {
  Persist persist;
  std::vector<Message> send_now;
  std::vector<Message> send_after_stored;
  // The next entries to apply. They are contiguous, and limited to limits::apply_bytes_max.
  std::vector<Entry> committed;
  std::vector<ReadState> reads;
  // Set if a leader offered a snapshot. The caller must download it from `snapshot_source`, verify
  // and stage it, and then call snapshot_received().
  std::optional<SnapshotMeta> pull_snapshot;
  NodeId snapshot_source;
};

enum class ProgressState : std::uint8_t { probe, replicate, snapshot };

// A leader's view of one member.
struct MemberStatus {
  NodeId id;
  Index match = 0;
  Index next = 0;
  Index applied = 0;
  ProgressState state = ProgressState::probe;
  bool recently_active = false;
  // This field and the next two hold the values that the member last reported.
  bool disk_low = false;
  bool draining = false;
  // How well the member is suited to lead: the voters that it reaches, and its priority.
  Merit merit = {};
};

// A contradiction between this node's log and a leader's log, which proves that a disk was rolled
// back to an older copy. The node ignores that leader. If the leader nevertheless stays the leader,
// it has a quorum without this node, and the conflict is confirmed. The core then accepts no
// further messages, and its owner decides what happens to the data.
struct Conflict {
  enum class Kind : std::uint8_t {
    rolled_back,     // This node no longer has entries that it acknowledged.
    other_entries,   // The leader lacks entries that this node committed, but none holds a write.
    missing_writes,  // The leader lacks committed entries that hold writes, or may hold some.
  };

  Kind kind = Kind::rolled_back;
  NodeId leader;
  Term term = 0;    // The leader's term.
  Index index = 0;  // An entry at which the logs differ.
  bool confirmed = false;
};

struct Status {
  NodeId id;
  CoreRole role = CoreRole::follower;
  Term term = 0;
  NodeId vote;
  NodeId leader;  // Unset if the leader is unknown.
  // The first and the last index of the log, and the index up to which the log is durable.
  Index first = 0;
  Index last = 0;
  Index stored = 0;
  Index commit = 0;
  Index applied = 0;
  bool transferring = false;
  NodeId transfer_target;
  bool disk_low = false;
  bool draining = false;
  Membership membership;
  bool membership_committed = true;
  // Set on a leader if a member needs entries that were compacted, and LogReader::snapshot() is not
  // recent enough. The caller should then create a snapshot.
  bool snapshot_wanted = false;
  bool installing_snapshot = false;   // A Persist with a snapshot is in progress.
  std::vector<MemberStatus> members;  // Filled only on a leader.
  std::optional<Conflict> conflict;
  std::uint8_t reach = 0;  // The number of voters that this node can reach (set_reach()).
};

// The election timer of a node that is not the leader, in ticks. `elapsed` counts from the last
// contact with a leader or the last vote. At `timeout`, the node starts an election.
struct ElectionTimer {
  std::uint32_t elapsed = 0;
  std::uint32_t timeout = 0;
};

class Core {
 public:
  // `log` and `random` must outlive the core.
  Core(const CoreOptions& options, const InitialState& initial, const LogReader& log,
       Random& random);
  ~Core();
  Core(Core&&) noexcept;

  // --- Inputs ---

  // Advances the time by one tick (limits::tick_ms). Call it at a steady rate. The caller may make
  // up for missed ticks with several calls.
  void tick();

  // Processes a message from another core. Messages from unknown nodes or other incarnations, and
  // invalid messages, are dropped and counted.
  void step(Message message);

  // Appends an entry with this payload, and returns its index. Fails with `not_leader`, or with
  // `busy` if the uncommitted bytes are at their limit or a leadership transfer is in progress.
  Result<Index> propose(Bytes payload, EntryKind kind = EntryKind::batch);

  // Appends one entry for each payload within one Ready, and returns the index of the first. Either
  // all entries are appended or none. The errors are the same as above.
  Result<Index> propose(std::vector<Bytes> payloads);

  // Appends an entry without payload, at which all replicas compute their state hash. The errors
  // are those of propose().
  Result<Index> propose_check();

  // Proposes a membership change. `next` must differ from the current membership in exactly one
  // member. That member may be added, removed or given another role. Its incarnation may be
  // replaced if it is a learner afterwards.
  // Errors: not_leader, invalid_argument, and conflict if another change is in progress or no entry
  // of this term is committed yet.
  Result<Index> propose_membership(Membership next);

  // Requests the index for a linearizable read. The result is a ReadState with this context. A
  // follower forwards the request to the leader. The core does not resend lost messages, so the
  // caller must retry with a new context after its own timeout.
  void read_index(std::uint64_t context);

  // Transfers the leadership to `to`, or to the best successor if `to` is unset. Errors:
  // not_leader, invalid_argument (the target is not a voter), conflict (a transfer is in progress).
  Result<void> transfer(NodeId to);

  // A draining node gives up the leadership and does not campaign, unless no other node can lead.
  void set_draining(bool draining);

  // Sets whether this node is low on disk space. A leader that is low on space transfers the
  // leadership to a voter that is not, if there is one.
  void set_disk_low(bool low);

  // Sets the number of voters that this node can currently reach, including itself.
  void set_reach(std::uint8_t voters);

  // A quarantined node neither campaigns nor votes. A node is quarantined if its state hash differs
  // from the majority's, or if it is not trusted yet.
  void set_quarantined(bool quarantined);

  // Reports that the connection to a peer has closed. A follower that loses the connection to its
  // leader starts a pre-vote within a few ticks.
  void report_unreachable(NodeId peer);

  // Reports that the Persist with this mark is durable.
  void stored(const PersistMark& mark);

  // Reports that the state machine has applied all entries up to `index`. The result need not be
  // durable.
  void applied(Index index);

  // Reports the result of Ready::pull_snapshot. `ok` is true if the snapshot is staged and
  // verified, and false if it could not be fetched.
  void snapshot_received(const SnapshotMeta& snapshot, bool ok);

  // Call this instead of snapshot_received() if the staged snapshot lacks a write that this node
  // has applied.
  void snapshot_lacks_writes(const SnapshotMeta& snapshot);

  // There is no input that tells a leader about the end of a member's snapshot download. The member
  // reports it in a snapshot_reply message, which resumes the replication.

  // --- Outputs ---

  bool has_ready() const;
  Ready take_ready();
  Status status() const;
  ElectionTimer election_timer() const;
  // Returns the number of ticks, at least 1, until the next heartbeat, election or retry. If no
  // other input arrives, the caller may deliver these ticks together.
  std::uint32_t ticks_until_due() const;
  NodeId leader() const;
  CoreRole role() const;
  Term term() const;
  const Membership& membership() const;
  const std::optional<Conflict>& conflict() const;

  // Returns true on a leader if the voters with enough disk space do not form a quorum. The caller
  // should then reject writes that need space, because they would fill the disks of nodes that the
  // quorum needs.
  bool majority_disk_low() const;

  // Returns the number of messages that were dropped because the identity of the sender or the
  // receiver did not match.
  std::uint64_t strangers_dropped() const;

  // Returns the lowest index that log compaction must keep, because a member is being replicated
  // from there. The caller limits how much of the log is kept for this reason.
  Index needed_from() const;

 private:
  // Defined in core_impl.hpp, and shared by the source files for election, replication, reads,
  // membership, transfer and snapshots.
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::consensus
