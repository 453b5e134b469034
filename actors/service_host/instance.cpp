// An Instance sits between a service and the node's cluster::Cluster. Writes, waits and reads first
// check that the instance is still open, and are then forwarded. For a service that may hang, two
// helpers protect the node. A RevocableView is a read view whose transaction close() can end. The
// actor run_callbacks() gives the service's callbacks a thread of their own.
#include "actors/service_host/instance.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>
#include <fmt/format.h>

#include "actors/kit/errors.hpp"
#include "runtime/base/checksum.hpp"

namespace mainstay::service_host {

struct RunCallback {
  std::function<void()> run;
};

}  // namespace mainstay::service_host

MAINSTAY_OWN_MESSAGE(mainstay::service_host::RunCallback)

namespace mainstay::service_host {

namespace {

// The actor that runs a service's callbacks. It exits when neither the instance nor a pending call
// refers to it.
caf::behavior run_callbacks(caf::event_based_actor* self) {
  kit::route_errors(*self, "callbacks");
  return {[](const RunCallback& callback) { callback.run(); }};
}

// Calls `done` with an error. A callback that retries at once would be rejected again, and would
// recurse until the stack overflows. A nested call on the same thread therefore returns without
// calling `done`.
template <class Answer>
void reject_call(const Instance::Done<Answer>& done, const Error& error) {
  // `rejecting` detects a nested call. It points to `until_return`, which exists only while `done`
  // runs.
  thread_local std::weak_ptr<bool> rejecting;
  if (!rejecting.expired()) return;
  const auto until_return = std::make_shared<bool>();
  rejecting = until_return;
  done(Failure{error});
}

}  // namespace

std::string next_operation_id(const std::string& refused) {
  const Hash128 hash = xxh3_128(refused);
  return fmt::format("after-fence-{:016x}{:016x}", hash[0], hash[1]);
}

void Instances::begin(const std::shared_ptr<Instance>& instance) {
  const std::lock_guard lock{mutex_};
  current_ = instance;
  if (is_closed_) instance->close();
}

void Instances::close() {
  const std::lock_guard lock{mutex_};
  is_closed_ = true;
  if (const auto instance = std::exchange(current_, {}).lock()) instance->close();
}

std::vector<cluster::Branch> Instances::branches(const std::string& service) const {
  const std::lock_guard lock{mutex_};
  const auto instance = current_.lock();
  return instance ? instance->branches(service) : std::vector<cluster::Branch>{};
}

void Instance::close() {
  std::unique_lock lock{mutex_};
  is_closed_ = true;
  const auto views = std::exchange(views_, {});
  const caf::actor callbacks = std::exchange(callbacks_, nullptr);
  service_ = nullptr;
  worker_.reset();
  lock.unlock();
  children_->close();
  for (const auto& weak : views)
    if (const auto open = weak.lock()) open->revoke();
}

Result<void> Instance::check_open() const {
  if (is_closed_) return fail(Errc::not_ready, "this instance of the service has been stopped");
  return {};
}

cluster::Cluster& Instance::lend() {
  static std::mutex mutex;
  // The list is never freed, so that the references stay valid while the process exits.
  static auto* const lent = new std::vector<std::shared_ptr<Instance>>;
  if (!is_lent_.exchange(true)) {
    const std::lock_guard lock{mutex};
    lent->push_back(shared_from_this());
  }
  return *this;
}

caf::actor Instance::service_actor() const {
  const std::lock_guard lock{mutex_};
  return caf::actor_cast<caf::actor>(service_);
}

// --- the cluster ---

// Wraps `done` so that it runs on a separate thread if the service may hang. The cluster would
// otherwise call it on a thread that serves all of the node's clients.
template <class Answer>
Instance::Done<Answer> Instance::off_node_threads(Done<Answer> done) {
  if (!parts_.may_hang) return done;
  const caf::actor service = service_actor();
  const std::lock_guard lock{mutex_};
  if (!service || is_closed_) return done;
  if (!callbacks_) {
    callbacks_ = service->home_system().spawn<caf::detached>(run_callbacks);
    // An exception in a callback is a failure of the service.
    callbacks_->attach_functor([owner = service_](const caf::error& reason) {
      if (reason == caf::sec::runtime_error)
        if (const auto to = caf::actor_cast<caf::actor>(owner))
          caf::anon_send(to, caf::exit_msg{nullptr, reason});
    });
  }
  return [to = callbacks_, done = std::move(done)](Result<Answer> answer) mutable {
    caf::anon_send(to, RunCallback{std::bind_front(std::move(done), std::move(answer))});
  };
}

void Instance::add_fence_and_author(record::Command& command) const {
  command.checks.insert(command.checks.end(), parts_.fence.begin(), parts_.fence.end());
  command.author = parts_.author;
}

void Instance::submit_fenced(record::Command command, MonotonicTime deadline,
                             Done<record::Outcome> done, int derived_ids) {
  if (const auto open = check_open(); !open) return reject_call(done, open.error());
  // The fence's checks come last in the command, starting at this position.
  const std::size_t fence_at = command.checks.size() - parts_.fence.size();
  ++parts_.instances->commits;
  ++parts_.instances->commits_in_flight;
  // The callback keeps a copy of the command, in case it must be resent under another idempotency
  // key.
  record::Command again = command;
  parts_.cluster->submit(
      std::move(command), deadline,
      [self = shared_from_this(), fence_at, deadline, derived_ids, again = std::move(again),
       done = std::move(done)](Result<record::Outcome> outcome) mutable {
        --self->parts_.instances->commits_in_flight;
        const bool is_fenced = outcome && outcome->refused == Errc::precondition_failed &&
                               outcome->part == record::Part::check &&
                               outcome->position >= fence_at;
        // A replayed rejection may stem from an outdated instance that used the same key. The
        // command is resent under a derived key, so that this instance's own fence is checked.
        if (is_fenced && outcome->replayed && derived_ids < derived_ids_max) {
          again.operation = next_operation_id(again.operation);
          return self->submit_fenced(std::move(again), deadline, std::move(done), derived_ids + 1);
        }
        done(std::move(outcome));
        // The fence has rejected the command, so this instance counts as outdated and is stopped.
        if (const caf::actor service = is_fenced ? self->service_actor() : caf::actor{})
          caf::anon_send_exit(service, caf::exit_reason::user_shutdown);
      });
}

void Instance::submit(record::Command command, MonotonicTime deadline, Done<record::Outcome> done) {
  add_fence_and_author(command);
  submit_fenced(std::move(command), deadline, off_node_threads(std::move(done)));
}

void Instance::read_barrier(cluster::ReadNeed need, MonotonicTime deadline, Done<void> done) {
  done = off_node_threads(std::move(done));
  if (const auto open = check_open(); !open) return reject_call(done, open.error());
  parts_.cluster->read_barrier(need, deadline, std::move(done));
}

void Instance::wait_revision(record::Revision after, MonotonicTime deadline,
                             Done<record::Revision> done) {
  done = off_node_threads(std::move(done));
  if (const auto open = check_open(); !open) return reject_call(done, open.error());
  parts_.cluster->wait_revision(after, deadline, std::move(done));
}

Result<std::shared_ptr<const record::StateReader>> Instance::view() {
  TRY_ASSIGN(auto state, parts_.cluster->view());
  const std::lock_guard lock{mutex_};
  TRY(check_open());
  if (!parts_.may_hang) return state;
  auto revocable = make_revocable(std::move(state), *parts_.cluster);
  std::erase_if(views_, [](const auto& weak) { return weak.expired(); });
  views_.push_back(revocable);
  return revocable;
}

Result<record::Lookup> Instance::look_up(const std::string& collection, const std::string& key) {
  TRY(check_open());
  return parts_.cluster->look_up(collection, key);
}

// --- children ---

void Instance::adopt(const caf::actor& child, const std::string& label) {
  ++*parts_.instances->live_children;
  child->attach_functor([live = parts_.instances->live_children] { --*live; });
  children_->adopt(child, label);
}

void Instance::show_worker(WorkerProcess worker) {
  const std::lock_guard lock{mutex_};
  worker_ = std::move(worker);
}

std::vector<cluster::Branch> Instance::branches(const std::string& service) const {
  const std::lock_guard lock{mutex_};
  std::vector<cluster::Branch> all;
  if (worker_)
    all.push_back({service + "/worker", service, worker_->pid != 0 ? "running" : "stopped",
                   worker_->restarts, worker_->last_end, static_cast<std::uint64_t>(worker_->pid)});
  std::ranges::move(children_->branches(), std::back_inserter(all));
  return all;
}

}  // namespace mainstay::service_host
