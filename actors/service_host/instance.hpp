// Tracks the resources of one running instance of a service, which are its access to the cluster,
// its read views and its child actors. The host (the actor that runs this node's services) cannot
// stop a hung thread, but it can revoke all of these resources. Thread-safe.
//
// An Instance is one run of the service. Instances is the host's handle to the current run, and
// outlasts restarts. The service's "fence" is a set of checks that is added to each of its writes,
// and that fails once the service has been reassigned.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/actor_addr.hpp>

#include "actors/service_host/children.hpp"
#include "actors/service_host/revocable_view.hpp"
#include "actors/service_host/supervision.hpp"
#include "runtime/cluster/branch.hpp"
#include "runtime/cluster/cluster.hpp"

namespace mainstay::service_host {

class Instance;

// Derives the idempotency key with which to resend a command that a fence has rejected. `refused`
// is the key of the rejected command.
//
// The cluster stores each outcome under its idempotency key, including the rejection of an outdated
// instance's command. A successor that uses the same key gets that rejection replayed. The
// successor then resends the command under the derived key, so that its own fence is checked. All
// instances derive the same keys, so the command still takes effect at most once.
std::string next_operation_id(const std::string& refused);
// At most this many derived idempotency keys are tried for one command.
inline constexpr int derived_ids_max = 1'000;

// The host's handle to the successive instances of a service within one epoch, which is one
// assignment of the service to this node. At most one of them runs at a time.
class Instances {
 public:
  using Counter = std::shared_ptr<std::atomic<std::size_t>>;
  explicit Instances(Counter children) : live_children{std::move(children)} {}

  // Makes `instance` the current instance. If close() has been called, it is closed at once.
  void begin(const std::shared_ptr<Instance>& instance);
  // Closes the current instance and every later one.
  void close();
  bool is_closed() const { return is_closed_; }
  // Returns the current instance's worker process and child actors for the supervision tree.
  std::vector<cluster::Branch> branches(const std::string& service) const;

  const Counter live_children;  // The number of live child actors of all the host's services.
  const std::shared_ptr<ChildFailures> child_failures = std::make_shared<ChildFailures>();
  // The number of commits so far. A service that still commits is busy, not hung.
  std::atomic<std::uint64_t> commits{0};
  std::atomic<std::size_t> commits_in_flight{0};
  std::atomic<bool> is_held{false};  // See Supervision::hold().

 private:
  mutable std::mutex mutex_;
  std::weak_ptr<Instance> current_;
  std::atomic<bool> is_closed_{false};
};

// One instance of a service. It forwards the service's calls to the cluster until close().
class Instance final : public cluster::Cluster, public std::enable_shared_from_this<Instance> {
 public:
  template <class Answer>
  using Done = std::function<void(Result<Answer>)>;

  struct Parts {
    cluster::Cluster* cluster = nullptr;
    // Checks added to every write, which fail once the service has been reassigned.
    std::vector<record::RecordCheck> fence;
    std::shared_ptr<Instances> instances;
    // True for code from a user's library. Its views are then revocable, and its callbacks run on a
    // separate thread.
    bool may_hang = false;
    // The encoded identity that is recorded as the author of the service's writes.
    Bytes author = {};
    std::string name = {};  // The service's name.
  };
  Instance(Parts parts, caf::actor_addr service)
      : parts_{std::move(parts)},
        children_{
            std::make_shared<Children>(parts_.name, service, parts_.instances->child_failures)},
        service_{std::move(service)} {}

  // Fails all further calls, revokes the views and kills the children.
  void close();
  // Errors: not_ready, after close().
  Result<void> check_open() const;
  // Returns this object as a reference that stays valid until the process ends, because threads
  // that the service has started may keep the reference.
  cluster::Cluster& lend();

  const Bytes& author() const { return parts_.author; }
  void add_fence_and_author(record::Command& command) const;
  // Submits a command that has been through add_fence_and_author(), and stops the service if the
  // fence rejects it. `done` must not block. `derived_ids` counts the retries with a derived key.
  void submit_fenced(record::Command command, MonotonicTime deadline, Done<record::Outcome> done,
                     int derived_ids = 0);

  // Registers a child actor, as Children::adopt() does, and counts it in `live_children`.
  void adopt(const caf::actor& child, const std::string& label);
  Children& children() { return *children_; }
  // Stores the state of the service's worker process, which branches() reports.
  void show_worker(WorkerProcess worker);
  // Returns the worker process and the child actors as entries of the supervision tree.
  std::vector<cluster::Branch> branches(const std::string& service) const;

  void submit(record::Command command, MonotonicTime deadline, Done<record::Outcome> done) override;
  void read_barrier(cluster::ReadNeed need, MonotonicTime deadline, Done<void> done) override;
  void wait_revision(record::Revision after, MonotonicTime deadline,
                     Done<record::Revision> done) override;
  Result<std::shared_ptr<const record::StateReader>> view() override;
  Result<record::Lookup> look_up(const std::string& collection, const std::string& key) override;
  record::Revision revision() override { return parts_.cluster->revision(); }
  cluster::Standing standing() override { return parts_.cluster->standing(); }
  std::string make_operation_id() override { return parts_.cluster->make_operation_id(); }

 private:
  // If the service may hang, wraps `done` so that it runs on the thread of `callbacks_`.
  template <class Answer>
  Done<Answer> off_node_threads(Done<Answer> done);
  // Returns the service's actor, or null after close().
  caf::actor service_actor() const;

  const Parts parts_;
  const std::shared_ptr<Children> children_;
  std::atomic<bool> is_closed_{false}, is_lent_{false};
  mutable std::mutex mutex_;  // Guards the members below.
  caf::actor_addr service_;
  caf::actor callbacks_;
  std::vector<std::weak_ptr<RevocableView>> views_;
  std::optional<WorkerProcess> worker_;
};

}  // namespace mainstay::service_host
