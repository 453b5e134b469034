// The calls for which this node's clients are waiting. It finds each call's node, and sends the
// call until a reply arrives or the deadline passes. Receipts make that safe. Passive, for one
// thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/router/router_api.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::router {

// Reads one small record without waiting.
using Glance = std::function<Result<record::Lookup>(const std::string&, const std::string&)>;

class CallTable {
 public:
  // Returns false if the node cannot be reached. A relayed call must go through a third node.
  // It must not call the table.
  using Send = std::function<bool(NodeId, const wire::ActorCall&)>;

  // `first_id` must differ between tables, so that a late reply cannot match another call.
  CallTable(NodeId self, std::uint64_t first_id, Glance glance, Send send);

  void add(RouteCall request, MonotonicTime now);
  void on_reply(wire::ActorReply reply, MonotonicTime now);
  // Call it often while the table is not empty.
  void tick(MonotonicTime now);
  // Sends the calls that have waited for the runner.
  void on_runner_started(MonotonicTime now);
  bool empty() const { return calls_.empty(); }

 private:
  struct Owner {
    NodeId node;  // None if the shard is paused or not placed.
    std::uint64_t epoch = 0;
    bool operator==(const Owner&) const = default;
  };
  struct Waiting {
    RouteCall request;
    bool may_relay = true;              // It is false if this node is the relay.
    std::optional<Owner> sent_to = {};  // Empty while it is not on its way.
    MonotonicTime sent_at = {};
    std::uint32_t unanswered = 0;  // Each of these copies may still take effect.
  };
  struct Window {
    std::size_t sent = 0;
    std::set<std::uint64_t> held;  // The calls that wait for room, oldest first.
  };
  using Calls = std::map<std::uint64_t, Waiting>;

  const std::vector<Owner>& owners_of(const std::string& kind, MonotonicTime now);
  void advance(Calls::iterator call, MonotonicTime now);
  bool transmit(Waiting& waiting, NodeId owner);
  void recall(Waiting& waiting);
  void finish(Calls::iterator call, wire::ActorReply reply);

  const NodeId self_;
  const Glance glance_;
  const Send send_;
  std::uint64_t next_id_;
  Calls calls_;
  std::size_t bytes_ = 0;
  std::map<std::string, std::vector<Owner>> owners_;  // By kind and shard.
  MonotonicTime owners_read_at_;
  // What is on its way to other nodes, whose links Raft also needs.
  std::map<NodeId, std::size_t> bytes_sent_;
  std::map<std::pair<std::string, std::uint32_t>, Window> windows_;  // By kind and shard.
};

}  // namespace mainstay::router
