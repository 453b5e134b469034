// A fake single-node backend for the API tests. It runs the real state machine in memory. A test
// can delay its responses, make it fail, and advance its clock.
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/json.hpp>

#include "runtime/api/access.hpp"
#include "runtime/api/api.hpp"
#include "runtime/integration/api/hub_application.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

class ManualClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return MonotonicTime{} + Millis{1'000'000} + passed; }
  WallTime wall() const override { return WallTime{} + Millis{1'700'000'000'000} + passed; }

  Millis passed{};
};

class FakeBackend final : public Backend {
 public:
  explicit FakeBackend(const ManualClock& clock) : clock_{clock} {
    cluster_view.cluster_version = record::version_floor;
  }

  Result<VersionPlan> plan_version(std::uint32_t) override { return version_plan; }
  void submit(record::Command command, MonotonicTime deadline,
              std::function<void(Result<record::Outcome>)> done) override {
    if (on_wait) on_wait();
    carry_out(std::move(command), deadline, done);
  }
  std::atomic<bool> is_overloaded{false};
  Result<void> admit_write(WriteSize) override {
    if (is_overloaded) return fail(Errc::busy, "planted");
    return {};
  }
  bool submit_briefly(record::Command& command, MonotonicTime deadline,
                      std::function<void(Result<record::Outcome>)>& done) override {
    if (!takes_time) carry_out(std::move(command), deadline, done);
    return !takes_time;
  }
  void carry_out(record::Command command, MonotonicTime deadline,
                 const std::function<void(Result<record::Outcome>)>& done) {
    last_deadline = deadline;
    commands.push_back(command);
    if (on_submit) on_submit();
    if (refusal) return done(Failure{*refusal});
    if (is_full) return done(fail(Errc::storage_full, "planted"));
    if (!command.actions.empty() && command.actions[0].collection == lost_collection)
      return done(fail(Errc::outcome_unknown, "lost"));
    record::Outcome outcome = apply(command);
    if (sends_twice) outcome = apply(std::move(command));
    done(std::move(outcome));
    wake();
  }

  void read_barrier(ReadNeed need, MonotonicTime deadline,
                    std::function<void(Result<void>)> done) override {
    last_deadline = deadline;
    needs.push_back(need);
    if (on_barrier) on_barrier();
    if (hold_barriers) return held_barriers.push_back(std::move(done));
    if (refusal) return done(Failure{*refusal});
    done({});
  }

  void wait_revision(record::Revision after, MonotonicTime deadline,
                     std::function<void(Result<record::Revision>)> done) override {
    waiters.push_back({after, deadline, std::move(done)});
    wake();
  }

  Result<std::shared_ptr<const record::StateReader>> view() override {
    if (on_wait) on_wait();
    ++views;
    if (view_refusal) return Failure{*view_refusal};
    return std::shared_ptr<const record::StateReader>{state};
  }

  Result<record::Lookup> look_up(const std::string& collection, const std::string& key) override {
    if (on_wait) on_wait();
    return find(collection, key);
  }
  Result<record::Lookup> glance(const std::string& collection, const std::string& key) override {
    if (takes_time) return fail(Errc::busy, "planted");
    return find(collection, key);
  }
  Result<record::Lookup> find(const std::string& collection, const std::string& key) {
    if (view_refusal) return Failure{*view_refusal};
    return record::Lookup{state->find_record(collection, key), state->counters().revision};
  }

  record::Revision revision() override { return state->counters().revision; }

  // Derives the result from `cluster_view`, which the test sets.
  cluster::Standing standing() override {
    cluster::Standing standing{
        is_started,          cluster_view.draining,         cluster_view.self,
        cluster_view.leader, cluster_view.role == "leader", {}};
    for (const MemberView& member : cluster_view.members)
      if (member.active || member.id == cluster_view.self) standing.active.push_back(member.id);
    standing.clock_difference_ms = clock_difference_ms;
    standing.cluster_version = cluster_view.cluster_version;
    return standing;
  }

  void administer(AdminCommand command, MonotonicTime deadline,
                  std::function<void(Result<std::string>)> done) override {
    last_deadline = deadline;
    admin.push_back(command);
    if (refusal) return done(Failure{*refusal});
    done(std::string{"done \"so\""});
  }

  Result<void> isolate_zone(const std::string& zone, std::uint32_t seconds) override {
    isolations.emplace_back(zone, seconds);
    return {};
  }

