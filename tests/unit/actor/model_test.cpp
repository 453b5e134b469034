// A randomized test in which two runners compete for the same actors, with no epoch to fence them.
// Their replicas lag, commands are reordered or lost, outcomes and replies are lost, and runners
// are killed.
//
// Each turn also writes its number to a journal. After each commit, the journal's turns are
// replayed one by one in a sequential model. The values that each turn read must match the model.
// ACTOR_SEEDS sets the number of runs.
#include <algorithm>
#include <array>
#include <cstdlib>

#include <gtest/gtest.h>

#include "runtime/actor/shard.hpp"
#include "runtime/base/random.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/actor/replica.hpp"

namespace mainstay::actor {
namespace {

void require(bool holds, const char* property) {
  if (!holds) throw std::logic_error{property};
}

// One run of a handler. A token identifies a call, message, timer or change.
struct Attempt {
  std::string key, method, other;
  std::int64_t token = 0, amount = 0;
  std::uint64_t now = 0, sent = 0;
  std::int64_t total = 0, shared = 0, stored = 0, shipped = 0;  // The values that the turn read.
};

struct Model {
  struct Input {
    std::string key, sender;
    std::uint64_t committed = 0;
    std::int64_t amount = 0;
    bool is_change = false;
    std::uint64_t sent = 0;  // For a message, this is before its commit.
  };
  struct Timer {
    std::int64_t token = 0;
    std::uint64_t due = 0;  // For a timer from before its input, this is when it was set.
    bool is_past = false;
  };

  void replay(std::int64_t number, const Attempt& turn, std::uint64_t now) {
    const bool is_call = prompt_calls.contains(turn.token);
    if (turn.method != "ring" && !postponed.contains(turn.key) && timers.contains(turn.key) &&
        timers[turn.key].token > alone_from && timers[turn.key].is_past)
      require(turn.sent <= timers[turn.key].due || awaits_message(turn.key),
              "a past timer precedes later input");
    settle(turn.token, number);
    if (is_call && !postponed.contains(turn.key))
      for (const auto& [token, input] : waiting)
        require(input.key != turn.key ||
                    (input.is_change ? token > turn.token
                                     : input.committed >= prompt_calls[turn.token]),
                "older changes and messages precede a call");
    if (turn.method == "paid" && turn.token % 3 == 0) timers[turn.key] = {number, turn.sent, true};
    if (turn.method == "paid" && turn.token % 3 == 1) timers[turn.key] = {number, turn.now, true};
    require(turn.total == totals[turn.key], "a turn sees the state of the previous turn");
    if (turn.method == "give") {
      totals[turn.key] -= turn.amount;
      waiting[number] = {turn.other, turn.key, now, turn.amount, false, turn.now};
    }
    if (turn.method == "credit") totals[turn.key] += turn.amount;
    if (turn.method == "tell") waiting[number] = {turn.other, "", now, 0, false, turn.now};
    if (turn.method == "share") require(turn.shared == shared++, "no update of a record is lost");
    if (turn.method == "level") require(turn.amount <= 2, "each turn's state fits the schema");
    if (turn.method == "stock") stored += turn.amount;
    if (turn.method == "ship") {
      shipped += turn.amount;
      stored -= turn.amount;
      require(stored >= 0, "no turn takes stock that is not there");
    }
    if (turn.method == "look") {
      require(turn.stored <= stored, "a balance that was read is still there");
      require(turn.shipped >= shipped_before.at(turn.token), "a balance is not stale");
    }
    if (turn.method == "arm")
      timers[turn.key] = {number, turn.now + 30 * static_cast<std::uint64_t>(turn.amount)};
    if (turn.method == "ring") {
      const Timer timer = timers[turn.key];
      require(timer.token == turn.token, "a cancelled or replaced timer does not fire");
      require(turn.now >= timer.due, "a timer does not fire early");
      for (const auto& [token, input] : waiting)
        require(input.key != turn.key || input.committed >= timer.due,
                "older input precedes a timer");
    }
    if (turn.method == "ring" || turn.method == "disarm") timers.erase(turn.key);
  }

