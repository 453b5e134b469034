// The interface through which code on a node submits commands, reads records and finds the leader.
// The HTTP API, the integration hub and services all use it. actors/gateway implements it, and
// tests use a fake.
//
// All functions are thread-safe and return without waiting for the cluster. Each `done` callback is
// called exactly once, on any thread, possibly before the function returns. port.hpp has a blocking
// wrapper.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::cluster {

// The consistency level of a read (guarantee P2 in docs/guarantees.md).
enum class ReadLevel {
  linearizable,  // The read sees every write that any node acknowledged before the request.
  // The read sees all writes up to ReadNeed::at_least, a revision that the client saw earlier.
  session,
  local,  // The read sees the writes that this node has applied.
};

struct ReadNeed {
  ReadLevel level = ReadLevel::linearizable;
  record::Revision at_least = 0;  // The minimum revision. Only the level `session` uses it.
};

// This node's current status in the cluster.
struct Standing {
  bool started = false;  // The cluster is formed, and this node has been in contact with a leader.
  bool draining = false;
  NodeId self;
  NodeId leader;  // The current leader, or 0 if it is unknown.
  bool leads = false;
  // The IDs of the nodes that are known to be active. The list always has this node. On the leader,
  // it also has the other members that responded recently and are not draining.
  std::vector<NodeId> active;
  std::uint32_t cluster_version = 1;
  std::int64_t clock_difference_ms = 0;  // This node's clock minus the cluster time.
};

class Cluster {
 public:
  virtual ~Cluster() = default;

  // Runs a validated command at most once. During elections, the node buffers the command and
  // resends it until `deadline` (guarantee P4). A rejection by the state machine is returned as an
  // Outcome.
  //
  // Errors: busy, storage_full, not_ready (the node is draining), outcome_unknown (the deadline
  // passed, and the command may still be applied).
  virtual void submit(record::Command command, MonotonicTime deadline,
                      std::function<void(Result<record::Outcome>)> done) = 0;

  // Completes when view() is recent enough for the consistency level in `need`. Errors:
  // deadline_exceeded, busy, not_ready (the node is quarantined).
  virtual void read_barrier(ReadNeed need, MonotonicTime deadline,
                            std::function<void(Result<void>)> done) = 0;

  // Completes when this node has applied a revision greater than `after`, or at the deadline. The
  // result is the latest applied revision. Readers of the change feed use this to wait for changes.
  // Errors: busy, not_ready (the node is stopping).
  virtual void wait_revision(record::Revision after, MonotonicTime deadline,
                             std::function<void(Result<record::Revision>)> done) = 0;

  // Returns a consistent view of the node's applied state. Use the view only on the calling thread,
  // and release it soon. Errors: busy, not_ready.
  virtual Result<std::shared_ptr<const record::StateReader>> view() = 0;

  // Returns one record and the revision at which it was read. Unlike view(), this never waits for a
  // commit, so it suits lookups that every request makes. Errors: busy, not_ready.
  virtual Result<record::Lookup> look_up(const std::string& collection, const std::string& key) = 0;

  // Returns the latest revision that this node has applied. Unlike view(), it never waits.
  virtual record::Revision revision() = 0;

  virtual Standing standing() = 0;

  // Generates an idempotency key for a caller that has none. The key is unique within this run of
  // the process.
  virtual std::string make_operation_id() = 0;
};

}  // namespace mainstay::cluster