  Result<void> check_current() override {
    if (is_cut_off) return fail(Errc::not_ready, "planted");
    return {};
  }
  ClusterView cluster() override { return cluster_view; }
  std::shared_ptr<const cluster::NodeReports> node_reports() override {
    return std::make_shared<const cluster::NodeReports>(reports);
  }
  std::vector<Check> liveness() override { return live_checks; }
  std::vector<Check> readiness() override { return ready_checks; }
  void metrics(MonotonicTime, std::function<void(Result<std::string>)> done) override {
    if (refusal) return done(Failure{*refusal});
    done(std::string{"mainstay_up 1\n"});
  }
  std::string make_operation_id() override { return "made-" + std::to_string(++made); }

  // Applies a command directly, without adding it to `commands`.
  record::Outcome apply(record::Command command) {
    record::LogBatch batch;
    batch.wall_millis = sys::millis_of(clock_.wall());
    const auto version = static_cast<std::uint16_t>(apply_options().version);
    batch.batches.push_back({NodeId{1}, BootId{1}, 1, {std::move(command)}, version});
    const auto outcomes = record::apply(*state, declarations, state->counters().applied_index + 1,
                                        1, batch, apply_options());
    return outcomes.front().outcomes.front();
  }
  void declare(const std::string& name, const std::string& declaration = "{}") {
    record::Action action;
    action.kind = record::ActionKind::declare;
    action.collection = record::system_collection::collections;
    action.key = name;
    action.value = Bytes{declaration};
    record::Command command = record::single(std::move(action));
    command.operation = "declare-" + name + "-" + std::to_string(++declared);
    const auto outcome = apply(std::move(command));
    ASSERT_MSG(!outcome.refused, outcome.detail.c_str());
  }
  // Applies one log entry without commands, which advances background work such as building
  // indexes.
  void tick() {
    record::apply_nothing(*state, declarations, state->counters().applied_index + 1, 1,
                          apply_options());
  }

  void end_barriers() {
    hold_barriers = false;
    for (const auto& done : std::exchange(held_barriers, {})) done({});
  }

  // Completes each wait_revision() call for which a newer revision exists or the deadline has
  // passed.
  void wake() {
    std::deque<Waiter> waiting;
    waiting.swap(waiters);
    for (Waiter& waiter : waiting) {
      const record::Revision revision = state->counters().revision;
      if (revision > waiter.after || waiter.deadline <= clock_.monotonic())
        waiter.done(revision);
      else
        waiters.push_back(std::move(waiter));
    }
  }

  struct Waiter {
    record::Revision after;
    MonotonicTime deadline;
    std::function<void(Result<record::Revision>)> done;
  };

  std::shared_ptr<record::MemoryState> state = std::make_shared<record::MemoryState>();
  record::Declarations declarations;
  // If set, submit(), read_barrier(), administer() and metrics() fail with this error.
  std::optional<Error> refusal;
  // Writes to this collection are dropped, and report an unknown outcome.
  std::string lost_collection;
  bool is_full = false;  // If true, every write fails for lack of disk space.
  // If true, each command is applied twice, and the second outcome is returned.
  bool sends_twice = false;
  std::optional<Error> view_refusal;  // If set, view() and record lookups fail with this error.
  // If true, the non-blocking calls submit_briefly() and glance() always decline.
  bool takes_time = false;
  std::function<void()> on_submit, on_barrier;
  std::function<void()> on_wait;  // Called by each function that may block on a real node.
  bool hold_barriers = false;
  std::vector<std::function<void(Result<void>)>> held_barriers;
  std::vector<record::Command> commands;
  std::vector<ReadNeed> needs;
  std::vector<AdminCommand> admin;
  std::deque<Waiter> waiters;
  MonotonicTime last_deadline;
  ClusterView cluster_view;
  cluster::NodeReports reports;
  std::vector<std::pair<std::string, std::uint32_t>> isolations;
  VersionPlan version_plan;
  std::vector<Check> live_checks{{"ticks", true, ""}};
  std::vector<Check> ready_checks{{"leader", true, ""}, {"disk", true, ""}};
  bool is_started = true;
  std::int64_t clock_difference_ms = 0;
  bool is_cut_off = false;
  int views = 0;
  int made = 0;
  int declared = 0;

 private:
  record::ApplyOptions apply_options() const {
    return {.window_ms = limits::retention_window_ms,
            .version = std::min(cluster_view.cluster_version, record::newest_version())};
  }