  // A message that was sent by the timer's time precedes the timer. If it was committed late, so
  // does all input that was committed before it.
  bool awaits_message(const std::string& key) const {
    return std::ranges::any_of(waiting, [&](const auto& one) {
      const Input& input = one.second;
      return input.key == key && !input.is_change && input.sent <= timers.at(key).due;
    });
  }

  void settle(std::int64_t token, std::int64_t number) {
    require(done.emplace(token, number).second, "a message commits once or is dead");
    const auto own = waiting.extract(token);
    if (!own) return;
    for (const auto& [other, input] : waiting)
      require(input.key != own.mapped().key || input.committed >= own.mapped().committed ||
                  !(input.is_change || own.mapped().is_change),
              "changes and messages keep the order of their commits");
    if (own.mapped().sender.empty()) return;
    for (const auto& [other, input] : waiting)
      require(other > token || input.key != own.mapped().key || input.sender != own.mapped().sender,
              "a sender's messages keep their order");
  }

  std::map<std::string, std::int64_t> totals;
  std::map<std::string, Timer> timers;
  std::map<std::int64_t, Input> waiting;
  // The turn that handled each token, or 0 for a dead letter.
  std::map<std::int64_t, std::int64_t> done;
  // The value of `shipped` when each call began.
  std::map<std::int64_t, std::int64_t> shipped_before;
  std::map<std::int64_t, std::uint64_t> prompt_calls;  // The start time of each synchronous call.
  std::int64_t alone_from = INT64_MAX;  // After this turn number, only one runner is working.
  // The actors that have postponed a message. Calls may overtake their waiting messages.
  std::set<std::string> postponed;
  std::int64_t shared = 0, stored = 0, shipped = 0;
};

class World {
 public:
  explicit World(std::uint64_t seed) : random_{seed} {
    if (seed % 2 == 0) rules_.push_back({"payments", "/to", "paid", ""});
    for (const char* name : {follow_positions, "journal", "shared", "payments"})
      commit(record::declare_rows(name, "{}"));
    commit(record::declare_rows(
        "account",
        R"({"conflict":"home_region","schema":{"properties":{"level":{"maximum":2}}}})"));
    commit(record::declare_rows("stock",
                                R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":0,)"
                                R"("never_below":"0","except":[{"at":"SUPPLIER"}]}})"));
    for (Runner& runner : runners_) restart(runner);
    // A run concentrates on some methods, so that their races are frequent.
    const std::vector<std::vector<std::string>> themes{{"give", "give", "tell"},
                                                       {"ship", "stock", "look"},
                                                       {"share", "level", "note"},
                                                       {"arm", "arm", "arm", "disarm", "tell"}};
    for (int count = 0; count < 2; ++count)
      for (const std::string& method : themes[below(themes.size())]) methods_.push_back(method);
  }

  void run() {
    for (int count = 0; count < 300; ++count) step();
    model_.alone_from = numbers_;
    for (int round = 0; !is_settled(); ++round) {
      require(round < 500, "all calls, messages and timers are handled in the end");
      while (!flights_.empty()) land(0);
      clock_.millis += 50;
      Runner& runner = runners_[0];
      scan(runner, true);
      for (const auto& [token, call] : calls_)
        if (round % 10 == 0 && !replies_.contains(token)) send(runner, token);
      while (runner.shard->has_work()) work(runner);
    }
    check_letters();
    for (const auto& [token, reply] : replies_) {
      const bool is_done = model_.done.contains(token);
      require(is_done == !reply.error, "exactly the calls that succeed take effect");
      if (is_done && !calls_[token].is_async)
        require(reply.text == std::to_string(model_.done[token]), "the committed turn replies");
    }
  }

