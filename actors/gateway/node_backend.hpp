// The node's implementation of runtime/api/backend.hpp, which the HTTP API, the adapters and the
// services use. It is thread-safe and never blocks.
//
// Writes and reads go through an inbox to the gateway, the actor that passes them on to the Raft
// replica. Administrative and metrics requests go to their own actors. The cluster view is built
// from the state that the replica and the storage actors publish.
//
// Before a write is queued, the backend estimates its cost. It rejects a command that would stall
// the applier, the actor that applies committed log entries.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "actors/gateway/gateway_api.hpp"
#include "actors/metrics/metrics_api.hpp"
#include "actors/replica/replica_api.hpp"
#include "actors/storage/storage_api.hpp"
#include "runtime/api/backend.hpp"
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/record/schema/cost_guard.hpp"
#include "runtime/replication/requests/write_pace.hpp"
#include "runtime/replication/store/node_store.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::gateway {

// The state that the node shares with the backend.
struct NodeState {
  // True once the node belongs to a cluster. Requests are then queued for its replica.
  std::atomic<bool> formed{false};
  std::atomic<bool> draining{false};  // True while the node is draining or stopping.
  // The expiry time of the API's certificate as Unix time in seconds, or 0 if there is no
  // certificate.
  std::atomic<std::int64_t> api_certificate_expires{0};
  // True from the node's start until it has registered its services or adapters with the cluster.
  std::atomic<bool> announcing_services{false}, announcing_adapters{false};
  // When the node's supervisor last handled a message.
  std::atomic<MonotonicTime> supervised{MonotonicTime{}};
  // After a restore of several nodes, the restored nodes wait for each other before they form the
  // cluster. This message names the nodes that are still missing. It is "" if this node is not
  // waiting.
  replica::Published<std::string> restore_wait;
  // Why the last snapshot did not fit on the disk, or "" if there is no such problem.
  replica::Published<std::string> snapshot_problem;
};

struct BackendParts {
  NodeId node;
  BootId boot;
  std::shared_ptr<Inbox> inbox;
  // Counts and limits the requests that are pending in the gateway.
  std::shared_ptr<Admission> admission;
  std::shared_ptr<const NodeState> state;
  std::shared_ptr<const replica::Published<replica::View>> view;
  std::shared_ptr<const storage::SharedState> storage;
  std::shared_ptr<const replica::Published<metrics::Overview>> overview;
  // The states of this node's services, as published by the service host.
  std::shared_ptr<const replica::Published<std::vector<kit::ChildStatus>>> services;
  std::shared_ptr<const replica::Published<cluster::NodeReports>> reports;
  std::string release;
  record::RecordForms forms = record::known_forms();
  store::NodeStore* store = nullptr;        // Must outlive the backend.
  metrics::NodeMetrics* metrics = nullptr;  // Must outlive the backend.
  const sys::Clock* clock = nullptr;        // Must outlive the backend.
  std::function<void(api::AdminCommand, MonotonicTime, std::function<void(Result<std::string>)>)>
      administer;
  std::function<void(MonotonicTime, std::function<void(Result<std::string>)>)> metrics_text;
  std::string zone;
  std::uint32_t priority = limits::node_priority_default;
  Millis election_min{0};
  std::function<void(peer_link::IsolateZone)> isolate_zone;
};

class NodeBackend final : public api::Backend {
 public:
  explicit NodeBackend(BackendParts parts) : parts_{std::move(parts)} {}

