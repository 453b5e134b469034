// The actor of one service: gives its author's object a thread, the cluster and the changes that it
// follows. Everything of the author's happens on that thread.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/kit/service.hpp"
#include "actors/service_host/definition.hpp"
#include "actors/service_host/follower.hpp"
#include "actors/service_host/health.hpp"
#include "actors/service_host/service_host_api.hpp"
#include "actors/service_host/supervision.hpp"
#include "runtime/base/random.hpp"
#include "runtime/cluster/node_port.hpp"
#include "runtime/metrics/registry.hpp"
#include "runtime/placement/tenure.hpp"

namespace mainstay::service_host {

class Instance;

// Timer of a service: look for changes.
struct FollowTick {};

// The gauges that services have set. Those of a removed service would keep alerts firing.
// Thread-safe.
class ServiceGauges {
 public:
  void set(metrics::Registry& registry, const std::string& service, const std::string& name,
           const std::string& help, double value);
  void remove_undefined(metrics::Registry& registry, const Services& services);

 private:
  std::mutex mutex_;
  std::map<std::string, std::map<std::string, std::string>> help_;  // by service and gauge
};

// What all services of a node share. Pointers outlive them.
struct HostedParts {
  NodeId node;
  cluster::Cluster* cluster = nullptr;
  const sys::Clock* clock = nullptr;
  Random* random = nullptr;  // thread-safe
  metrics::Registry* registry = nullptr;
  std::function<void(const std::string& name, std::uint64_t from)> hold_log;  // thread-safe
  bool threads = true;                // a thread for each service; tests do without
  store::NodeStore* store = nullptr;  // tests with a fake cluster have none
  // Thread-safe; empty: the node has no certificate.
  std::function<Result<std::string>(std::string_view text)> sign = nullptr;
  cluster::Watches* watches = nullptr;  // Durable actors require it.
  std::shared_ptr<ServiceGauges> gauges = std::make_shared<ServiceGauges>();
};

std::shared_ptr<Follower> make_follower(const Definition& definition, const HostedParts& parts,
                                        std::shared_ptr<Health> health);

class Hosted final : public service::Self, public Supervision {
 public:
  // `health` and `follower` outlive a restart. If they are null, the actor makes its own.
  Hosted(caf::actor_config& config, std::shared_ptr<const Definition> definition, Tenure tenure,
         HostedParts parts, std::shared_ptr<Health> health = nullptr,
         std::shared_ptr<Follower> follower = nullptr);

  caf::behavior make_behavior() override;
  const char* name() const override { return definition_->name.c_str(); }
  void on_exit() override;
  resume_result resume(caf::execution_unit* unit, std::size_t messages_max) override;
  using service::Self::consume;
  caf::invoke_message_result consume(caf::mailbox_element& element) override;

  const std::string& service() const override { return definition_->name; }
  const json::Value& settings() const override { return definition_->settings; }
  Result<record::Outcome> commit(record::Command command) override;
  Result<std::shared_ptr<const record::StateReader>> view() override;
  void submit(std::uint64_t ticket, record::Command command, Millis within) override;
  void reach(std::uint64_t ticket, Millis within) override;
  void follow(std::vector<std::string> collections) override;
  Result<record::Outcome> finish(const service::Changes& changes, record::Command command) override;
  void log(LogLevel level, std::string_view text) override;
  void count(const std::string& name, const std::string& help, double more) override;
  void show(const std::string& name, const std::string& help, double value) override;
  WallTime wall() const override { return parts_.clock->wall(); }
  Random& random() override { return *parts_.random; }
  cluster::Cluster& cluster() override;
  void hold_log(std::uint64_t from) override { parts_.hold_log(definition_->name, from); }
  store::NodeStore& store() override;
  Result<std::string> sign(std::string_view text) const override {
    return parts_.sign ? parts_.sign(text) : std::string{};
  }

  const Definition& definition() const override { return *definition_; }
  cluster::Watches& watches() override { return *parts_.watches; }
  void show_worker(WorkerProcess worker) override;
  void show_progress(Millis lag, std::string stuck) override;

 private:
  // What is known about the batch of changes that the service was given last.
  struct Batch {
    cluster::FeedPosition up_to;
    bool is_received = false;    // The service has taken it from its mailbox.
    bool is_open = true;         // The service has not called finish() for it.
    bool will_return = false;    // finish() has failed, and the follower has a way to go on.
    bool met_outage = false;     // A call to the cluster has failed meanwhile.
    std::string rejection = {};  // The last rejected write meanwhile.
    Obstacle obstacle = Obstacle::change;  // The cause of that rejection or of the failure.
    // The collections that each unanswered submit() writes to, by ticket.
    std::map<std::uint64_t, std::vector<std::string>> submitted = {};
  };

  void on_spawned(const caf::actor& child) override;
  Millis on_timer_due(const std::string& timer) override;
  void on_follow_tick();
  void look_after_pause();
  Result<void> look();
  Result<void> commit_step(Follower::Step step);
  void rest(record::Revision seen);
  void catch_temporary_errors();
  void on_failure();
  void on_submitted(const service::Submitted& answer);
  void prepare(record::Command& command) const;
  Result<record::Outcome> run(const record::Command& command);
  // Returns the description of a rejection. A failed condition is no rejection.
  std::optional<std::string> note_rejection(const Result<record::Outcome>& outcome);
  Obstacle obstacle_of(const std::vector<std::string>& written,
                       const Result<record::Outcome>& outcome);
  std::string metric(const std::string& name) const;

  const std::shared_ptr<const Definition> definition_;
  const Tenure tenure_;
  const HostedParts parts_;
  const std::shared_ptr<Health> health_;
  const std::shared_ptr<Follower> follower_;
  cluster::NodePort port_;
  const std::shared_ptr<Instances> instances_;
  const std::shared_ptr<Instance> instance_;
  std::unique_ptr<service::Life> life_;

  std::vector<std::string> collections_;  // that it follows
  std::optional<Batch> batch_;            // Empty after a successful finish().
  std::optional<std::string> timer_;      // The timer whose handler is running.
  std::string logged_rejection_;
  MonotonicTime rejection_logged_at_;
};

// Each definition as a service of a host. `definitions` gives them as they are now.
LookAtServices services_of(LookAtDefinitions definitions, HostedParts parts);

// Name and declaration of the collections that services need.
std::vector<std::pair<std::string, std::string>> collections();

}  // namespace mainstay::service_host

MAINSTAY_OWN_MESSAGE(mainstay::service_host::FollowTick)
