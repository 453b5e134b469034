// A Node starts and stops all actors of one cluster node (listed in actors.hpp) under two
// supervisors. The daemon owns the Node, and everything that NodeParts points to must outlive it.
// Unless noted otherwise, only the owner's thread may call its functions.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>

#include "actors/adapter_host/adapter_host.hpp"
#include "actors/gateway/node_backend.hpp"
#include "actors/metrics/job.hpp"
#include "actors/service_host/hosted.hpp"
#include "runtime/api/api.hpp"
#include "runtime/api/backend.hpp"
#include "runtime/base/config/config.hpp"
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/base/random.hpp"
#include "runtime/operations/upgrade/installation.hpp"
#include "runtime/replication/store/node_store.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_notes.hpp"

namespace mainstay::node {

// The exit codes of a node that terminates itself. The service manager restarts the process after
// either code.
inline constexpr int exit_internal = 70;  // An actor failed and could not be restarted.
// The node's data has diverged from that of the majority. After the restart, the node rejoins as a
// new member and fetches the data again.
inline constexpr int exit_start_over = 75;

struct NodeParts {
  const config::Config* config = nullptr;
  std::string release;
  store::NodeStore* store = nullptr;
  store::FatalHandler fatal = store::stop_process();
  metrics::NodeMetrics* metrics = nullptr;
  const sys::Clock* clock = nullptr;
  Random* random = nullptr;  // Must be thread-safe.
  // Ends the process and must not return.
  std::function<void(int exit_code, const std::string& why)> end;
  // Returns the adapters that this node can run. May be empty.
  integration::DefinitionsProvider adapters;
  // Returns the services that this node can run. May be empty.
  service_host::DefinitionsProvider services;
  // Called when a drain, or its end, is requested through the API.
  std::function<void()> drain, end_drain;
  // The crashes that adapters and services have caused. If null, crashes are not recorded.
  sys::CrashNotes* adapter_crashes = nullptr;
  sys::CrashNotes* service_crashes = nullptr;
  // `installation` gives access to the other releases on this host, and is null if there are none.
  // `start_again` restarts the node with the selected release.
  upgrade::Installation* installation = nullptr;
  std::function<void()> start_again;
  // An optional callback that updates the daemon's own metrics before the metrics are rendered. It
  // may be called from any thread.
  std::function<void(metrics::NodeMetrics&)> measure;
  // An optional callback that can keep empty nodes from forming a cluster (BootstrapPorts).
  std::function<Result<void>()> may_form;
};

class Node {
 public:
  Node(caf::actor_system& system, NodeParts parts);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Starts the node supervisor and its actors. The replication actors start later, once the node
  // belongs to a cluster. Fails if the TLS certificates cannot be loaded.
  Result<void> start();
  // Passes each job to the job actor of the same name. Everything that the jobs use must stay valid
  // until stop().
  void start_jobs(std::vector<metrics::Job> jobs);

  // Returns the port on which the node accepts connections from other nodes, or 0 if it has no peer
  // links.
  std::uint16_t peer_port() const;

  api::Backend& backend();
  api::CallActor actor_caller() const;
  // Returns a clock whose wall time is the cluster time.
  const sys::Clock& clock() const;

  // Sets the expiry time of the API's certificate for the cluster view and the metrics. The value
  // is Unix time in seconds, or 0 if there is no certificate. Any thread may call this.
  void show_api_certificate(std::int64_t expires_unix);
  // Registers the function that supplies cluster::NodeReport::alerts until stop(). The function
  // must not block.
  void report_alerts(std::function<std::string()> status);

  // Returns the recent inputs of the Raft core, for replay in the simulator. Returns "" if no
  // replica is running.
  std::string dump_inputs();

  // Marks the node as not ready and hands leadership to another node.
  void begin_drain();
  // Cancels the drain, so that the node becomes ready and may lead again.
  void end_drain();
  // Returns whether this node is the leader and there is another voter that could take over.
  bool leads() const;
  // Returns whether leads() is false and no request is pending on this node.
  bool drained() const;
  // Stops all actors, in the reverse of their start order within each supervisor. Returns false if
  // an actor did not stop in time. Destroying the actor system would then block.
  bool stop(Millis within);
  // Call this after stop(). Returns whether all actors stopped in time, not counting adapters and
  // services that are still in a call.
  bool actors_ended() const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace mainstay::node