 private:
  struct Runner {
    explicit Runner(const Log& log) : replica{log} {}
    Replica replica;
    std::unique_ptr<Shard> shard;
    std::uint64_t current_millis = 0;
  };
  struct Sent {
    std::size_t commit;
    std::string queue;
  };
  struct Flight {
    Runner* runner;  // Null if no runner is waiting for the outcome.
    Shard::Submission submission;
  };

  std::size_t below(std::size_t count) { return random_.between(0, count - 1); }
  std::string some_key() { return below(3) == 0 ? "a/1" : "b"; }

  void handle(const std::string& method, Turn& turn) {
    const std::int64_t number = ++numbers_;
    Attempt& seen = attempts_[number] = {turn.key,
                                         method,
                                         turn.body.text("to", ""),
                                         turn.body.integer("token"),
                                         turn.body.integer("amount", 0),
                                         sys::millis_of(turn.now),
                                         sys::millis_of(turn.sent_at),
                                         turn.state.integer("total", 0)};
    const Json next{{"token", number}, {"amount", method == "give" ? seen.amount : 0}};
    const Position store{{"at", "STORE"}}, dock{{"at", "DOCK"}};
    turn.put("journal", std::to_string(number), true);
    turn.reply(number);
    if (method == "give" || method == "credit")
      turn.state.set("total", seen.total + (method == "give" ? -seen.amount : seen.amount));
    if (method == "give") turn.send("account", seen.other, "credit", next);
    if (method == "tell") turn.send("account", seen.other, "note", next);
    if (method == "note" && below(3) == 0) turn.refuse("planted");
    if (method == "note" && below(2) == 0) throw std::runtime_error{"planted"};
    if (method == "note" && below(8) == 0) {
      model_.postponed.insert(turn.key);
      turn.retry_later("planted");
    }
    if (method == "share") {
      seen.shared = turn.get("shared", "count").integer("value", 0);
      turn.put("shared", "count", {{"value", seen.shared + 1}});
    }
    if (method == "level") turn.state.set("level", seen.amount);
    if (method == "stock") turn.post("stock", {seen.amount, 0}, {{"at", "SUPPLIER"}}, store);
    if (method == "ship") turn.post("stock", {seen.amount, 0}, store, dock);
    if (method == "look") {
      seen.stored = static_cast<std::int64_t>(turn.balance("stock", store).units());
      seen.shipped = static_cast<std::int64_t>(turn.balance("stock", dock).units());
    }
    if (method == "arm") turn.set_timer("ring", Millis{30 * seen.amount}, next);
    if (method == "paid" && seen.token % 3 == 0) turn.set_timer("ring", turn.sent_at, next);
    if (method == "paid" && seen.token % 3 == 1) turn.set_timer("ring", WallTime{Millis{1}}, next);
    if (method == "disarm") turn.cancel_timer("ring");
  }

  Kind kind() {
    Kind account{"account"};
    for (const char* method : {"give", "credit", "tell", "note", "share", "level", "stock", "ship",
                               "look", "arm", "disarm", "ring", "paid"})
      account.on(method, [this, method](Turn& turn) { handle(method, turn); });
    return account;
  }

  void restart(Runner& runner) {
    for (Flight& flight : flights_)
      if (flight.runner == &runner) flight.runner = nullptr;
    runner.shard =
        std::make_unique<Shard>(ShardOptions{"account", 0, 1, rules_, below(4) == 0 ? 1U : 64U},
                                runner.replica, program_, clock_);
    scan(runner, true);
  }

