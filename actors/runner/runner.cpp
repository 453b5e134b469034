// The runner is the built-in service that runs one shard of durable actors. It connects
// actor::Shard, which queues the calls, and actor::Worker, the process that runs the user's
// program, to the cluster. A turn is one run of an actor's handler. The runner commits turns in
// batches, and returns to its mailbox after each batch.
//
// Calls arrive from the router, the actor that sends each call to its shard's node. Stored messages
// and the actors' timers are records, which the runner finds with a scan. Work then proceeds in
// these steps:
//
//   1. on_run_call() or scan() gives the work to the shard, and proceed() sends RunBatch.
//   2. on_run_batch() lets the shard run the turns, and submits their writes.
//   3. on_batch_finished() passes the outcome to the shard, and proceed() sends the replies.
//
// Four timers of its own drive the runner:
//
//   tend    Keeps the worker process running and reports metrics.
//   scan    Starts the next scan.
//   retry   Resumes work whose retry delay has passed.
//   due     Starts a read barrier when an actor's timer is due.
#include <algorithm>
#include <future>
#include <stdexcept>
#include <utility>

#include <caf/actor_registry.hpp>
#include <caf/send.hpp>

#include "actors/kit/deadline.hpp"
#include "actors/router/router_api.hpp"
#include "actors/runner/runner_api.hpp"
#include "actors/runner/runner_metrics.hpp"
#include "actors/service_host/supervision.hpp"
#include "runtime/actor/attached_worker.hpp"
#include "runtime/actor/checked_program.hpp"
#include "runtime/actor/shard.hpp"
#include "runtime/actor/worker.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::runner {

struct RunBatch {};
// Signals a write to a collection that the shard reads its input from.
struct InputChanged {};
// The outcome of a submitted batch. The runner submits directly to the cluster instead of through
// Self::submit, because the service host would report each rejected turn as a lost write of the
// service.
struct BatchFinished {
  std::uint64_t ticket = 0;
  Result<record::Outcome> outcome;
};

}  // namespace mainstay::runner

MAINSTAY_OWN_MESSAGE(mainstay::runner::BatchFinished)
MAINSTAY_OWN_MESSAGE(mainstay::runner::InputChanged)
MAINSTAY_OWN_MESSAGE(mainstay::runner::RunBatch)

