// Checks Raft's safety invariants after every event of a simulation. The simulated nodes report
// each decision of their Raft core, each durable write and each outgoing message. From these
// reports, the checker maintains a shadow copy of every node's log. Each check costs about as much
// as the event that triggers it. A failed check throws Violation.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/record/types.hpp"
#include "runtime/replication/consensus/core.hpp"
#include "tests/harness/trace.hpp"
#include "tests/harness/violation.hpp"

namespace mainstay::harness {

// Identifies a member by its node ID and the incarnation of its disk.
using MemberKey = std::pair<NodeId, Incarnation>;

class Invariants {
 public:
  // Sets the cluster's initial membership. Call this before any other function.
  void set_initial(consensus::Membership initial) { initial_ = std::move(initial); }

  // Called when a process has opened its log. The log must contain everything that was reported as
  // durable.
  void opened(MemberKey who, const consensus::LogReader& log,
              const consensus::HardState& hard_state);
  // Called before and after a log write. A crash between the two calls may leave the state from
  // before or after the write, but no other state.
  void writing(MemberKey who, const std::vector<const consensus::Persist*>& persists);
  void written(MemberKey who);
  // Called when a process has ended. A write in progress may or may not have reached the disk.
  void crashed(MemberKey who);
  // Called when a disk is lost. The member's durability guarantees end with it.
  void disk_lost(MemberKey who);
  // Called when a disk has been replaced by an earlier image. Only the content of that image is
  // guaranteed from then on.
  void rolled_back(MemberKey who);
  // Returns whether the disk of `other` has the entire log and the term of the disk of `who`.
  bool holds_log_of(MemberKey other, MemberKey who) const;
  // Turns off all checks. This is used before a majority is rolled back, which voids Raft's
  // guarantees.
  void suspend() { suspended_ = true; }
  bool suspended() const { return suspended_; }

  // Called after a core has processed an input.
  void after_input(MemberKey who, const consensus::Core& core);
  // Called when a core requests a durable write, and when it releases committed entries to be
  // applied.
  void on_persist(MemberKey who, const consensus::Core& core, const consensus::Persist& persist);
  void on_committed(MemberKey who, const consensus::Core& core,
                    const std::vector<consensus::Entry>& entries);
  // Called for each message that a node sends.
  void on_send(MemberKey who, const consensus::Message& message);
  void on_applied(MemberKey who, const record::Counters& counters);
  // Called when a node whose scrub has found damage reports its state hash. That hash must differ
  // from the correct one.
  void on_damaged_report(MemberKey who, consensus::Index index, const Hash128& hash) const;
  // Returns whether another node has had the same state at the same log index.
  bool is_known_state(const record::Counters& counters) const;
  void on_compacted(MemberKey who, consensus::Index first, consensus::Index durable_applied);

  // Returns the highest index that any core has reported as committed. A linearizable read that
  // starts at this moment must include it.
  consensus::Index committed() const { return committed_.size(); }
  void on_read(consensus::Index committed_at_start, consensus::Index applied) const;

  std::uint64_t leaders_seen() const { return leaders_.size(); }
  NodeId last_leader() const {
    return leaders_.empty() ? NodeId{} : leaders_.rbegin()->second.first;
  }
  // Returns the last committed membership.
  const consensus::Membership& membership() const;

 private:
  // A summary of one log entry.
  struct EntryDigest {
    consensus::Term term = 0;
    Hash128 hash{};
    bool membership = false;
    bool operator==(const EntryDigest&) const = default;
  };
  // A shadow copy of a log. `digests[0]` is the entry with the index `base` + 1.
  struct Shadow {
    consensus::Index base = 0;
    consensus::Term base_term = 0;
    std::vector<EntryDigest> digests;
    consensus::HardState hard_state;

    consensus::Index last() const { return base + digests.size(); }
    std::optional<consensus::Term> term(consensus::Index index) const;
    void apply(const consensus::Persist& persist);
  };
  struct Node {
    Shadow believed;  // The log as the core has requested it to be written.
    Shadow durable;   // The log as the disk has confirmed it.
    std::optional<Shadow> in_flight;
    consensus::CoreRole role = consensus::CoreRole::follower;
    consensus::Term term = 0;
    consensus::Index commit_at_election = 0;
    bool rolled_back = false;  // The disk has been rolled back since the node last opened its log.
    // The last membership that this node has appended to its log as the leader.
    consensus::MembershipPtr appended;
  };
  struct Committed {
    EntryDigest digest;
    // An upper bound for the term in which the entry was committed.
    consensus::Term commit_term = 0;
  };

  static EntryDigest digest_of(const consensus::Entry& entry);
  static bool same(const Shadow& shadow, const Shadow& found);
  void check_appended(MemberKey who, const Node& node, const consensus::Persist& persist);
  void check_leader_appends(MemberKey who, const consensus::Core& core,
                            const consensus::Persist& persist);
  void check_counted_own_term(MemberKey who, const consensus::Core& core,
                              const std::vector<consensus::Entry>& entries) const;
  bool majority_holds(const consensus::Membership& members, const consensus::Entry& entry) const;
  bool leaders_majority_holds(consensus::Term term, const consensus::Entry& entry) const;
  void note_durable_commit(const Node& leader, const consensus::Core& core);
  void check_durable_on_majority(MemberKey who, const consensus::Core& core,
                                 const consensus::Entry& entry);
  void check_new_leader(MemberKey who, const Node& node);
  void check_vote(MemberKey who, consensus::Term term, NodeId candidate);
  void check_membership(const consensus::Entry& entry);
  void check_candidate(MemberKey who, const consensus::Message& message) const;
  void check_append_reply(MemberKey who, const consensus::Message& message);

  // Entries that a leader has committed on a majority, and that no node has applied yet.
  std::map<consensus::Index, consensus::Term> unapplied_commits_;
  bool suspended_ = false;
  consensus::Membership initial_;
  std::map<MemberKey, Node> nodes_;
  std::map<consensus::Term, MemberKey> leaders_;
  std::map<std::pair<MemberKey, consensus::Term>, NodeId> votes_;
  struct Made {
    Hash128 hash{};
    consensus::Term term_before = 0;
  };
  // Every entry that has ever been created, by index and term.
  std::map<std::pair<consensus::Index, consensus::Term>, Made> made_;
  std::vector<Committed> committed_;  // Element i is the entry with the index i + 1.
  std::vector<std::pair<consensus::Index, consensus::MembershipPtr>>
      memberships_;  // The committed memberships with their log indexes.
  // The state hash and the clock after applying each index.
  std::map<consensus::Index, std::pair<Hash128, HlcStamp>> states_;
};

}  // namespace mainstay::harness