  void submit(record::Command command, MonotonicTime deadline,
              std::function<void(Result<record::Outcome>)> done) override;
  Result<void> admit_write(api::WriteSize size) override;
  Error reject_write() override;
  void submit_for_client(api::WriteSize size, record::Command command, MonotonicTime deadline,
                         std::function<void(Result<record::Outcome>)> done) override;
  bool submit_briefly(record::Command& command, MonotonicTime deadline,
                      std::function<void(Result<record::Outcome>)>& done) override;
  void read_barrier(cluster::ReadNeed need, MonotonicTime deadline,
                    std::function<void(Result<void>)> done) override;
  void wait_revision(record::Revision after, MonotonicTime deadline,
                     std::function<void(Result<record::Revision>)> done) override;
  Result<std::shared_ptr<const record::StateReader>> view() override;
  Result<record::Lookup> look_up(const std::string& collection, const std::string& key) override;
  Result<record::Lookup> glance(const std::string& collection, const std::string& key) override;
  record::Revision revision() override;
  cluster::Standing standing() override;
  void administer(api::AdminCommand command, MonotonicTime deadline,
                  std::function<void(Result<std::string>)> done) override;
  Result<api::VersionPlan> plan_version(std::uint32_t to) override;
  Result<void> isolate_zone(const std::string& zone, std::uint32_t seconds) override;
  api::ClusterView cluster() override;
  std::shared_ptr<const cluster::NodeReports> node_reports() override {
    return parts_.reports ? parts_.reports->get() : Backend::node_reports();
  }
  std::vector<api::Check> liveness() override;
  std::vector<api::Check> readiness() override;
  void metrics(MonotonicTime deadline, std::function<void(Result<std::string>)> done) override;
  metrics::Samples samples(std::span<const std::string_view> names) override;
  std::string make_operation_id() override;
  Result<void> check_current() override;

 private:
  // Fails with not_ready if the node has no cluster yet, or if its data cannot be trusted.
  Result<void> check_data_trusted() const;
  // Also fails below the lowest cluster version. The code that calls this backend may therefore
  // assume the features of record::version_floor.
  Result<void> may_serve() const;
  bool is_below_floor() const { return parts_.storage->version < record::version_floor; }
  // Fails if the cluster version `to` is below the floor, or too new for the other region.
  Result<void> check_version_change(record::ClusterVersion to);
  // Refreshes the gauges that are computed at each scrape.
  void measure();
  void measure_readiness();
  // Defined in node_zones.cpp.
  void add_zones(api::ClusterView& view, const peer_link::LinkStatus& links);
  void measure_quorum();
  void measure_zones();
  // Defined in node_regions.cpp.
  void measure_region();
  // Returns how long the applier has made no progress although committed entries are waiting. The
  // time counts from the first call that observed the stall.
  Millis apply_stall(const replica::View& view);
  // Works like may_serve(), with one exception. A node that is out of service because it holds
  // writes that the cluster has lost may still read access tokens.
  Result<void> may_look_up(const std::string& collection) const;
  // submit_as() checks a command and estimates its cost in schema validation `steps`. enqueue()
  // then chooses its queue and applies the overload limits. `sender` is the queue that the caller
  // asks for.
  void submit_as(requests::WriteClass sender, record::Command command, MonotonicTime deadline,
                 std::function<void(Result<record::Outcome>)> done);
  void enqueue(requests::WriteClass sender, record::Command command, std::size_t steps,
               MonotonicTime deadline, std::function<void(Result<record::Outcome>)> done);
  // Returns whether an outcome is already stored under the idempotency key `operation`.
  bool is_known(const std::string& operation);

  const BackendParts parts_;
  record::CostGuard costs_;
  std::atomic<std::uint64_t> next_operation_{1};
  std::mutex overload_mutex_;  // Guards `overload_`.
  requests::OverloadSpell overload_;
  std::mutex stall_mutex_;  // Guards `stalled_since_` and `stalled_at_`.
  std::optional<MonotonicTime> stalled_since_;
  std::uint64_t stalled_at_ = 0;  // The applied index when the stall began.
  std::mutex zones_mutex_;        // Guards `measured_zones_`.
  std::vector<std::string> measured_zones_;
  std::mutex region_mutex_;    // Guards `measured_peer_`.
  std::string measured_peer_;  // The peer label of the existing region metrics, or empty.
};

}  // namespace mainstay::gateway