namespace mainstay::runner {

namespace {

constexpr Millis commit_within{5'000};
constexpr Millis catch_up_within{2'000};
// The minimum time between scans for stored messages and timers. A scan reads all waiting messages,
// so the pause is longer on a busy node.
constexpr Millis scan_pause{20}, busy_scan_pause{100};
// The node counts as busy if it applies more than one revision in this time.
constexpr Millis busy_revision_every{2};
constexpr Millis idle_scan_every{1'000};
// The intervals of tend(). The shorter one applies while the worker process is starting.
constexpr Millis tend_every{250}, tend_start_every{5};

// The runner also serves as the shard's access to the records and as its clock, which is why the
// constructor passes `*this` to the shard twice.
class Runner final : actor::Records, sys::Clock {
 public:
  static Result<void> check(const json::Value& settings) {
    TRY(actor::parse_settings(settings));
    return {};
  }

  explicit Runner(service::Self& self)
      : self_{self},
        cluster_{self.cluster()},
        host_{service_host::supervision_of(self)},
        kind_{placement::definition_name(self.service())},
        settings_{service::must(actor::parse_settings(self.settings()))},
        worker_{kind_, settings_, host_.definition().directory,
                std::bind_front(&service::Self::log, &self)},
        program_{worker_, sys::Path{host_.definition().directory} / actor::attachment_name(kind_),
                 std::bind_front(&Runner::hold, this)},
        shard_{{kind_, host_.definition().shard, host_.definition().shards, settings_.follow},
               *this,
               program_,
               *this} {}

  caf::behavior make_behavior() {
    watch_ = host_.watches().add(shard_.inputs(),
                                 [to = self_.address()] { send_to(to, InputChanged{}); });
    tend();
    scan();
    return {
        [this](router::RunCall& request) { on_run_call(request); },
        [this](const RunBatch&) { on_run_batch(); },
        [this](const BatchFinished& finished) { on_batch_finished(finished); },
        [this](const InputChanged&) { scan_soon(is_busy_ ? busy_scan_pause : scan_pause); },
        [this](const service::Reached& reached) { on_reached(reached); },
        [this](const service::Timer& timer) { on_timer(timer.name); },
    };
  }

 private:
  MonotonicTime monotonic() const override { return kit::now_of(self_); }
  WallTime wall() const override { return self_.wall(); }
  Result<record::Lookup> look_up(const std::string& collection, const std::string& key) override {
    return cluster_.look_up(collection, key);
  }
  Result<std::shared_ptr<const record::StateReader>> view() override { return self_.view(); }
  // Blocks until this node has applied every write that was acknowledged before the call.
  Result<void> catch_up() override {
    const auto promise = std::make_shared<std::promise<Result<void>>>();
    auto reached = promise->get_future();
    cluster_.read_barrier({}, monotonic() + catch_up_within, [promise](Result<void> result) {
      promise->set_value(std::move(result));
    });
    if (reached.wait_for(catch_up_within) == std::future_status::ready) return reached.get();
    return fail(Errc::not_ready, "the leader did not respond in time");
  }

  template <class Message>
  static void send_to(const caf::actor_addr& address, Message message) {
    if (const auto to = caf::actor_cast<caf::actor>(address))
      caf::anon_send(to, std::move(message));
  }

  void on_run_call(router::RunCall& request) {
    const std::uint64_t id = request.call.id;
    shard_.call(std::move(request.call),
                [this, id, origin = request.origin](wire::ActorReply reply) {
                  reply.id = id;
                  answered_.replies.emplace_back(origin, std::move(reply));
                });
    proceed();
  }

  void on_run_batch() {
    is_batch_requested_ = false;
    if (auto submission = shard_.next()) submit(*std::move(submission));
    if (!program_.is_ready()) tend();
    proceed();
  }

  void submit(actor::Shard::Submission submission) {
    submission.command.operation = cluster_.make_operation_id();
    if (const auto valid = record::validate(submission.command); !valid)
      return on_batch_finished({submission.ticket, Failure{valid.error()}});
    cluster_.submit(
        std::move(submission.command), monotonic() + commit_within,
        [to = self_.address(), ticket = submission.ticket](Result<record::Outcome> outcome) {
          send_to(to, BatchFinished{ticket, std::move(outcome)});
        });
  }

  void on_batch_finished(const BatchFinished& finished) {
    // finish() returns true if a scan is likely to find more work.
    if (shard_.finish(finished.ticket, finished.outcome)) scan_soon();
    proceed();
  }

  // Handles the end of a read barrier. The barrier's ticket is the wall time at which it began, so
  // on success this node has applied everything that was committed before that time.
  void on_reached(const service::Reached& reached) {
    is_reaching_ = false;
    if (reached.reached) current_millis_ = reached.ticket;
    scan_soon();
  }

  void on_timer(const std::string& name) {
    if (name == "tend") tend();
    if (name == "scan") scan();
    if (name == "retry") retry_at_.reset();
    // An actor's timer must not overtake messages that were committed before it was due. A read
    // barrier therefore first makes sure that this node has applied them.
    if (name == "due" && !std::exchange(is_reaching_, true))
      self_.reach(sys::millis_of(wall()), catch_up_within);
    proceed();
  }

  // Sends pending replies and schedules further work. RunBatch goes to the end of the mailbox, so
  // that calls that are already waiting join the batch.
  void proceed() {
    if (!answered_.replies.empty()) send_to(router_, std::exchange(answered_, {}));
    if (shard_.has_work() && !std::exchange(is_batch_requested_, true))
      self_.send(&self_, RunBatch{});
    if (const auto retry = shard_.next_retry(); retry && retry != retry_at_) {
      retry_at_ = retry;
      self_.set_timer("retry",
                      std::max(std::chrono::ceil<Millis>(*retry - monotonic()), scan_pause));
    }
  }

  // Moves the next scan forward to `pause` after the last scan, unless it is already due sooner.
  void scan_soon(Millis pause = scan_pause) {
    if (pause >= scan_after_) return;
    scan_after_ = pause;
    self_.set_timer("scan", std::chrono::ceil<Millis>(scanned_at_ + pause - monotonic()));
  }

  // Lets the shard search the records for stored messages and timers, and schedules the next scan.
  // It also sets `is_busy_` from the number of revisions since the last scan.
  void scan() {
    self_.set_timer("scan", idle_scan_every);
    const auto elapsed = monotonic() - scanned_at_;
    scanned_at_ += elapsed;
    scan_after_ = idle_scan_every;
    const record::Revision before = std::exchange(scanned_revision_, cluster_.revision());
    is_busy_ =
        scanned_revision_ - before > static_cast<record::Revision>(elapsed / busy_revision_every);
    // Arm the watch before the view opens, so that any later write triggers InputChanged.
    watch_->is_armed = true;
    const auto state = self_.view();
    if (!state) return scan_soon(busy_scan_pause);
    shard_.scan(**state, current_millis_);
    // Only a timer that is due before the next scan is scheduled. The next scan finds later timers
    // again, and so also picks up changes of the cluster time.
    if (const std::uint64_t due = shard_.next_timer_millis();
        due <= sys::millis_of(wall() + idle_scan_every))
      self_.set_timer("due", WallTime{Millis{due + 1}});
    if (shard_.is_behind_feed()) scan_soon(busy_scan_pause);
  }

  // Returns how to start the worker process. If the latest validated definition has other settings
  // than this runner, the service host is about to replace the runner. The result is then empty, so
  // that no process starts.
  actor::Launch launch() const {
    if (!host_.definition().program) return {settings_.program};
    const auto current = host_.definition().program->current();
    const json::Value* settings = current->definition.find("settings");
    return settings != nullptr && *settings == self_.settings() ? current->launch : actor::Launch{};
  }

  // Is called while a turn waits for `mainstay actor run`, for example at a breakpoint. Returns
  // whether to keep waiting.
  bool hold(Millis waited) {
    if (waited > settings_.turn_within)
      host_.show_progress(
          waited,
          "a turn is held in the process of `mainstay actor run`. Continue or end that process",
          {});
    return host_.hold(true);
  }

  // Keeps the worker process running, reports metrics, and registers with the router once the
  // worker is ready.
  void tend() {
    report();
    host_.hold(false);
    const bool is_attached = program_.tend();
    if (std::exchange(was_attached_, is_attached) != is_attached)
      self_.log(LogLevel::info, is_attached ? "`mainstay actor run` takes over the turns"
                                            : "`mainstay actor run` has ended");
    if (const auto tended = is_attached ? Result<void>{} : worker_.tend(launch()); !tended)
      throw std::runtime_error{tended.error().message};
    const bool is_starting = is_attached ? !program_.is_ready() : worker_.is_starting();
    self_.set_timer("tend", is_starting ? tend_start_every : tend_every);
    const int pid = is_attached ? program_.pid() : worker_.pid();
    host_.show_worker({pid, worker_.restarts(), worker_.last_end()});
    const auto current = self_.system().registry().get<caf::actor>(router::registry_name);
    if (!program_.is_ready() || !current || current == router_) return;
    router_ = current.address();
    send_to(router_, router::RunnerStarted{self_.service(), caf::actor_cast<caf::actor>(&self_)});
  }

  void report() {
    const actor::Shard::Report news = shard_.take_report();
    for (const std::string& warning : news.warnings) self_.log(LogLevel::warn, warning);
    const actor::Shard::Deferred deferred = shard_.deferred();
    host_.show_progress(std::max(shard_.lag(), deferred.longest), shard_.stuck(), deferred.reasons);
    metrics_.add(news);
    metrics_.show(shard_.lag(), deferred.actors, worker_.restarts());
  }

  service::Self& self_;
  // This interface adds conditions to each write, which fail once the shard has been assigned to
  // another node or the other region has taken over.
  cluster::Cluster& cluster_;
  // The service host's interface for the definition, write notifications and status.
  service_host::Supervision& host_;
  const std::string kind_;
  const actor::Settings settings_;
  actor::Worker worker_;
  // Passes the turns to `worker_`, or to the process of `mainstay actor run`.
  actor::AttachedWorker program_;
  actor::Shard shard_;

  caf::actor_addr router_;
  // The replies that proceed() has yet to send to the router.
  router::CallsAnswered answered_;
  // The replica has applied everything that was committed before this wall time.
  std::uint64_t current_millis_ = 0;
  MonotonicTime scanned_at_;
  std::optional<MonotonicTime> retry_at_;
  // The time between the last scan and the scheduled next scan.
  Millis scan_after_{0};
  record::Revision scanned_revision_ = 0;
  // Sends InputChanged after a write to one of the shard's input collections.
  std::shared_ptr<cluster::Watches::Watch> watch_;
  bool is_batch_requested_ = false, is_busy_ = false, was_attached_ = false;
  // True while a read barrier is pending.
  bool is_reaching_ = false;
  RunnerMetrics metrics_{self_, host_.registry(), kind_};
};

}  // namespace

void add_kind(service::Kinds& kinds) {
  kinds.add<Runner>(placement::actor_kind);
}

}  // namespace mainstay::runner
