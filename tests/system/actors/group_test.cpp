// Tests groups of actor turns with real worker processes of both the C++ and the Python library.
#include <gmock/gmock.h>
#include <sys/resource.h>

#include "runtime/actor/in_memory.hpp"
#include "runtime/actor/sandbox.hpp"
#include "runtime/actor/shard.hpp"
#include "runtime/actor/worker.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::actor {
namespace {

using ::testing::HasSubstr;

class WorkerGroups : public ::testing::TestWithParam<std::string> {
 protected:
  WorkerGroups() {
    const ::rlimit no_core{};
    ::setrlimit(RLIMIT_CORE, &no_core);
    records.apply(record::declare_rows("hub-mail-probe", mail::declaration), clock.millis).value();
    records.apply(record::declare_rows("probe", R"({"conflict":"home_region"})"), clock.millis)
        .value();
    shard.scan(records.state(), clock.millis);
    call_at_once({"nothing"});
  }

  static Settings settings() {
    const std::vector<std::string> python{"env", "PYTHONPATH=clients/actor/python", "python3",
                                          "tests/system/actors/probe_actor.py"};
    return {
        GetParam() == "python" ? python : std::vector<std::string>{PROBE_ACTOR}, {}, Millis{500}};
  }

  std::vector<wire::ActorReply> call_at_once(const std::vector<std::string>& ways) {
    std::vector<wire::ActorReply> replies(ways.size(), {Errc::outcome_unknown, "no reply"});
    for (std::size_t at = 0; at < ways.size(); ++at)
      shard.call({"probe", std::to_string(at), "misbehave", std::to_string(++calls),
                  Json{{"how", ways[at]}, {"reads", ways[at] == "read"}}.dump(), false, 60'000},
                 [&reply = replies[at]](wire::ActorReply given) { reply = std::move(given); });
    for (int round = 0; round < 20; ++round, clock.millis += 20) {
      EXPECT_TRUE(worker.try_out([] { return true; }));
      if (auto made = shard.next())
        shard.finish(made->ticket, records.apply(made->command, clock.millis));
    }
    return replies;
  }

  int calls = 0;
  std::string log;
  SteppedClock clock;
  MemoryRecords records;
  Worker worker{"probe", settings(), ".", [this](LogLevel, std::string_view line) { log += line; }};
  Shard shard{{"probe"}, records, worker, clock};
};

TEST_P(WorkerGroups, OnlyTheBrokenTurnIsBlamed) {
  for (const auto& [how, reason] : {std::pair{"crash", "the worker "},
                                    {"throw", "planted"},
                                    {"garbage", "invalid message"},
                                    {"spin", "turn_within"}}) {
    call_at_once({"nothing"});
    const auto replies = call_at_once({"nothing", how, "nothing"});
    EXPECT_FALSE(replies[0].error || replies[2].error) << how;
    EXPECT_THAT(replies[1].text, HasSubstr(reason));
    EXPECT_EQ(shard.take_report().failures, 3U) << how;
  }
  EXPECT_THAT(log, HasSubstr("in a group of turns"));
}

TEST_P(WorkerGroups, AMethodThatReadsRunsAloneFromThenOn) {
  EXPECT_TRUE(worker.can_group("misbehave"));
  for (const auto& reply : call_at_once({"read", "nothing", "read"}))
    EXPECT_FALSE(reply.error) << reply.text;
  EXPECT_FALSE(worker.can_group("misbehave"));
  EXPECT_EQ(worker.restarts(), 0U);
}

TEST_P(WorkerGroups, SlowTurnsDoNotAddUpToATimeout) {
  for (const auto& reply : call_at_once(std::vector<std::string>(20, "dawdle")))
    EXPECT_FALSE(reply.error) << reply.text;
  EXPECT_EQ(worker.restarts(), 0U);
}

TEST_P(WorkerGroups, ASandboxRunsTheProgramBesideOwnHandlers) {
  static constexpr Method<Json, int> add{"probe", "add"};
  static constexpr Method<> ask{"asker", "ask"};
  static constexpr Method<Answer<int>> hear{"asker", "hear"};
  KindOf<int> asker{"asker"};
  asker.on(ask, [](TurnOf<int>& turn) { turn.send(add, "A", {{"amount", 2}}, hear); });
  asker.on(hear, [](TurnOf<int>& turn, const Answer<int>& answer) { turn.state = answer.reply; });
  Sandbox sandbox;
  sandbox.start(asker);
  // The sandbox supplies the Python library.
  std::vector<std::string> command = settings().program;
  if (GetParam() == "python") command.erase(command.begin(), command.begin() + 2);
  sandbox.start_program("probe", command);
  sandbox.call(ask, "X");
  EXPECT_THROW(sandbox.call("probe", "A", "misbehave", {{"how", "crash"}}), Sandbox::Refused);
  sandbox.call(ask, "X");
  EXPECT_EQ(sandbox.get<int>("asker", "X"), 4);
}

INSTANTIATE_TEST_SUITE_P(Libraries, WorkerGroups, ::testing::Values("cpp", "python"));

TEST(WorkerWithoutGroups, GetsEachTurnAlone) {
  const char* const script = R"(exec <&3 >&3; read -r line; echo '{"protocol":1,"methods":["do"]}'
                                while read -r line; do echo '{"end":"done"}'; done)";
  Worker worker{"old", {{"sh", "-c", script}, {}}, ".", [](LogLevel, std::string_view) {}};
  ASSERT_TRUE(worker.try_out([] { return true; }));
  ASSERT_TRUE(worker.run(Json{{"method", "do"}}, nullptr));
  EXPECT_FALSE(worker.has_groups());
}

}  // namespace
}  // namespace mainstay::actor
