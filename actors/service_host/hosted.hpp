// The actor that runs one service. It gives the service's object a thread, access to the cluster
// and the changes that it follows. All of the service's code runs on that thread. The service sees
// this actor as service::Self, and the built-in runner of durable actors also as Supervision.
//
// The actor works with these objects:
//
//   Follower    Chooses each batch of changes. One batch is delivered at a time.
//   Health      Collects the service's lag and failures for its status.
//   Instance    This run's access to the cluster. The host closes it to cut off a hung service.
//   Instances   The host's handle to the service's successive runs on this node.
//   NodePort    Makes blocking calls to the cluster.
//
// Each write of the service carries a fence. A fence is a set of conditions that fail once the
// service has been assigned to another node (its epoch has changed) or the other region has taken
// over (the region's term has changed).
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
#include "runtime/base/metrics/registry.hpp"
#include "runtime/base/random.hpp"
#include "runtime/cluster/node_port.hpp"
#include "runtime/cluster/placement/epoch.hpp"
#include "runtime/replication/wire/actor_frames.hpp"

namespace mainstay::service_host {

class Instance;

// A timer message that makes the actor check for further changes.
struct FollowTick {};

// Tracks the gauges that services have set, so that they can be removed with their service.
// Otherwise they would keep alerts firing. Thread-safe.
class ServiceGauges {
 public:
  void set(metrics::Registry& registry, const std::string& service, const std::string& name,
           const std::string& help, double value);
  void remove_undefined(metrics::Registry& registry, const Services& services);

 private:
  std::mutex mutex_;
  // The help text, by service name and gauge name.
  std::map<std::string, std::map<std::string, std::string>> help_;
};

// The dependencies that all services of a node share. The objects pointed to must outlive the
// services.
struct HostedParts {
  NodeId node;
  cluster::Cluster* cluster = nullptr;
  const sys::Clock* clock = nullptr;
  Random* random = nullptr;  // Must be thread-safe.
  metrics::Registry* registry = nullptr;
  // Keeps the log from the index `from` on for the named service. Must be thread-safe.
  std::function<void(const std::string& name, std::uint64_t from)> hold_log;
  bool threads = true;                // Gives each service its own thread. Tests turn this off.
  store::NodeStore* store = nullptr;  // Null in tests with a fake cluster.
  // Signs a text with the node's key. It must be thread-safe, and is empty if the node has no
  // certificate.
  std::function<Result<std::string>(std::string_view text)> sign = nullptr;
  cluster::Watches* watches = nullptr;  // Required for durable actors.
  std::shared_ptr<ServiceGauges> gauges = std::make_shared<ServiceGauges>();
  // Passes a call to a durable actor, and waits for its kind to run until the deadline. It calls
  // `done` once, on any thread. Must be thread-safe.
  std::function<void(wire::ActorCall call, MonotonicTime deadline,
                     std::function<void(wire::ActorReply)> done)>
      call_actor = nullptr;
};

std::shared_ptr<Follower> make_follower(const Definition& definition, const HostedParts& parts,
                                        std::shared_ptr<Health> health);

class Hosted final : public service::Self, public Supervision {
 public:
  // `health` and `follower` are shared across restarts. If they are null, the actor creates its
  // own.
  Hosted(caf::actor_config& config, std::shared_ptr<const Definition> definition,
         ServiceEpoch epoch, HostedParts parts, std::shared_ptr<Health> health = nullptr,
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
  Result<record::Command> command_to_send(const service::ActorMessage& message) override;
  Result<json::Value> call(const service::ActorMessage& message, std::string operation,
                           Millis within) override;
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
  metrics::Registry& registry() override { return *parts_.registry; }
  void show_worker(WorkerProcess worker) override;
  void show_progress(Millis lag, std::string stuck,
                     std::map<std::string, std::string> deferred) override;
  bool hold(bool is_held) override;

 private:
  // The state of the batch of changes that was last delivered to the service. follow_feed() creates
  // it and sends the changes. consume() sets `is_received`, and finish() clears `is_open`. If the
  // service fails, on_failure() uses the other fields to decide whether a change is at fault.
  struct Batch {
    cluster::FeedPosition up_to;
    bool is_received = false;  // The service has received the batch from its mailbox.
    bool is_open = true;       // The service has not called finish() for the batch.
    // finish() has failed, and the Follower will deliver the changes again.
    bool will_return = false;
    bool met_outage = false;               // A call to the cluster failed during this batch.
    std::string rejection = {};            // The last write rejection during this batch.
    Obstacle obstacle = Obstacle::change;  // The cause of `rejection` or of the service's failure.
    // The collections that each pending submit() writes to, by ticket.
    std::map<std::uint64_t, std::vector<std::string>> submitted = {};
  };

  void supervise_children();
  void on_spawned(const caf::actor& child) override;
  // Tracks which ends of children reach the service's own handlers, and stops the service after any
  // other failure of a child. Returns true if the message is not meant for the service.
  bool consume_end_of_child(caf::type_erased_tuple& content);
  Millis on_timer_due(const std::string& timer) override;
  void on_follow_tick();
  // Schedules the next FollowTick, which makes follow_feed() perform the Follower's next step.
  void schedule_follow();
  Result<void> follow_feed();
  // Commits a step that needs no work from the service, such as storing a dead letter.
  Result<void> commit_step(Follower::Step step);
  // Schedules a FollowTick for when this node has applied a revision after `seen`.
  void wait_for_changes(record::Revision seen);
  void catch_temporary_errors();
  // Reports a failure to the Follower or to Health, and decides whether it counts against the
  // restart budget.
  void on_failure();
  void on_submitted(const service::Submitted& answer);
  // Completes a command with the fence (conditions that fail once the service has been reassigned),
  // the author and, if it is missing, an idempotency key.
  void prepare(record::Command& command) const;
  // Commits a command that prepare() has completed. Stops the service if the command is rejected
  // because a newer instance has taken over.
  Result<record::Outcome> run(const record::Command& command);
  // If the outcome is a rejection, counts it, logs it and returns its description. A failed
  // precondition does not count as a rejection.
  std::optional<std::string> note_rejection(const Result<record::Outcome>& outcome);
  // Classifies the cause of a failed write. `written` lists the collections that it writes to.
  Obstacle obstacle_of(const std::vector<std::string>& written,
                       const Result<record::Outcome>& outcome);
  // Returns the full metric name, mainstay_service_<kind>_<name>.
  std::string metric(const std::string& name) const;

  const std::shared_ptr<const Definition> definition_;
  const ServiceEpoch epoch_;
  const HostedParts parts_;
  const std::shared_ptr<Health> health_;
  const std::shared_ptr<Follower> follower_;
  cluster::NodePort port_;
  const std::shared_ptr<Instances> instances_;
  const std::shared_ptr<Instance> instance_;
  // The service's own object.
  std::unique_ptr<service::Life> life_;

  std::vector<std::string> collections_;  // The collections that the service follows.
  std::optional<Batch> batch_;            // Empty after a successful finish().
  std::optional<std::string> timer_;      // The timer whose handler is running.
  std::uint64_t messages_sent_ = 0;       // The number of messages for durable actors.
  std::string logged_rejection_;
  MonotonicTime rejection_logged_at_;
};

// Returns a function that turns the current `definitions` into Service objects for a ServiceHost.
ServicesProvider services_of(DefinitionsProvider definitions, HostedParts parts);

// Returns the name and declaration of each collection that services need.
std::vector<std::pair<std::string, std::string>> collections();

}  // namespace mainstay::service_host

MAINSTAY_OWN_MESSAGE(mainstay::service_host::FollowTick)
