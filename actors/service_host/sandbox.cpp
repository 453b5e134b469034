#include "actors/service_host/sandbox.hpp"

#include <algorithm>
#include <utility>

#include <caf/scheduler/test_coordinator.hpp>

#include "actors/kit/actor_system.hpp"
#include "actors/kit/errors.hpp"
#include "actors/service_host/hosted.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::service {

namespace {

constexpr NodeId only_node{1};
constexpr WallTime sandbox_epoch{std::chrono::sys_days{std::chrono::year{2030} / 1 / 1}};

using TestScheduler = caf::scheduler::test_coordinator;

class SandboxClock final : public sys::Clock {
 public:
  explicit SandboxClock(TestScheduler& scheduler)
      : scheduler_{scheduler}, start_{scheduler.clock().now()} {}

  MonotonicTime monotonic() const override { return scheduler_.clock().now(); }
  WallTime wall() const override { return sandbox_epoch + (monotonic() - start_); }

 private:
  TestScheduler& scheduler_;
  const MonotonicTime start_;
};

// A cluster of one node that applies each command at once.
class MemoryCluster final : public cluster::Cluster {
 public:
  explicit MemoryCluster(const sys::Clock& clock) : clock_{clock} {}

  void submit(record::Command command, MonotonicTime,
              std::function<void(Result<record::Outcome>)> done) override {
    done(apply(std::move(command)));
  }
  void read_barrier(cluster::ReadNeed, MonotonicTime,
                    std::function<void(Result<void>)> done) override {
    done({});
  }
  // Ignores the deadline. Only a write ends the wait, so a long run() of an idle service costs
  // nothing.
  void wait_revision(record::Revision after, MonotonicTime,
                     std::function<void(Result<record::Revision>)> done) override {
    if (revision() > after) return done(revision());
    waiting_.push_back(std::move(done));
  }
  Result<std::shared_ptr<const record::StateReader>> view() override {
    return std::shared_ptr<const record::StateReader>{state_};
  }
  Result<record::Lookup> look_up(const std::string& collection, const std::string& key) override {
    return record::Lookup{state_->find_record(collection, key), revision()};
  }
  record::Revision revision() override { return state_->counters().revision; }
  cluster::Standing standing() override {
    // This node has started, is not draining, and is the leader and the only active node.
    cluster::Standing alone{true, false, only_node, only_node, true, {only_node}};
    alone.cluster_version = record::newest_version();
    return alone;
  }
  std::string make_operation_id() override { return "sandbox-" + std::to_string(++operations_); }

  record::Outcome apply(record::Command command) {
    const record::Revision before = revision();
    record::LogBatch batch;
    batch.wall_millis = sys::millis_of(clock_.wall());
    const auto version = static_cast<std::uint16_t>(record::newest_version());
    batch.batches.push_back({only_node, BootId{1}, 1, {std::move(command)}, version});
    const auto outcomes =
        record::apply(*state_, declarations_, state_->counters().applied_index + 1, 1, batch,
                      {.window_ms = limits::retention_window_ms, .version = version});
    if (revision() > before)
      for (const auto& done : std::exchange(waiting_, {})) done(revision());
    return outcomes.front().outcomes.front();
  }
  const record::StateReader& state() const { return *state_; }

 private:
  const sys::Clock& clock_;
  const std::shared_ptr<record::MemoryState> state_ = std::make_shared<record::MemoryState>();
  record::Declarations declarations_;
  std::vector<std::function<void(Result<record::Revision>)>> waiting_;
  std::uint64_t operations_ = 0;
};

}  // namespace

struct Sandbox::Impl {
  // Pending timers must be cancelled. They keep exited actors alive, and the actor system's
  // destructor waits for all actors.
  ~Impl() {
    stop();
    scheduler.clock().cancel_all();
    scheduler.run();
  }

  void start(std::shared_ptr<const service_host::Definition> definition) {
    auto definitions = std::make_shared<service_host::Definitions>();
    definitions->usable.push_back(std::move(definition));
    service_host::HostedParts parts;
    parts.node = only_node;
    parts.cluster = &cluster;
    parts.clock = &clock;
    parts.random = &random;
    parts.registry = &registry;
    parts.hold_log = [](const std::string&, std::uint64_t) {};
    parts.threads = false;
    parts.call_actor = [this](const wire::ActorCall& call, MonotonicTime, const auto& done) {
      done(reply_to(call));
    };
    service = service_host::services_of([definitions] { return definitions; }, parts)()->usable[0];
    failure->clear();
    supervisor = kit::spawn_supervisor(
        system, service->supervise({epoch, std::make_shared<std::atomic<bool>>(false)}));
    supervisor->attach_functor([failure = failure](const caf::error& reason) {
      if (!kit::is_normal(reason)) *failure = kit::text_of(reason);
    });
  }

  wire::ActorReply reply_to(const wire::ActorCall& call) const {
    const auto faked = replies.find(call.kind);
    if (faked == replies.end() || !faked->second) return {Errc::not_leader, ""};
    const auto reply =
        faked->second({call.kind, call.key, call.method, must(json::parse(call.body))});
    if (!reply && reply.error().code == Errc::internal)
      return {.error = Errc::conflict, .text = reply.error().message, .has_failed = true};
    if (!reply) return {reply.error().code, reply.error().message};
    return {std::nullopt, json::to_text(*reply)};
  }

  void stop() {
    if (supervisor) caf::anon_send_exit(supervisor, caf::exit_reason::user_shutdown);
    supervisor = nullptr;
    scheduler.run();
  }

