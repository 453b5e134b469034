// Test fixtures that run replica drivers without actors. The fixtures record each driver's calls to
// its Effects interface, and deliver its messages in memory.
#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "runtime/replication/replica/driver.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/harness/memory_log.hpp"

namespace mainstay::replica {

using consensus::CoreRole;

inline consensus::Membership members_of(std::uint64_t count) {
  consensus::Membership membership;
  for (std::uint64_t id = 1; id <= count; ++id) {
    consensus::Member member;
    member.id = NodeId{id};
    member.incarnation = Incarnation{id * 11};
    member.peer_address = "node" + std::to_string(id);
    membership.members.push_back(member);
  }
  return membership;
}

// One node, which records its driver's calls. Writes and applied entries stay pending until
// catch_up() completes them.
class TestNode final : public Effects {
 public:
  TestNode(std::uint64_t id, const consensus::Membership& membership, DriverOptions options = {})
      : random{id} {
    options.core.id = NodeId{id};
    options.core.incarnation = Incarnation{id * 11};
    consensus::InitialState initial;
    initial.membership = membership;
    driver = std::make_unique<Driver>(options, initial, log, random, *this);
  }

  void persist(consensus::Persist persist) override {
    trace.push_back("persist");
    persists.push_back(std::move(persist));
  }
  void apply(std::vector<consensus::Entry> entries) override {
    trace.push_back("apply");
    for (consensus::Entry& entry : entries) applied.push_back(std::move(entry));
  }
  void install(const consensus::SnapshotMeta&) override { trace.push_back("install"); }
  void pull(const consensus::SnapshotMeta&, NodeId) override { trace.push_back("pull"); }
  void send(NodeId to, Incarnation, wire::Body body) override {
    trace.push_back("send");
    sent.emplace_back(to, std::move(body));
  }
  void batch_answered(const wire::ProposeReply& reply) override { answers.push_back(reply); }
  void read_points(std::vector<consensus::ReadState> points) override {
    reads.insert(reads.end(), points.begin(), points.end());
  }
  void administered(const wire::AdminReply& reply) override { admin.push_back(reply); }
  void leader_changed(const LeaderChanged& change) override { leaders.push_back(change.leader); }
  void quarantined(const std::string& why) override { evidence.push_back(why); }
  void drain() override {}

  // Completes all pending log writes, and reports all pending entries as applied.
  void catch_up() {
    while (!persists.empty() || (applies && reported_applied < applied.size())) {
      for (; !persists.empty(); persists.pop_front()) {
        log.write(persists.front());
        driver->stored(persists.front().mark.sequence);
      }
      if (applies && reported_applied < applied.size()) {
        for (; reported_applied < applied.size(); ++reported_applied)
          if (const auto& entry = applied[reported_applied];
              entry.kind == consensus::EntryKind::version && follows_versions)
            if (const auto change = wire::decode_version_change(entry.payload.view()))
              driver->set_version(change->to);
        driver->applied(applied.back().index, {}, work_left);
      }
      driver->run(1000);
    }
  }

  void run_ticks(int count) {
    for (int i = 0; i < count; ++i) {
      driver->tick(1);
      driver->run(1000);
      catch_up();
    }
  }

  void elect() {
    for (int i = 0; i < 100 && driver->core().role() != CoreRole::leader; ++i) run_ticks(1);
  }

  // Counts the applied check entries, whose only purpose is to compare the replicas' state hashes.
  std::ptrdiff_t checks() const {
    return std::count_if(applied.begin(), applied.end(), [](const consensus::Entry& entry) {
      return entry.kind == consensus::EntryKind::check;
    });
  }

  void propose(std::uint64_t id, NodeId from = NodeId{}) {
    record::Batch batch;
    batch.origin = from ? from : NodeId{1};
    batch.sequence = id;
    batch.commands.emplace_back();
    driver->propose(from, id, Bytes{wire::encode(batch)});
  }

  // Returns the sequence numbers of the batches in a log entry.
  std::vector<std::uint64_t> batches_in(const consensus::Entry& entry) {
    std::vector<std::uint64_t> sequences;
    const auto decoded = wire::decode_log_batch(entry.payload);
    for (const record::Batch& batch : decoded->batches) sequences.push_back(batch.sequence);
    return sequences;
  }

  harness::MemoryLog log;
  SeededRandom random;
  std::deque<consensus::Persist> persists;
  std::vector<consensus::Entry> applied;
  std::size_t reported_applied = 0;
  bool work_left = false;
  bool follows_versions = true;
  bool applies = true;  // Set this to false to simulate an applier that hangs.
  std::vector<std::pair<NodeId, wire::Body>> sent;
  std::vector<wire::ProposeReply> answers;
  std::vector<consensus::ReadState> reads;
  std::vector<wire::AdminReply> admin;
  std::vector<NodeId> leaders;
  std::vector<std::string> evidence;
  std::vector<std::string> trace;
  std::unique_ptr<Driver> driver;
};

// A cluster of TestNodes. run() delivers their messages until no node has anything left to send.
class Room {
 public:
  explicit Room(std::uint64_t count, const DriverOptions& options = {}) {
    for (std::uint64_t id = 1; id <= count; ++id)
      nodes.push_back(std::make_unique<TestNode>(id, members_of(count), options));
  }

  TestNode& at(NodeId id) { return *nodes[id.value - 1]; }

  void run() {
    for (bool moved = true; moved;) {
      moved = false;
      for (auto& node : nodes) {
        node->driver->run(1000);
        node->catch_up();
        auto sent = std::exchange(node->sent, {});
        for (auto& [to, body] : sent) {
          const NodeId from = node->driver->core().status().id;
          if (from == gone || to == gone) continue;
          moved = true;
          at(to).driver->receive(from, std::move(body));
        }
      }
    }
  }

  void tick() {
    for (auto& node : nodes) node->driver->tick(1);
    run();
  }

  // Returns the leader, or null. It skips the `gone` node, which may still consider itself the
  // leader.
  TestNode* leader() {
    for (auto& node : nodes)
      if (node->driver->core().role() == CoreRole::leader &&
          node->driver->core().status().id != gone)
        return node.get();
    return nullptr;
  }

  TestNode& elect() {
    for (int i = 0; i < 200 && leader() == nullptr; ++i) tick();
    return *leader();
  }

  std::vector<std::unique_ptr<TestNode>> nodes;
  NodeId gone;  // A node that is cut off. All messages from and to it are dropped.
};

}  // namespace mainstay::replica
