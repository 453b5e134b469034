// Tests that actor turns are serializable. Two runners with lagging replicas run random scripts,
// while a client writes to the same records. Commands overlap, are reordered and lose their
// outcomes. Each commit of the change feed is then replayed alone in a model, which must give the
// same changes, replies and final records. ACTOR_SEEDS sets the number of runs.
#include <array>
#include <cstdlib>
#include <stdexcept>

#include <gtest/gtest.h>

#include "runtime/actor/shard.hpp"
#include "runtime/record/balances.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/actor/replica.hpp"
#include "tests/unit/actor/serial_model.hpp"
#include "tests/unit/integration/hub/counting_view.hpp"

namespace mainstay::actor::script {
namespace {

void demand(bool holds, const char* property) {
  if (!holds) throw std::logic_error{property};
}

Json state_after(std::int64_t turns, const Json& steps, const Array& seen) {
  return {{"turns", turns}, {"steps", steps}, {"seen", Json::array(seen)}};
}

Kind script_kind() {
  Kind kind{"script"};
  kind.on("run", [](Turn& turn) {
    Array seen;
    for (const auto& step : turn.body.items()) seen.push_back(run_step(turn, step.items()));
    turn.state = state_after(turn.state.integer("turns", 0) + 1, turn.body, seen);
    turn.reply(Json::array(std::move(seen)));
  });
  return kind;
}

// An in-process program that runs turns in groups. Unlike a real worker, it still accepts groups
// after a turn has needed a read.
class GroupingProgram final : public Program {
 public:
  bool is_ready() const override { return true; }
  const std::set<std::string>& methods() const override { return local_.methods(); }
  Result<json::Value> run(const json::Value& turn, const Reader& read) override {
    ++alone;
    return local_.run(turn, read);
  }
  bool has_groups() const override { return true; }
  bool can_group(const std::string&) const override { return true; }
  Array run_group(Array&& turns) override {
    Array ends;
    for (const json::Value& turn : turns) {
      bool reads = false;
      const auto last = local_.run(turn, [&reads](const json::Value&) {
        reads = true;
        return json::Value::object();
      });
      ends.push_back(reads ? json::Value{} : *last);
      grouped += reads ? 0 : 1;
    }
    return ends;
  }

  std::size_t alone = 0, grouped = 0;

 private:
  LocalProgram local_{script_kind(), {}};
};

// Reads the feed, and runs the turn of each commit in the model.
class Replay {
 public:
  void expect_call(const std::string& id, const Generator::Call& call) {
    calls_[id] = call;
    waiting_.insert(name_of(call));
  }
  bool is_idle() const { return waiting_.empty(); }

  void on_client_write(const Json& steps, const record::Outcome& outcome) {
    if (!outcome.refused) store_ = SerialTurn{store_, steps}.after;
  }

  // Replays a turn that the cluster has rejected. The turn takes its position in the serial order
  // at the rejection, although its error is stored later.
  void on_rejection(const record::Command& command, Errc code) {
    for (const record::Action& action : record::actions_of_step(command, 0)) {
      if (action.collection != "script") continue;
      const Json steps = Json::parse(action.value.view()).at("steps");
      demand(SerialTurn{store_, steps}.error == code, "a rejected turn is also rejected alone");
      rejected_.emplace(name_of({action.key, steps}), code);
    }
  }

  void on_commits(const record::StateReader& view, record::Revision after) {
    std::map<record::Revision, Observed> commits;
    const auto read =
        record::scan_changes(view, after, 0, [&commits](const record::ChangeView& seen) {
          commits[seen.commit->revision].add(*seen.change, seen.record);
          return true;
        });
    demand(read.has_value(), "the history has each version in the feed");
    for (const auto& [revision, commit] : commits) replay(revision, commit);
  }

  void on_reply(const std::string& id, const wire::ActorReply& reply) const {
    demand(replies_.contains(id), "a reply follows its commit");
    const wire::ActorReply& serial = replies_.at(id);
    demand(reply.error == serial.error && (reply.error || reply.text == serial.text),
           "a reply is that of the serial run");
    demand(
        reply.is_replayed ? reply.revision >= serial.revision : reply.revision == serial.revision,
        "a reply has the revision of its turn");
  }

  void compare_records(const record::StateReader& view) const {
    std::map<std::string, Json> things;
    record::scan_rows(view, "things", "", [&things](std::string_view key, const Json& value) {
      return things.emplace(key, value).second;
    });
    demand(things == store_.things, "the records are those of the serial run");
    for (const auto& [at, quantity] : store_.stock)
      demand(record::balance_of(view, "stock", {{"lot", at.first}, {"at", at.second}}) == quantity,
             "the balances are those of the serial run");
  }

