// Tests the worker's side of the protocol in docs/formats/actors.md. serve() exits its process, so
// it runs in a child process. The test writes the node's messages to the socket in advance.
#include "runtime/actor/actor.hpp"

#include <array>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <new>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace mainstay::actor {
namespace {

using testing::ElementsAre;

constexpr int worker_descriptor = 3;

constexpr int crashing_line = __LINE__ + 3;
Kind counter_kind() {
  Kind kind{"counter"};
  kind.on("crash", [](Turn&) { std::abort(); });
  kind.on("add", [](Turn& turn) {
    turn.state.set("total", turn.state.integer("total", 0) + turn.settings.integer("step"));
    turn.log("added");
  });
  kind.on("grow", [](Turn&) { throw std::bad_alloc{}; });
  kind.on("look", [](Turn& turn) { turn.reply(turn.get("notes", turn.key)); });
  kind.on("postpone",
          [](Turn& turn) { turn.reply(turn.body.time("due") + std::chrono::hours{1}); });
  return kind;
}

class WorkerProgramTest : public testing::Test {
 protected:
  // Creating the socket pair first also keeps GoogleTest's death test pipe from getting the
  // descriptor number that the worker uses.
  void SetUp() override { ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends_.data()), 0); }
  void TearDown() override {
    for (const int end : ends_) ::close(end);
  }

  static Json turn(const char* method, const char* body = "null") {
    return {{"key", "A"}, {"method", method}, {"body", body}, {"state", R"({"total":1})"}};
  }
  static Json group(int within_ms, const json::Array& turns) {
    return {{"within", within_ms}, {"turns", Json::array(turns)}};
  }

  // Runs the worker and returns its output lines, except for the first, which is stored in
  // `greeting`. A negative exit code stands for a signal.
  std::vector<Json> run(const std::vector<Json>& lines, int exit_code = EXIT_SUCCESS,
                        const char* log = "", const char* kind = "counter") {
    std::string input = Json{{"kind", kind}, {"settings", R"({"step":2})"}}.dump() + '\n';
    for (const Json& line : lines) input += line.dump() + '\n';
    EXPECT_EQ(::write(ends_[0], input.data(), input.size()), static_cast<ssize_t>(input.size()));
    ::shutdown(ends_[0], SHUT_WR);
    const auto work = [this] {
      ::dup2(ends_[1], worker_descriptor);
      std::exit(serve({counter_kind()}));
    };
    const auto has_ended = [exit_code](int status) {
      return exit_code == (WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status));
    };
    EXPECT_EXIT(work(), has_ended, log);
    ::shutdown(ends_[1], SHUT_WR);
    std::stringstream output;
    for (char next = 0; ::read(ends_[0], &next, 1) == 1;) output << next;
    std::string line;
    if (std::getline(output, line)) greeting = Json::parse(line);
    std::vector<Json> responses;
    while (std::getline(output, line)) responses.push_back(Json::parse(line));
    return responses;
  }
  static std::vector<std::string> ends_of(const std::vector<Json>& lines) {
    std::vector<std::string> ends(lines.size());
    for (std::size_t i = 0; i < lines.size(); ++i) ends[i] = lines[i].text("end", "");
    return ends;
  }

  Json greeting;

 private:
  std::array<int, 2> ends_{-1, -1};
};

TEST_F(WorkerProgramTest, ItNamesItsMethodsAndRunsTurnsUntilTheNodeCloses) {
  const auto lines = run({turn("add"), turn("look"), Json{{"value", "[7]"}}}, 0, "A: added");
  EXPECT_EQ(greeting.integer("protocol"), 1);
  EXPECT_TRUE(greeting.flag("groups"));
  EXPECT_EQ(greeting.at("methods").dump(), R"(["add","crash","grow","look","postpone"])");
  ASSERT_THAT(ends_of(lines), ElementsAre("done", "", "done"));
  EXPECT_EQ(lines[0].text("state"), R"({"total":3})");
  EXPECT_EQ(lines[1].text("read") + " " + lines[1].text("collection"), "get notes");
  EXPECT_EQ(lines[2].text("reply"), "[7]");
  EXPECT_TRUE(lines[2].at("state").is_null()) << "only a changed state is sent";
}

TEST_F(WorkerProgramTest, AGroupDeclinesReadsAndEndsWhenItsTimeHasPassed) {
  const auto lines = run({group(600'000, {turn("add"), turn("look"), turn("add")}),
                          group(0, {turn("add"), turn("add")})});
  EXPECT_THAT(ends_of(lines), ElementsAre("done", "needs_read", "done", "out_of_time"));
  EXPECT_GE(lines[0].integer("micros"), 0);
}

TEST_F(WorkerProgramTest, ATimeFieldMustFollowRfc3339) {
  const auto lines = run({turn("postpone", R"({"due":"2026-03-01T07:30:00+08:00"})"),
                          turn("postpone", R"({"due":"tomorrow"})")});
  ASSERT_THAT(ends_of(lines), ElementsAre("done", "invalid"));
  EXPECT_EQ(lines[0].text("reply"), R"("2026-03-01T00:30:00.000Z")");
  EXPECT_THAT(lines[1].text("reason"), testing::HasSubstr("'due'"));
}

TEST_F(WorkerProgramTest, ItRunsNoFurtherTurnWithoutMemory) {
  EXPECT_THAT(ends_of(run({turn("grow"), turn("add")}, EXIT_FAILURE)),
              ElementsAre("out_of_memory"));
}

TEST_F(WorkerProgramTest, ACrashPrintsItsLine) {
  run({turn("crash")}, -SIGABRT,
      fmt::format("crashed at actor_test.cpp:{}\n$", crashing_line).c_str());
}

TEST_F(WorkerProgramTest, ItHasNoMethodsForAnotherKind) {
  EXPECT_TRUE(run({}, EXIT_FAILURE, "", "order").empty());
  EXPECT_EQ(greeting.at("methods").dump(), "[]");
}

TEST_F(WorkerProgramTest, WithoutANodeItSaysHowToStartIt) {
  const auto work = [] {
    ::close(worker_descriptor);
    std::exit(serve({counter_kind()}));
  };
  EXPECT_EXIT(work(), testing::ExitedWithCode(2), "A Mainstay node must start this program");
}

}  // namespace
}  // namespace mainstay::actor
