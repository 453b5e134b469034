// Tracks the calls to durable actors for which this node's clients are waiting. The actors of one
// kind are divided into shards by key. Each shard is assigned to one node (its owner), where a
// service called the runner executes the calls.
//
// The table finds the owner for each call, and resends the call until a reply arrives or the
// deadline passes. Resending is safe, because the shard stores the result of each call (a receipt)
// and so detects duplicates. The class is not thread-safe.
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

// Reads one small record without blocking. The arguments are the collection and the key.
using Glance = std::function<Result<record::Lookup>(const std::string&, const std::string&)>;

class CallTable {
 public:
  // Sends a call to a node, and returns false if the node cannot be reached. A call with
  // `is_relayed` set must be sent through a third node, which forwards it. The function must not
  // call back into the table.
  using Send = std::function<bool(NodeId, const wire::ActorCall&)>;

  // `first_id` must differ between tables, so that a late reply cannot match another call.
  CallTable(NodeId self, std::uint64_t first_id, Glance glance, Send send);

  void add(RouteCall request, MonotonicTime now);
  void on_reply(wire::ActorReply reply, MonotonicTime now);
  // Resends and expires calls. Call it frequently while the table is not empty.
  void tick(MonotonicTime now);
  // Sends the calls that were waiting for a shard's runner to start.
  void on_runner_started(MonotonicTime now);
  bool empty() const { return calls_.empty(); }

 private:
  struct Owner {
    NodeId node;  // Unset if the shard is paused or not assigned to a node.
    std::uint64_t epoch = 0;
    bool operator==(const Owner&) const = default;
  };
  struct Waiting {
    RouteCall request;
    bool may_relay = true;              // False if this node is itself the relay.
    std::optional<Owner> sent_to = {};  // Empty while the call is not in flight.
    MonotonicTime sent_at = {};
    // How often the call has been sent without getting a reply. Each of these copies may still take
    // effect.
    std::uint32_t unanswered = 0;
  };
  // Limits the number of in-flight calls to one remote shard.
  struct Window {
    std::size_t sent = 0;
    std::set<std::uint64_t> held;  // The IDs of the calls that wait for a free slot, oldest first.
  };
  using Calls = std::map<std::uint64_t, Waiting>;

  // Returns the owner of each shard of an actor kind, indexed by shard number.
  const std::vector<Owner>& owners_of(const std::string& kind, MonotonicTime now);
  // Takes the next step for one call, which is to expire, send, resend or hold it back.
  void advance(Calls::iterator call, MonotonicTime now);
  // Sends one copy of a call, directly or through a third node. Returns false if there is no route.
  bool transmit(Waiting& waiting, NodeId owner);
  // Marks a call as not in flight, so that it no longer counts against the limits for its target
  // node and shard.
  void recall(Waiting& waiting);
  // Removes a call from the table and passes `reply` to its caller.
  void finish(Calls::iterator call, wire::ActorReply reply);

  const NodeId self_;
  const Glance glance_;
  const Send send_;
  std::uint64_t next_id_;
  Calls calls_;
  // The memory that all calls in the table are estimated to use.
  std::size_t bytes_ = 0;
  // A short-lived cache of the shard owners, by actor kind and shard number.
  std::map<std::string, std::vector<Owner>> owners_;
  MonotonicTime owners_read_at_;
  // The bytes in flight to each node. They are limited because Raft uses the same links.
  std::map<NodeId, std::size_t> bytes_sent_;
  // The in-flight and held-back calls of each remote shard. The key is the actor kind and the shard
  // number.
  std::map<std::pair<std::string, std::uint32_t>, Window> windows_;
};

}  // namespace mainstay::router
