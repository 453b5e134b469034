// A fixture for unit tests of the Raft core. It runs several cores in one process, with in-memory
// disks and a single message queue as the network. The test drives every step, and the same seed
// gives the same run. Unlike the simulator (tests/sim), it has no scheduler and injects no faults.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "runtime/replication/consensus/core.hpp"

namespace mainstay::consensus::testing {

constexpr NodeId node(std::uint64_t id) {
  return NodeId{id};
}

// Returns member `id`, with the incarnation 100 + id.
Member member(std::uint64_t id, MemberRole role = MemberRole::voter);
Membership voters(std::uint64_t count);

// Returns a payload to propose.
inline Bytes value(const std::string& text = "x") {
  return Bytes{text};
}

// Returns the messages of the given type, in their original order.
std::vector<Message> of(const std::vector<Message>& messages, MessageType type);

// An in-memory log that stands in for a node's disk.
class MemoryLog final : public LogReader {
 public:
  void write(const Persist& persist);
  void compact(Index to);
  void publish_snapshot(const SnapshotMeta& snapshot) { snapshot_ = snapshot; }

  // Appends an entry directly. Use it to prepare the log before a core starts.
  void append(Term term, EntryKind kind = EntryKind::batch, MembershipPtr membership = nullptr);

  Index first_index() const override { return start_ + 1; }
  Index last_index() const override { return start_ + entries_.size(); }
  std::optional<Term> term(Index index) const override;
  std::vector<Entry> entries(Index low, Index high, std::size_t bytes_max) const override;
  SnapshotMeta snapshot() const override { return snapshot_; }
  std::vector<Entry> membership_entries() const override;

  HardState hard_state;
  Membership start_membership;  // The membership at the start of the log.

 private:
  Index start_ = 0;
  Term start_term_ = 0;
  std::deque<Entry> entries_;
  SnapshotMeta snapshot_;
};

// One node of the test cluster. Its disk survives restarts of its core.
struct TestNode {
  CoreOptions options;
  MemoryLog disk;
  Index durably_applied = 0;
  std::unique_ptr<SeededRandom> random;
  std::unique_ptr<Core> core;  // Null while the node is down.

  struct Unstored {
    Persist persist;
    std::vector<Message> after;
  };
  std::deque<Unstored> unstored;  // The writes that are pending while `disk_waits` is true.
  bool disk_waits = false;        // If true, writes stay pending until store_next() is called.
  bool applies = true;
  bool pulls = true;  // If true, an offered snapshot is received at once.

  std::vector<Entry> applied;  // The entries that were applied, in order.
  std::vector<ReadState> reads;
  std::vector<SnapshotMeta> offers;

  Status status() const { return core->status(); }
  // Returns the payloads of the applied entries.
  std::vector<std::string> values() const;
};

class Cluster {
 public:
  explicit Cluster(std::uint64_t count, std::uint64_t seed = 1);
  explicit Cluster(const Membership& membership, std::uint64_t seed = 1);
  ~Cluster();  // Asserts the invariants of every core.

  TestNode& operator[](std::uint64_t id) { return nodes_.at(node(id)); }
  // Adds a node that has an empty log and is not a member yet.
  TestNode& add(std::uint64_t id, std::uint64_t incarnation);
  void start(std::uint64_t id);
  void stop(std::uint64_t id);  // Stops the node. Its pending writes are lost.
  void restart(std::uint64_t id);

  // Processes the pending output (Ready) of one node or of all nodes, without delivering messages.
  void pump(std::uint64_t id);
  void pump();
  // Completes the node's oldest pending write, and sends the messages that were waiting for it.
  // Returns false if no write is pending.
  bool store_next(std::uint64_t id);
  // Runs the cores and delivers messages until nothing is left to do.
  void settle();
  // Delivers one message from the queue. Returns false if the queue is empty.
  bool deliver_one();
  void tick(std::uint64_t id, std::uint32_t count = 1);
  // Ticks all nodes together, and calls settle() after each tick.
  void run(std::uint32_t ticks);

  // Makes node `id` time out and win the election, and delivers all messages.
  void elect(std::uint64_t id);
  // Runs until there is a leader and returns its ID. Returns 0 if there is none within `ticks`.
  std::uint64_t await_leader(std::uint32_t ticks = 400);
  // Proposes `value` on node `id`, calls settle(), and returns the entry's index.
  Index put(std::uint64_t id, const std::string& value);

  // Drops the messages from `from` to `to`. isolate() cuts all links of a node in both directions.
  void cut(std::uint64_t from, std::uint64_t to) { cuts_[{from, to}] = true; }
  void isolate(std::uint64_t id);
  void heal() { cuts_.clear(); }
  // Called for every message. If it returns true, the message is dropped.
  std::function<bool(const Message&)> lose;

  std::deque<Message> network;
  std::vector<Message> seen;  // Every message that was sent, including dropped ones.

  // Returns the number of messages of this type that were sent since the last forget().
  std::size_t count(MessageType type) const;
  void forget() { seen.clear(); }
  std::vector<Message> messages(MessageType type) const;
  std::vector<Message> messages(MessageType type, std::uint64_t from, std::uint64_t to) const;

  void check() const;

 private:
  void run_ready(TestNode& one, Ready ready);
  void post(const std::vector<Message>& messages);

  std::map<NodeId, TestNode> nodes_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, bool> cuts_;
  std::uint64_t seed_;
};

// A single core. The test acts as its peers by passing it messages.
class Solo {
 public:
  // Starts node 1 of `count` voters. `prepare` can set up the disk before the core starts.
  explicit Solo(std::uint64_t count = 3, const std::function<void(MemoryLog&)>& prepare = nullptr);
  explicit Solo(const Membership& membership,
                const std::function<void(MemoryLog&)>& prepare = nullptr);

  Core& core() { return *cluster[1].core; }
  Status status() { return cluster[1].status(); }
  // Passes a peer's message to the core, processes the core's output, and returns the messages that
  // the core sent.
  std::vector<Message> step(Message message);
  // Passes a message to the core without processing its output.
  void step_only(Message message);
  std::vector<Message> tick(std::uint32_t count = 1);
  // Processes the core's output, and returns the messages sent since the last call.
  std::vector<Message> take();
  // These functions take node 1 through an election, until it requests votes or until it leads.
  void become_candidate();
  void become_leader();

  Message from(std::uint64_t peer, MessageType type, Term term) const;
  Message append(std::uint64_t peer, Term term, Index prev, Term prev_term,
                 const std::vector<Term>& terms, Index commit = 0) const;
  Message ack(std::uint64_t peer, Index match) const;

  Cluster cluster;
};

}  // namespace mainstay::consensus::testing