  std::vector<cluster::dead_letters::Letter> letters() const {
    std::vector<cluster::dead_letters::Letter> all;
    if (!service) return all;
    cluster::dead_letters::scan(cluster.state(), service->name, "", [this, &all](auto letter) {
      all.push_back(cluster::dead_letters::with_values(cluster.state(), std::move(letter)));
      return true;
    });
    return all;
  }

  kit::ActorSystemConfig config{{.networking = false, .virtual_time = true}};
  caf::actor_system system{config};
  TestScheduler& scheduler = dynamic_cast<TestScheduler&>(system.scheduler());
  SandboxClock clock{scheduler};
  MemoryCluster cluster{clock};
  SeededRandom random{1};
  metrics::Registry registry;
  std::map<std::string, Reply> replies;  // The faked actors, by kind.
  std::uint64_t epoch = 0;
  service_host::ServicePtr service;
  caf::actor supervisor;
  std::shared_ptr<std::string> failure = std::make_shared<std::string>();
};

Sandbox::Sandbox() : impl_{std::make_unique<Impl>()} {
  for (const auto& [name, declaration] : service_host::collections()) declare(name, declaration);
}

Sandbox::~Sandbox() = default;

void Sandbox::start(AddServices add, const std::string& kind, const std::string& settings) {
  Kinds kinds;
  add(kinds);
  auto definition = std::make_shared<service_host::Definition>();
  definition->name = definition->kind = kind;
  definition->settings = must(json::parse(settings));
  // Zero disables the liveness probe.
  definition->answers_within = Millis{0};
  definition->made_by = must(kinds.find(kind));
  must(definition->made_by.check(definition->settings));
  impl_->stop();
  // Assign the service to the only node with a fresh epoch, as the leader would. Every write of the
  // service checks this record.
  placement::Placement row;
  row.name = kind;
  row.node = only_node.value;
  row.epoch = ++impl_->epoch;
  commit(record::single(
      record::put_action(placement::services.placed, kind, to_value(placement::services, row))));
  impl_->start(std::move(definition));
  run();
}

// Runs the actors and fires their timers until `time` has passed. The clock jumps from one timer to
// the next, because a timer's handler may set another timer.
void Sandbox::run(Millis time) {
  auto& clock = impl_->scheduler.clock();
  const MonotonicTime end = clock.now() + time;
  impl_->scheduler.run();
  while (clock.has_pending_timeout() && clock.schedule().begin()->first <= end) {
    clock.trigger_timeout();
    impl_->scheduler.run();
  }
  clock.current_time = end;
}

WallTime Sandbox::now() const {
  return impl_->clock.wall();
}

void Sandbox::declare(const std::string& collection, const std::string& declaration) {
  commit(record::declare_rows(collection, declaration));
}

void Sandbox::put(const std::string& collection, const std::string& key, const std::string& value) {
  commit(record::single(record::put_action(collection, key, must(json::parse(value)))));
}

void Sandbox::remove(const std::string& collection, const std::string& key) {
  commit(record::single(record::remove_action(collection, key)));
}

void Sandbox::post(const std::string& ledger, const std::string& id, const std::string& entry) {
  commit(record::single(record::post_action(ledger, id, must(json::parse(entry)))));
}

void Sandbox::commit(record::Command command) {
  if (command.operation.empty()) command.operation = impl_->cluster.make_operation_id();
  must(record::validate(command));
  const record::Outcome outcome = impl_->cluster.apply(std::move(command));
  if (outcome.refused) throw std::runtime_error{to_string(Error{*outcome.refused, outcome.detail})};
}

std::optional<std::string> Sandbox::get(const std::string& collection,
                                        const std::string& key) const {
  const auto value = record::find_value(view(), collection, key);
  if (!value) return std::nullopt;
  return json::to_text(*value);
}

const record::StateReader& Sandbox::view() const {
  return impl_->cluster.state();
}

void Sandbox::fake_actors(const std::string& kind, Reply reply) {
  declare(cluster::mail::collection_of(kind), cluster::mail::declaration);
  impl_->replies[kind] = std::move(reply);
}

std::vector<ActorMessage> Sandbox::messages_for(const std::string& kind,
                                                const std::string& key) const {
  namespace mail = cluster::mail;
  std::vector<ActorMessage> all;
  mail::scan(view(), kind, queue_prefix(mail::Lane::message, mail::slot_of(key)),
             [this, &all, &kind, &key](std::string_view, std::string_view name) {
               const auto row = mail::find(view(), kind, std::string{name});
               if (row && mail::address_of(name).key == key)
                 all.push_back({kind, key, row->method, must(json::parse(row->body))});
               return true;
             });
  return all;
}

std::vector<Sandbox::DeadLetter> Sandbox::dead_letters() const {
  std::vector<DeadLetter> all;
  for (auto& letter : impl_->letters())
    all.push_back({std::move(letter.change), std::move(letter.error)});
  return all;
}

void Sandbox::retry_dead_letters() {
  for (auto& letter : impl_->letters()) commit(cluster::dead_letters::retry(std::move(letter)));
}

std::string Sandbox::problem() const {
  if (!impl_->service || !impl_->failure->empty()) return *impl_->failure;
  const placement::Progress progress = impl_->service->progress();
  return progress.stuck.empty() ? progress.last_rejection : progress.stuck;
}

std::string Sandbox::metrics() const {
  return impl_->registry.text();
}

}  // namespace mainstay::service
