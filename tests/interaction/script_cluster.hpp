// The cluster that the scripts of the interaction tests drive. It consists of Raft cores with
// in-memory logs, which a script's commands advance one step at a time. In a script, each command
// is followed by its expected output. README.md in this directory lists the commands.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/replication/consensus/core.hpp"
#include "tests/harness/memory_log.hpp"

namespace mainstay::interaction {

class ScriptCluster {
 public:
  // Runs one command and returns its output as newline-terminated lines. The output of an unknown
  // command begins with "error:".
  std::string run(const std::string& line);

 private:
  struct Node {
    Incarnation incarnation;
    harness::MemoryLog log;
    consensus::Membership applied_membership;
    consensus::Index durable_applied = 0;
    std::unique_ptr<SeededRandom> random;
    std::unique_ptr<consensus::Core> core;  // Null while the node is crashed.
    std::deque<consensus::Message> inbox;
    bool slow_disk = false;
    // The pending writes of a slow disk, each with the messages to send once it is stored.
    std::deque<std::pair<consensus::Persist, std::vector<consensus::Message>>> unstored;
    // The snapshot that the node is fetching, if any.
    std::optional<consensus::SnapshotMeta> pulling;
    consensus::CoreRole role = consensus::CoreRole::follower;
    consensus::Index applied = 0;
  };
  using Words = std::vector<std::string>;

  std::string dispatch(const Words& words);
  std::string dispatch_faults(const Words& words);
  std::string dispatch_log(const Words& words);

  // The script commands.
  void add_nodes(const Words& words);
  void add_empty_node(NodeId id, std::uint64_t life);
  void campaign(NodeId id);
  void elect(NodeId id);
  std::string quietly(const Words& words);
  void propose(const Words& words);
  void change(const Words& words);
  void ready(NodeId id);
  void deliver(const Words& words);
  void stabilize(const Words& words);
  void stored(NodeId id, std::size_t count);
  void crash(NodeId id);
  void restart(NodeId id);
  void cut(const Words& words);
  void snapshot(NodeId id);
  void status(const Words& words);
  void show_log(NodeId id);

  // Helpers for the commands.
  void start_core(NodeId id);
  void set_option(const std::string& word);
  Node& node(NodeId id);
  bool ready_once(NodeId id);
  void persisted(NodeId id, const consensus::Persist& persist);
  void apply(NodeId id, const std::vector<consensus::Entry>& entries);
  void post(const consensus::Message& message, const char* when);
  bool deliver_to(NodeId id, const std::set<NodeId>& dropped);
  void note_role(NodeId id);
  void print_line(const std::string& text);

  std::map<NodeId, std::unique_ptr<Node>> nodes_;
  consensus::CoreOptions options_;
  std::set<std::pair<NodeId, NodeId>> cuts_;
  std::string answer_;
};

}  // namespace mainstay::interaction
