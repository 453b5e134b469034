#include "tests/harness/workload.hpp"

#include <charconv>

#include "runtime/record/state_machine.hpp"
#include "tests/harness/audit.hpp"
#include "tests/harness/collections.hpp"
#include "tests/harness/outcomes.hpp"
#include "tests/harness/violation.hpp"

namespace mainstay::harness {

using record::ActionKind;
using record::Command;
using record::CommandKind;
using record::Outcome;

namespace {

std::uint64_t number_in(std::string_view json) {
  std::uint64_t number = 0;
  if (json.size() > 1) std::from_chars(json.data() + 1, json.data() + json.size(), number);
  return number;
}

}  // namespace

struct Workload::Client {
  std::uint32_t number = 0;
};

// The state of one call, from the first attempt until the response arrives or the client gives up.
struct Workload::Running {
  enum class Kind { stock_write, stock_read, command };
  Client* client = nullptr;  // Null for a call started by run_steps(), probe() or read_all().
  Kind kind = Kind::command;
  std::uint32_t key = 0;  // The number of the key in the `stock` collection.
  Call call;
  Command command;
  SimTime give_up = 0;
  // The newest revision that had been acknowledged when the call began.
  record::Revision acknowledged_before = 0;
  bool fenced = false;
  bool over = false;
  std::function<void()> on_answer;
};

Workload::Workload(SimWorld world, const Plan& plan, std::function<SimNode*()> pick)
    : world_{world},
      plan_{plan},
      pick_{std::move(pick)},
      requests_{world.random, world.model, !plan.bulk, plan.churn_percent} {}

Workload::~Workload() = default;

void Workload::start() {
  // Nothing can be written before its collection is declared.
  run_steps("setup", Requests::setup(), [this] {
    for (std::uint32_t i = 0; i < plan_.clients; ++i) {
      clients_.push_back(std::make_unique<Client>(Client{i + 1}));
      Client* client = clients_.back().get();
      world_.scheduler.after(world_.random.between(0, 100 * sim_ms),
                             [this, client] { begin(*client); });
    }
    if (plan_.bulk) run_steps("bulk", Requests::bulk(), [] {});
  });
  for (std::uint32_t i = 0; i < plan_.readers; ++i) {
    readers_.push_back(std::make_unique<FeedReader>(world_, i + 1, pick_));
    readers_.back()->start();
  }
}

// Runs the commands in order and then calls `then`. Each command is retried until it gets a
// response.
void Workload::run_steps(std::string name, std::vector<Command> steps, std::function<void()> then) {
  if (steps.empty() || stopped_) return then();
  Command command = std::move(steps.front());
  steps.erase(steps.begin());
  command.operation = name + "-" + std::to_string(steps.size());
  command.request_hash = {4, steps.size()};
  const RunningPtr running = make_command(std::move(command));
  running->give_up = world_.scheduler.now() + 3600 * sim_second;
  running->on_answer = [this, name, steps = std::move(steps), then = std::move(then)] {
    run_steps(name, steps, then);
  };
  attempt(running);
}

void Workload::stop() {
  stopped_ = true;
  for (const auto& reader : readers_) reader->stop();
}

bool Workload::idle() const {
  return under_way_ == 0;
}

std::uint64_t Workload::changes_read() const {
  std::uint64_t sum = 0;
  for (const auto& reader : readers_) sum += reader->changes();
  return sum;
}

// --- calls ---

void Workload::begin(Client& client) {
  if (stopped_) return;
  RunningPtr running;
  if (world_.random.between(0, 99) < plan_.stock_percent) {
    const auto key = static_cast<std::uint32_t>(world_.random.between(1, plan_.keys));
    running = make_stock_call(key, world_.random.between(0, 99) < 60);
    running->call.label = "client " + std::to_string(client.number);
  } else {
    running = make_command(requests_.draw(next_call_ + 1));
  }
  running->client = &client;
  attempt(running);
}

Workload::RunningPtr Workload::make_call() {
  auto running = std::make_shared<Running>();
  running->call.called = world_.scheduler.now();
  running->give_up = world_.scheduler.now() + 3 * sim_second;
  running->acknowledged_before = newest_acknowledged_;
  ++next_call_;
  ++under_way_;
  return running;
}

Workload::RunningPtr Workload::make_command(Command command) {
  RunningPtr running = make_call();
  running->command = std::move(command);
  const Result<void> valid = record::validate(running->command);
  if (!valid) throw Violation{"requests are valid", to_string(valid.error())};
  return running;
}

Workload::RunningPtr Workload::make_stock_call(std::uint32_t key, bool write) {
  RunningPtr running = make_call();
  running->key = key;
  running->kind = write ? Running::Kind::stock_write : Running::Kind::stock_read;
  if (write) write_stock(*running);
  return running;
}

void Workload::write_stock(Running& running) {
  Random& random = world_.random;
  const std::uint64_t number = next_call_;
  const bool remove = random.between(0, 9) == 0;
  running.call.kind = remove ? Call::Kind::remove : Call::Kind::put;
  running.call.value = remove ? 0 : number;
  record::Action action{
      remove ? ActionKind::remove : ActionKind::put, names::stock, key_name(running.key), {}};
  if (!remove)
    action.value = Bytes{"\"" + std::to_string(number) + ":" +
                         std::string(random.between(0, plan_.value_bytes_max), 'x') + "\""};
  record::Condition condition;
  const std::uint64_t demand = random.between(0, 9);
  const record::Version seen = seen_version_[running.key];
  if (demand < 3 && seen != 0) {
    running.call.demand = Call::Demand::version_is;
    running.call.demanded_version = seen;
    condition.version_is = seen;
  } else if (demand == 3 && !remove) {
    running.call.demand = Call::Demand::must_be_absent;
    condition.must_be_absent = true;
  } else if (demand == 4) {
    running.call.demand = Call::Demand::must_exist;
    condition.must_exist = true;
  }
  running.command = record::single(std::move(action), std::move(condition));
  running.command.operation = "op-" + std::to_string(number);
  running.command.request_hash = {1, number};
}

void Workload::attempt(const RunningPtr& running) {
  if (running->over) return;
  if (world_.scheduler.now() >= running->give_up) {
    finish(running);
    return;
  }
  if (SimNode* node = pick_()) {
    if (running->kind == Running::Kind::stock_read)
      attempt_read(running, *node);
    else
      node->submit(running->command,
                   [this, running](const Outcome& outcome) { on_outcome(running, outcome); });
  }
  const bool client = running->client != nullptr;
  if (client && !running->fenced && running->kind != Running::Kind::stock_read &&
      world_.random.between(0, 99) < plan_.fence_percent)
    fence(running);
  world_.scheduler.after(world_.random.between(100 * sim_ms, 500 * sim_ms),
                         [this, running] { attempt(running); });
}

// --- writes ---

// Stores the outcome, and checks that all responses for one operation are equal, including the
// response to a fence. With a short retention window, the cluster may forget the operation between
// two responses. In that case only the model checks the outcome.
void Workload::remember(const Running& running, const Outcome& outcome) {
  const std::string& operation = running.command.operation;
  const auto [at, first] = acknowledged_.try_emplace(operation, outcome);
  if (!first && !plan_.short_window && !same_answer(at->second, outcome))
    throw Violation{
        "one operation, one answer",
        operation + " was answered " + describe(at->second) + " and " + describe(outcome)};
  if (outcome.revision == 0) return;
  if (world_.model.commit(outcome.revision).operation != operation)
    throw Violation{"acknowledged is in the timeline", operation};
  if (outcome.revision <= running.acknowledged_before && !plan_.short_window)
    throw Violation{"linearizable", operation + " took effect before it was called"};
  newest_acknowledged_ = std::max(newest_acknowledged_, outcome.revision);
}

void Workload::on_outcome(const RunningPtr& running, const Outcome& outcome) {
  remember(*running, outcome);
  if (running->over) return;
  const record::Version version =
      outcome.results.empty() ? outcome.found_version : outcome.results.front().version;
  world_.trace.mark("outcome", version, outcome.refused.has_value() ? 1 : 0);
  running->call.answered = world_.scheduler.now();
  running->call.version = version;
  // A call is left out of the history if it was fenced, or if it was rejected because the
  // collection had not been declared yet.
  const bool fenced = outcome.refused == Errc::operation_fenced;
  const bool of_the_record =
      outcome.refused == Errc::precondition_failed || running->call.kind == Call::Kind::remove;
  if (!outcome.refused)
    running->call.answer = Call::Answer::done;
  else if (of_the_record && !fenced)
    running->call.answer = Call::Answer::refused;
  if (running->kind == Running::Kind::stock_write && version != 0)
    seen_version_[running->key] = version;
  if (world_.trace.wanted())
    world_.trace.print(0, "{} {}", running->command.operation, describe(outcome));
  if (running->on_answer) running->on_answer();
  const std::uint64_t choice = world_.random.between(0, 19);
  if (choice < 2) repeat(running);
  if (choice == 2 && !fenced) reuse(running);
  finish(running);
}

// Sends a fence while the call is in progress. A fence forbids the operation to run later, but the
// client keeps retrying. The command that commits first decides the outcome, and both must receive
// that outcome.
void Workload::fence(const RunningPtr& running) {
  running->fenced = true;
  world_.scheduler.after(world_.random.between(0, 60 * sim_ms), [this, running] {
    SimNode* node = pick_();
    if (node == nullptr) return;
    Command command;
    command.kind = CommandKind::fence;
    command.operation = running->command.operation;
    command.request_hash = running->command.request_hash;
    node->submit(command, [this, running](const Outcome& outcome) {
      world_.trace.print(0, "fence {}: {}", running->command.operation, describe(outcome));
      remember(*running, outcome);
    });
  });
}

// Resends a call that already has its response. The duplicate must get the same response.
void Workload::repeat(const RunningPtr& running) {
  world_.scheduler.after(world_.random.between(0, 400 * sim_ms), [this, running] {
    SimNode* node = pick_();
    if (node == nullptr) return;
    node->submit(running->command,
                 [this, running](const Outcome& outcome) { remember(*running, outcome); });
  });
}

// Checks that the cluster rejects a different request with an operation ID that is already used.
void Workload::reuse(const RunningPtr& running) {
  Command command = running->command;
  command.request_hash[0] = 2;
  SimNode* node = pick_();
  if (node == nullptr || plan_.short_window) return;
  node->submit(command, [operation = command.operation](const Outcome& outcome) {
    if (outcome.refused != Errc::operation_reused)
      throw Violation{"reused operation id refused",
                      operation + " was used for a second, different request"};
  });
}

// --- reads ---

void Workload::attempt_read(const RunningPtr& running, SimNode& node) {
  node.look_up(names::stock, key_name(running->key),
               [this, running, id = node.id()](const record::Lookup& found) {
                 on_found(running, found, id);
               });
}

void Workload::on_found(const RunningPtr& running, const record::Lookup& found, NodeId node) {
  if (running->over) return;
  const auto& [record, revision] = found;
  if (revision < running->acknowledged_before)
    throw Violation{"read sees what was acknowledged",
                    "n" + to_string(node) + " shows " + std::to_string(revision) + " behind " +
                        std::to_string(running->acknowledged_before)};
  const std::string key = key_name(running->key);
  check_record(names::stock, key, record, revision, world_.model, node);
  running->call.answered = world_.scheduler.now();
  running->call.answer = Call::Answer::done;
  if (record && !record->tombstone) {
    running->call.version = record->version;
    running->call.value = number_in(record->value.view());
    seen_version_[running->key] = record->version;
  }
  world_.trace.mark("read", running->call.value, running->call.version);
  if (world_.trace.wanted()) world_.trace.print(0, "{}", to_string(running->call));
  if (running->on_answer) running->on_answer();
  finish(running);
}

void Workload::finish(const RunningPtr& running) {
  running->over = true;
  --under_way_;
  const bool judged = running->kind != Running::Kind::command;
  const bool left_out = running->call.answered != linearizability::never &&
                        running->call.answer == Call::Answer::none;
  if (judged && !left_out) history_[running->key].push_back(running->call);
  Client* client = running->client;
  if (client == nullptr || stopped_) return;
  world_.scheduler.after(world_.random.between(0, plan_.think_max),
                         [this, client] { begin(*client); });
}

std::shared_ptr<Workload::Probe> Workload::probe() {
  auto probe = std::make_shared<Probe>();
  for (const bool write : {true, false}) {
    const RunningPtr running = make_stock_call(1, write);
    running->call.label = "probe";
    running->give_up = world_.scheduler.now() + 3600 * sim_second;
    running->on_answer = [probe, write] { (write ? probe->wrote : probe->read) = true; };
    attempt(running);
  }
  return probe;
}

void Workload::read_all(SimNode& node) {
  for (std::uint32_t key = 1; key <= plan_.keys; ++key) {
    const RunningPtr running = make_stock_call(key, false);
    running->call.label = "reader";
    running->give_up = world_.scheduler.now() + 20 * sim_second;
    attempt_read(running, node);
    attempt(running);
  }
}

// --- judgement ---

void Workload::judge_history() const {
  // With a short retention window, a retry may run again after its first run has expired.
  if (plan_.short_window) return;
  for (const auto& [key, calls] : history_) {
    const Judgement judgement = linearizability::judge(calls, 300'000);
    if (judgement.verdict == Judgement::Verdict::undecided) ++undecided_;
    if (judgement.verdict == Judgement::Verdict::violated)
      throw Violation{"linearizable", "record " + key_name(key) + ": " + judgement.explanation};
  }
}

void Workload::check_acknowledged(SimNode& node) const {
  if (plan_.short_window) return;
  const auto view = node.local_view();
  if (!view) throw Violation{"acknowledged is for ever", "no read view"};
  for (const auto& [operation, outcome] : acknowledged_) {
    const auto found = view->state().find_operation(operation);
    if (!found || !same_answer(found->outcome, outcome))
      throw Violation{"acknowledged is for ever",
                      operation + (found ? " has another outcome" : " is missing") + " on n" +
                          to_string(node.id())};
  }
}

void Workload::finish_feeds(SimNode& node) {
  for (const auto& reader : readers_) reader->finish(node);
}

}  // namespace mainstay::harness