  const ManualClock& clock_;
};

// Takes the place of the HTTP server's connection, and records the responses and stream pieces.
class Recorder final : public http::Exchange {
 public:
  void answer(http::Response response) override { answers.push_back(std::move(response)); }
  void stream(http::Response head, std::shared_ptr<http::BodySource> body) override {
    answers.push_back(std::move(head));
    source = std::move(body);
  }
  void post(std::function<void()> work) override { posted.push_back(std::move(work)); }

  void run() {
    while (!posted.empty()) {
      auto work = std::move(posted.front());
      posted.pop_front();
      work();
    }
  }
  // Requests the next piece of the stream. It is appended to `pieces` as soon as it is available.
  void pull() {
    source->next([this](const Bytes& piece) { pieces.emplace_back(piece.view()); });
    run();
  }

  std::vector<http::Response> answers;
  std::vector<std::string> pieces;
  std::shared_ptr<http::BodySource> source;
  std::deque<std::function<void()>> posted;
};

// The tests serve the hub's routes too, as a node does.
inline ApiOptions with_hub(HubOptions given = {}, ApiOptions options = {}) {
  options.application = hub_application(std::move(given));
  return options;
}

inline ApiOptions without_auth() {
  ApiOptions options = with_hub();
  options.auth_enabled = false;
  return options;
}

inline constexpr const char* a1 = "/v1/collections/orders/records/A-1";

inline ApiOptions with_auth(std::string_view bootstrap_token) {
  ApiOptions options = with_hub();
  options.bootstrap_token_hash = hash_of_token(bootstrap_token);
  return options;
}

// Sends requests through the router, as the server would.
class ApiFixture {
 public:
  explicit ApiFixture(const ApiOptions& options = without_auth()) {
    add_routes(router, backend, clock, options);
  }
  // Releases the streams, as the server does when a client disconnects. This breaks a reference
  // cycle: a stream holds its call, which holds the exchange.
  ~ApiFixture() {
    for (const auto& recorder : begun_) recorder->source.reset();
  }
  ApiFixture(const ApiFixture&) = delete;
  ApiFixture& operator=(const ApiFixture&) = delete;

  using Fields = std::vector<std::pair<std::string, std::string>>;
  std::shared_ptr<Recorder> begin(http::Method method, const std::string& target,
                                  const std::string& body = "", const Fields& fields = {}) {
    auto recorder = std::make_shared<Recorder>();
    begun_.push_back(recorder);
    http::Request request;
    request.method = method;
    request.target = target;
    request.from = "10.0.0.9:4711";
    if (!body.empty()) request.body = Bytes{body};
    for (const auto& [name, value] : fields) request.headers.add(name, value);
    router(std::move(request), http::Responder{recorder});
    recorder->run();
    return recorder;
  }
  http::Response ask(http::Method method, const std::string& target, const std::string& body = "",
                     const Fields& fields = {}) {
    const auto recorder = begin(method, target, body, fields);
    ASSERT_MSG(recorder->answers.size() == 1, "one request, one answer");
    return recorder->answers.front();
  }

  // Returns the consistency levels that the reads so far have requested.
  std::vector<ReadLevel> levels() const {
    std::vector<ReadLevel> all;
    all.reserve(backend.needs.size());
    for (const ReadNeed& need : backend.needs) all.push_back(need.level);
    return all;
  }
  static std::string header(const http::Response& response, std::string_view name) {
    for (const auto& [key, value] : response.headers)
      if (key == name) return value;
    return {};
  }
  static boost::json::object body_of(const http::Response& response) {
    return boost::json::parse(response.body.view()).as_object();
  }
  static boost::json::array items_of(const http::Response& response, std::string_view member) {
    return body_of(response).at(member).as_array();
  }
  static std::string text_of(const http::Response& response, std::string_view member) {
    const auto body = body_of(response);
    const auto* value = body.if_contains(member);
    return value != nullptr && value->is_string() ? std::string{value->as_string()} : "";
  }
  // Returns the last part of the problem type, or an empty string if the response is not an error.
  static std::string problem_of(const http::Response& response) {
    if (response.content_type != "application/problem+json") return {};
    return text_of(response, "type").substr(8);
  }

  ManualClock clock;
  FakeBackend backend{clock};
  http::Router router;

 private:
  std::vector<std::shared_ptr<Recorder>> begun_;
};

}  // namespace mainstay::api
