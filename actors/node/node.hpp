// A node: all of its actors (actors.hpp), under two supervisors. Owner: the daemon, which outlives
// it with everything that NodeParts points to. Functions are for the owner's thread.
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
#include "runtime/base/random.hpp"
#include "runtime/config/config.hpp"
#include "runtime/metrics/node_metrics.hpp"
#include "runtime/store/node_store.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_notes.hpp"
#include "runtime/upgrade/installation.hpp"

namespace mainstay::node {

// Exit codes of a node that ends by itself; a service manager starts it again after both.
inline constexpr int exit_internal = 70;  // an actor failed for good
inline constexpr int exit_start_over =
    75;  // its state differed from the majority's: it comes back as a new member

struct NodeParts {
  const config::Config* config = nullptr;
  std::string release;
  store::NodeStore* store = nullptr;
  store::FatalHandler fatal = store::stop_process();
  metrics::NodeMetrics* metrics = nullptr;
  const sys::Clock* clock = nullptr;
  Random* random = nullptr;                                        // thread-safe
  std::function<void(int exit_code, const std::string& why)> end;  // must not return
  integration::LookAtDefinitions adapters;   // that this node could run; empty: none
  service_host::LookAtDefinitions services;  // the same of services
  std::function<void()> drain, end_drain;    // somebody asked for it over the API
  // The crashes that adapters and services have caused. If null, crashes are not recorded.
  sys::CrashNotes* adapter_crashes = nullptr;
  sys::CrashNotes* service_crashes = nullptr;
  // Other releases that the host has; null: none. Going on as the one that was chosen.
  upgrade::Installation* installation = nullptr;
  std::function<void()> start_again;
  // Before metrics become text: sets what the process around the node counts. Any thread; or none.
  std::function<void(metrics::NodeMetrics&)> measure;
};

class Node {
 public:
  Node(caf::actor_system& system, NodeParts parts);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Starts links and steward; the rest follows when the node belongs to a cluster. Errors:
  // certificates, addresses.
  Result<void> start();
  // Gives work to the job actors of the same names. What the jobs use must live until stop().
  void start_jobs(std::vector<metrics::Job> jobs);

  // Where the node takes other nodes' connections; 0 without links.
  std::uint16_t peer_port() const;

  api::Backend& backend();
  api::CallActor actor_caller() const;
  // Its wall time is the cluster time.
  const sys::Clock& clock() const;

  // For the cluster view: when the API's certificate ends, Unix time in seconds; 0: none. Any
  // thread.
  void show_api_certificate(std::int64_t expires_unix);
  // The function supplies cluster::NodeReport::alerts until stop(). It must not block.
  void report_alerts(std::function<std::string()> status);

  // The last inputs of the core, for the simulator; "" when no replica runs.
  std::string dump_inputs();

  // Readiness off, leadership away.
  void begin_drain();
  // It takes part again, as if nothing had been.
  void end_drain();
  // This node leads and another one could.
  bool leads() const;
  // It does not, and nothing waits here any more.
  bool drained() const;
  // Ends all actors, in reverse order of their start. False: one did not end in time, and the actor
  // system would wait for it.
  bool stop(Millis within);
  // After stop: all actors ended in time, apart from adapters and services that are still in a
  // call.
  bool actors_ended() const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace mainstay::node
