// Computes the state of each service or adapter. The inputs are its placement (the row that assigns
// it to a node) and the status rows in which the nodes report their definitions and states.
// integration::adapter_health() adds the results of an adapter's heartbeats. Does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "runtime/base/time.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::placement {

// Describes how far the nodes' status rows can be trusted. A node rewrites its row only when
// something changes, so the row counts as being as recent as that node's last report to its peers.
struct Freshness {
  Freshness() = default;
  Freshness(std::set<std::uint64_t> nodes) : silent{std::move(nodes)} {}

  std::set<std::uint64_t> silent;  // The nodes that do not respond. Their rows are ignored.
  // The time since each node's last report to its peers, by node ID.
  std::map<std::uint64_t, Millis> report_ages;
  bool is_current = true;  // False if this node may lack recent changes.
};

struct Health {
  // The states are ordered from best to worst. `standby` means that the other region runs the
  // service or adapter.
  enum class State : std::uint8_t { working, starting, standby, paused, unknown, stopped };
  // A node that has a valid definition of this service or adapter.
  struct Host {
    bool draining = false;
    // The node's report about this service or adapter.
    Candidate candidate;
  };

  Placement placed;
  std::string kind;
  // True if the service runs on every node that has its definition, and not only on one assigned
  // node.
  bool everywhere = false;
  std::map<std::uint64_t, Host> hosts;
  // The configuration errors in the definition, by node.
  std::map<std::uint64_t, std::string> mistakes;
  Progress progress;  // The worst progress among the nodes that run the service or adapter.

  State state = State::starting;
  std::string cause;  // The code that GET /v1/services shows as `state`, such as "stuck".
  std::string detail;
  // The age of the oldest report among the nodes that run the service or adapter.
  std::optional<Millis> report_age;
};

// Returns the health of every service and adapter, by name.
std::map<std::string, Health> health_of(const record::StateReader& view, const Tables& tables,
                                        const Freshness& freshness);

// Why the messages of a durable actor wait.
struct ActorWait {
  // "deferred" after retry_later(), the Health::cause of a shard that is not working, or "queued".
  std::string why = "queued";
  std::string detail = {};
  bool is_stalled = false;  // Whether the wait will not end without an operator.
};
// `all` is the health of all services, and `slot` is that of the actor's key.
ActorWait wait_of_actor(const std::map<std::string, Health>& all, const std::string& kind,
                        const std::string& key, std::uint32_t slot);

}  // namespace mainstay::placement