 private:
  struct Observed {
    void add(const record::Change& change, const record::Record& version) {
      if (change.collection == "hub-mail-script") {
        if (version.tombstone) return;
        const mail::Row row = mail::row_of(change.key, version.value.view());
        if (!row.is(mail::Lane::message) && !row.is_overtaken) end = row;
        return;
      }
      const Json value = version.tombstone ? Json{} : Json::parse(version.value.view());
      changes.insert(change_line(change.collection, change.key, value));
      if (change.collection == "script") call = {change.key, value.at("steps")};
    }

    std::multiset<std::string> changes;
    Generator::Call call;  // The call, as recorded in the actor's new state.
    mail::Row end;         // The receipt or dead letter that ended the call.
  };

  static std::string name_of(const Generator::Call& call) { return call.key + call.steps.dump(); }

  void replay(record::Revision revision, const Observed& commit) {
    const mail::Address address = mail::address_of(commit.end.name);
    const std::string id{address.id};
    Generator::Call call = commit.call;
    if (commit.end.is(mail::Lane::receipt)) call = calls_.at(id);
    if (commit.end.is(mail::Lane::dead))
      call = {std::string{address.key}, Json::parse(commit.end.body)};
    demand(!waiting_.extract(name_of(call)).empty(), "each commit is one turn, which runs once");
    SerialTurn turn{store_, call.steps};
    const auto error = commit.end.error ? std::optional{commit.end.error->code} : std::nullopt;
    const bool was_rejected =
        error && !commit.end.has_failed && rejected_.contains({name_of(call), *error});
    demand((error == turn.error && commit.end.has_failed == turn.has_failed) || was_rejected,
           "a turn ends as in the serial run");
    replies_[id] = {
        .error = error, .text = json::to_text(Json::array(turn.seen)), .revision = revision};
    if (error) return demand(commit.changes.empty(), "a refused turn changes nothing");
    store_ = std::move(turn.after);
    turn.changes.insert(change_line("script", call.key,
                                    state_after(++store_.turns[call.key], call.steps, turn.seen)));
    demand(commit.changes == turn.changes, "the feed is that of the serial run");
    for (const Generator::Call& message : turn.sent) waiting_.insert(name_of(message));
  }