  void step() {
    Runner& runner = runners_[below(2)];
    clock_.millis += below(6);
    const std::size_t dice = below(100);
    if (dice < 16) return begin_call(runner);
    if (dice < 22 && !calls_.empty())
      return send(runner, below(3) == 0 ? calls_.begin()->first : calls_.rbegin()->first);
    if (dice < 48) return work(runner);
    if (dice < 58) return scan(runner, below(3) != 0);
    if (dice < 62) return runner.replica.apply_up_to(below(log_.size() + 1));
    if (dice < 63) return restart(runner);
    if (dice < 66) return pay();
    if (flights_.empty()) return;
    const std::size_t at = below(flights_.size());
    if (dice < 97) return land(at);
    if (Runner* waiting = std::exchange(flights_[at].runner, nullptr))
      waiting->shard->finish(flights_[at].submission.ticket,
                             fail(Errc::outcome_unknown, "planted"));
    if (below(2) == 0) flights_.erase(flights_.begin() + static_cast<std::ptrdiff_t>(at));
  }

  void begin_call(Runner& runner) {
    const std::int64_t token = ++numbers_;
    const Json body{{"token", token}, {"to", some_key()}, {"amount", 1 + below(3)}};
    calls_[token] = {"account",
                     some_key(),
                     methods_[below(methods_.size())],
                     std::to_string(token),
                     body.dump(),
                     below(5) == 0,
                     400};
    if (!calls_[token].is_async) model_.prompt_calls[token] = clock_.millis;
    model_.shipped_before[token] = model_.shipped;
    send(runner, token);
  }

  void send(Runner& runner, std::int64_t token) {
    runner.shard->call(calls_[token], [this, token](const wire::ActorReply& reply) {
      if (reply.error == Errc::not_ready || reply.error == Errc::outcome_unknown || below(8) == 0)
        return;
      const wire::ActorReply& first = replies_.emplace(token, reply).first->second;
      require(first.error == reply.error && first.text == reply.text,
              "a retry gets the same reply");
      require(reply.error || model_.done.contains(token) || model_.waiting.contains(token),
              "a reply follows the commit");
    });
  }

  void pay() {
    if (rules_.empty()) return;
    const std::int64_t token = ++numbers_;
    const std::string key = some_key();
    commit(record::single(record::put_action("payments", std::to_string(token),
                                             Json{{"token", token}, {"to", key}})));
    model_.waiting[token] = {key, "", clock_.millis, 0, true};
  }

  void scan(Runner& runner, bool catches_up) {
    if (catches_up && runner.replica.catch_up()) runner.current_millis = clock_.millis;
    runner.shard->scan(runner.replica.state(), runner.current_millis);
  }

  void work(Runner& runner) {
    if (auto made = runner.shard->next()) flights_.push_back({&runner, *std::move(made)});
  }

  void land(std::size_t at) {
    const Flight flight = std::move(flights_[at]);
    flights_.erase(flights_.begin() + static_cast<std::ptrdiff_t>(at));
    const record::Outcome outcome = commit(flight.submission.command);
    if (flight.runner == nullptr) return;
    flight.runner->replica.apply_up_to(log_.size());
    flight.runner->shard->finish(flight.submission.ticket, outcome);
  }

  record::Outcome commit(const record::Command& command) {
    record::Outcome outcome = leader_.apply(command, clock_.millis).value();
    log_.emplace_back(command, clock_.millis);
    if (outcome.refused) return outcome;
    const auto committed = std::span{command.actions}.first(outcome.results.size());
    for (const record::Action& action : committed) {
      if (action.collection == "hub-mail-account" && !action.value.empty()) note_mail(action);
      if (action.collection == "journal")
        model_.replay(std::stoll(action.key), attempts_.at(std::stoll(action.key)), clock_.millis);
    }
    check_total();
    return outcome;
  }

  void note_mail(const record::Action& action) {
    const mail::Row row = mail::row_of(action.key, action.value.view());
    if (row.method.empty()) return;
    const auto token = [&row] { return Json::parse(row.body).integer("token"); };
    if (row.is(mail::Lane::dead) && !row.is_overtaken) model_.settle(token(), 0);
    if (row.is(mail::Lane::dead)) failures_.emplace(row.name, numbers_);
    if (row.is(mail::Lane::message) && row.sender.starts_with("account/"))
      sent_.emplace(token(), Sent{sent_.size(), row.queue + row.name});
    if (row.is(mail::Lane::message) && !row.hash.empty())
      model_.waiting[token()] = {calls_.at(token()).key, "", clock_.millis, 0, false,
                                 row.sent_millis};
  }