  Store store_;
  std::map<std::string, Generator::Call> calls_;
  std::multiset<std::string> waiting_;
  std::set<std::pair<std::string, Errc>> rejected_;
  std::map<std::string, wire::ActorReply> replies_;
};

class ConcurrentRun {
 public:
  ConcurrentRun(std::uint64_t seed, Program& program)
      : scripts_{seed}, random_{~seed}, program_{program} {
    commit(record::declare_rows("hub-mail-script", mail::declaration));
    commit(record::declare_rows("script", R"({"conflict":"home_region"})"));
    commit(record::declare_rows("things", R"({"indexes":[{"name":"by-tag","pointer":"/tag"}],
        "schema":{"properties":{"n":{"maximum":)" +
                                              std::to_string(SerialTurn::n_max) + "}}}}"));
    commit(record::declare_rows("stock", R"({"kind":"ledger","ledger":{"dimensions":["lot","at"],
        "scale":1,"never_below":"0","except":[{"at":"OUT"}]}})"));
    for (Runner& runner : runners_) scan(runner);
  }

  void run() {
    for (int count = 0; count < 60; ++count) step();
    for (int round = 0; !replay_.is_idle() || unanswered_ != 0; ++round) {
      demand(round < 500, "all calls and messages are handled in the end");
      clock_.millis += 20;
      for (Runner& runner : runners_) {
        scan(runner);
        work(runner);
      }
      while (!flights_.empty()) land();
    }
    replay_.compare_records(leader_.state());
  }

 private:
  struct Runner {
    explicit Runner(ConcurrentRun& run)
        : replica{run.log_}, shard{{"script"}, replica, run.program_, run.clock_} {}
    Replica replica;
    Shard shard;
  };
  struct Flight {
    Runner* runner;  // Null if no runner is waiting for the outcome.
    Shard::Submission submission;
  };

  std::size_t below(std::size_t count) { return random_.between(0, count - 1); }

  void step() {
    Runner& runner = runners_[below(4) == 0 ? 1 : 0];
    clock_.millis += below(60);
    const std::size_t dice = below(100);
    if (dice < 35) return call(runner);
    if (dice < 62) return work(runner);
    if (dice < 67) return scan(runner);
    if (dice < 73) return write_as_client();
    if (flights_.empty()) return;
    if (dice < 98) return land();
    if (Runner* waiting = std::exchange(flights_.back().runner, nullptr))
      waiting->shard.finish(flights_.back().submission.ticket, fail(Errc::outcome_unknown, "lost"));
  }

  void call(Runner& runner) {
    const Generator::Call next = scripts_.call();
    const std::string id = std::to_string(++calls_);
    replay_.expect_call(id, next);
    ++unanswered_;
    runner.shard.call({"script", next.key, "run", id, next.steps.dump(), false, 60'000},
                      [this, id](const wire::ActorReply& reply) {
                        replay_.on_reply(id, reply);
                        --unanswered_;
                      });
  }

  void write_as_client() {
    const Json steps = scripts_.call().steps;
    const Array step = steps.items().front().items();
    const auto write = [&](record::Action action) {
      replay_.on_client_write(Json::array({Json::array(step)}),
                              commit(record::single(std::move(action))));
    };
    const std::string& verb = step[0].text();
    if (verb == "put") write(record::put_action("things", step[2].text(), step[3]));
    if (verb == "remove") write(record::remove_action("things", step[2].text()));
    if (verb == "post")
      write(record::post_action("stock", std::to_string(log_.size()),
                                Json{{"quantity", step[2]}, {"from", step[3]}, {"to", step[4]}}));
  }

  void scan(Runner& runner) const {
    runner.replica.apply_up_to(log_.size());
    runner.shard.scan(runner.replica.state(), clock_.millis);
  }

  void work(Runner& runner) {
    if (auto made = runner.shard.next()) flights_.push_back({&runner, *std::move(made)});
  }

  void land() {
    std::swap(flights_[below(flights_.size())], flights_.back());
    const Flight flight = std::move(flights_.back());
    flights_.pop_back();
    const record::Revision before = leader_.state().counters().revision;
    const record::Outcome outcome = commit(flight.submission.command);
    replay_.on_commits(leader_.state(), before);
    if (outcome.refused && outcome.refused != Errc::precondition_failed)
      replay_.on_rejection(flight.submission.command, *outcome.refused);
    if (flight.runner == nullptr) return;
    flight.runner->replica.apply_up_to(log_.size());
    flight.runner->shard.finish(flight.submission.ticket, outcome);
  }

  record::Outcome commit(const record::Command& command) {
    const auto outcome = leader_.apply(command, clock_.millis);
    demand(outcome.has_value(), "each command is valid");
    if (!outcome->refused) log_.emplace_back(command, clock_.millis);
    return *outcome;
  }

  Generator scripts_;
  SeededRandom random_;
  SteppedClock clock_;
  Program& program_;
  Log log_;
  MemoryRecords leader_;
  std::array<Runner, 2> runners_{Runner{*this}, Runner{*this}};
  std::vector<Flight> flights_;
  Replay replay_;
  std::size_t calls_ = 0, unanswered_ = 0;
};

TEST(SerialReplay, ConcurrentTurnsGiveTheRepliesRecordsAndFeedOfOneAtATime) {
  GroupingProgram program;
  const char* seeds = std::getenv("ACTOR_SEEDS");
  for (std::uint64_t seed = 1; seed <= std::stoull(seeds ? seeds : "150"); ++seed) {
    try {
      ConcurrentRun{seed, program}.run();
    } catch (const std::logic_error& broken) {
      FAIL() << "seed " << seed << " breaks: " << broken.what();
    }
  }
  EXPECT_GT(program.grouped, program.alone / 100);
}

TEST(SerialReplay, ATurnThatRanAheadRunsAgainIfAnEarlierOneWritesItsState) {
  SteppedClock clock;
  MemoryRecords records;
  GroupingProgram program;
  Shard shard{{"script"}, records, program, clock};
  const auto commit_next = [&] {
    shard.scan(records.state(), clock.millis);
    const auto made = shard.next().value();
    shard.finish(made.ticket, records.apply(made.command, clock.millis));
  };
  for (const auto& [key, steps] :
       {std::pair{"A", R"([["put","script","B",{"turns":10}]])"}, {"B", "[]"}, {"C", "[]"}})
    shard.call({"script", key, "run", key, steps, false, 60'000}, [](const wire::ActorReply&) {});
  // Two of these three commands declare collections.
  for (int count = 0; count < 3; ++count) commit_next();
  EXPECT_EQ(Json(record::find_value(records.state(), "script", "B").value()).integer("turns"), 11);
  EXPECT_EQ(program.alone, 1U);

  const integration::CountingView view{records.state()};
  shard.scan(view, clock.millis);
  EXPECT_EQ(view.index_searches(), 4U) << "one for each lane, and none for an empty slot";
}

}  // namespace
}  // namespace mainstay::actor::script