  // Checks whether retrying each dead letter is correctly reported as in order or out of order. The
  // token of an actor's message is the number of the turn that sent it.
  void check_letters() const {
    for (const auto& [name, retry] : mail::judge_retries(leader_.state(), "account")) {
      const mail::Row letter = mail::find(leader_.state(), "account", name).value();
      if (letter.method.empty()) continue;
      for (const auto& [token, turn] : model_.done)
        require(turn <= std::max(failures_.at(name), model_.alone_from) ||
                    retry != mail::Retry::in_order ||
                    attempts_.at(turn).key != mail::address_of(name).key,
                "any later turn overtakes a letter");
      if (letter.sender.empty()) continue;
      const std::int64_t failed = Json::parse(letter.body).integer("token");
      const Attempt& sender = attempts_.at(failed);
      // Without an epoch, the turns of two runners have no order unless they change the state.
      bool is_passed = false, has_no_order = false;
      for (const auto& [token, sent] : sent_) {
        const Attempt& other = attempts_.at(token);
        if (other.key != sender.key || other.other != sender.other) continue;
        const bool is_later = sent.commit > sent_.at(failed).commit;
        has_no_order |= is_later != (sent.queue > sent_.at(failed).queue);
        is_passed |= is_later && model_.done.at(token) != 0;
      }
      require(has_no_order || is_passed == (retry == mail::Retry::superseded),
              "a letter is superseded exactly if a later message of its sender has run");
    }
  }

  // Checks that the total amount is conserved. A backup restores a single revision, so the
  // invariant also holds after any restore.
  void check_total() const {
    std::int64_t total = 0;
    record::scan_rows(leader_.state(), "account", "", [&](std::string_view, const Json& state) {
      total += state.integer("total", 0);
      return true;
    });
    record::scan_rows(leader_.state(), "hub-mail-account", "m/", [&](auto, const json::Value& row) {
      if (text_of(row, "method") == "credit")
        total += Json::parse(text_of(row, "body")).integer("amount");
      return true;
    });
    require(total == 0, "transfers conserve the total, with the mail in transit");
  }

  bool is_settled() const {
    return flights_.empty() && replies_.size() == calls_.size() && model_.waiting.empty() &&
           model_.timers.empty();
  }

  SeededRandom random_;
  SteppedClock clock_;
  LocalProgram program_{kind(), {}};
  Log log_;
  MemoryRecords leader_;
  std::array<Runner, 2> runners_{Runner{log_}, Runner{log_}};
  std::vector<Flight> flights_;
  std::vector<std::string> methods_;
  std::vector<FollowRule> rules_;
  // All numbers have seven digits, so that the journal's keys sort numerically.
  std::int64_t numbers_ = 1'000'000;
  std::map<std::int64_t, Attempt> attempts_;
  std::map<std::int64_t, wire::ActorCall> calls_;
  std::map<std::int64_t, wire::ActorReply> replies_;
  // The last turn number before each dead letter was created.
  std::map<std::string, std::int64_t> failures_;
  std::map<std::int64_t, Sent> sent_;
  Model model_;
};

TEST(ActorModel, CompetingRunnersActLikeOneThatRunsEachTurnOnce) {
  const char* seeds = std::getenv("ACTOR_SEEDS");
  for (std::uint64_t seed = 1; seed <= std::stoull(seeds ? seeds : "150"); ++seed) {
    try {
      World{seed}.run();
    } catch (const std::logic_error& broken) {
      FAIL() << "seed " << seed << " breaks: " << broken.what();
    }
  }
}

}  // namespace
}  // namespace mainstay::actor
