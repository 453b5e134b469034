// Tests `restore open`, which serves a backup through a read-only API like that of a node.
#include <atomic>
#include <csignal>
#include <thread>

#include "runtime/net/http/client.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/sys/random.hpp"
#include "tests/unit/replication/store/random_commands.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class RestoreOpenTest : public store::StoreTest {
 protected:
  RestoreOpenTest() {
    formed();
    const record::Action stock = {
        record::ActionKind::post, "stock", "E-1",
        Bytes{R"({"quantity":"2","item":"bolt","from":{"location":"x"},"to":{"location":"y"}})"}};
    add({store::RandomCommands::declare("orders", "{}")});
    add({store::RandomCommands::ledger()});
    add({put("{\"a\":1}"), stock});
    add({put("{\"a\":2}")});
    close();
    EXPECT_EQ(run_tool({"backup", "keygen", "--out", path("key")}).code, 0);
    const std::string recipient =
        backup::read_key_file(path("key")).value().front().recipient().text();
    EXPECT_EQ(run_tool({"backup", "rescue", path("node"), "--to", path("backups"), "--recipient",
                        recipient})
                  .code,
              0);
    std::filesystem::create_directory(path("scratch"));
  }

  static record::Action put(const std::string& value) {
    return {record::ActionKind::put, "orders", "A-1", Bytes{value}};
  }
  void add(std::vector<record::Action> actions) {
    const consensus::Index index = ++entries_;
    run({store::batch_entry(
        index, 1, {store::command_of("op-" + std::to_string(index), std::move(actions))})});
  }
  std::string path(const std::string& name) const { return (directory_.path() / name).string(); }

  // Runs `restore open`, and calls `is_done` whenever the tool waits. When that returns true, the
  // tool is stopped with SIGINT.
  Ran open(const std::string& listen, const std::function<bool()>& is_done) const {
    const auto before = std::signal(SIGINT, [](int) {});
    Ran ran = run_tool({"restore", "open", "--from", path("backups"), "--identity", path("key"),
                        "--scratch", path("scratch"), "--listen", listen},
                       {{"MAINSTAY_TOKEN", "right"}}, "", false, [&is_done](Millis) {
                         if (is_done()) std::raise(SIGINT);
                       });
    std::signal(SIGINT, before);
    return ran;
  }
  static std::string output_at(const std::string& address,
                               const std::vector<std::string>& arguments,
                               const std::string& token = "right") {
    const Ran ran =
        run_tool(arguments, {{"MAINSTAY_ENDPOINTS", address}, {"MAINSTAY_TOKEN", token}});
    return ran.out + ran.err;
  }

  consensus::Index entries_ = 0;
};

TEST_F(RestoreOpenTest, EverythingCanBeReadAndNothingWritten) {
  const std::string address = closed_address();
  const Ran ran = open(address, [&address] {
    EXPECT_EQ(output_at(address, {"get", "orders", "A-1"}), "{\"a\":2}\n");
    EXPECT_THAT(output_at(address, {"history", "orders", "A-1"}), HasSubstr("{\"a\":1}"));
    for (const char* wrong : {"", "wrong"})
      EXPECT_THAT(output_at(address, {"get", "orders", "A-1"}, wrong), HasSubstr("unauthorized"));
    EXPECT_THAT(output_at(address, {"list", "orders"}), HasSubstr("A-1"));
    EXPECT_THAT(output_at(address, {"ledger", "balances", "stock"}), HasSubstr("bolt"));
    EXPECT_THAT(output_at(address, {"watch", "--after", "0", "--end"}), HasSubstr("E-1"));
    EXPECT_THAT(output_at(address, {"status"}), HasSubstr("1 of 1 nodes ready"));
    EXPECT_THAT(output_at(address, {"put", "orders", "A-1", "3"}), HasSubstr("is read-only"));
    EXPECT_THAT(output_at(address, {"collection", "declare", "more"}),
                HasSubstr("this endpoint serves a backup"));
    EXPECT_THAT(output_at(address, {"drain", "1"}), HasSubstr("this endpoint serves a backup"));
    EXPECT_EQ(output_at(address, {"get", "orders", "A-1"}), "{\"a\":2}\n");
    return true;
  });
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_THAT(ran.out, testing::Not(HasSubstr("right")));
  EXPECT_THAT(ran.out, AllOf(HasSubstr("as of 2023-11-14T22:13:20.000Z"), HasSubstr(address)));
  EXPECT_TRUE(std::filesystem::is_empty(path("scratch")));
}

TEST_F(RestoreOpenTest, AUserWithoutATokenGetsANewOne) {
  const std::string address = closed_address();
  std::stringstream in, out, err;
  const auto read_and_stop = [&](Millis) {
    const std::string token = text_of(json::parse(out.str()).value(), "token");
    EXPECT_THAT(output_at(address, {"get", "orders", "A-1"}, ""), HasSubstr("unauthorized"));
    EXPECT_EQ(output_at(address, {"get", "orders", "A-1"}, token), "{\"a\":2}\n");
    std::raise(SIGINT);
  };
  const World world{in,    out,   err,          {}, sys::system_clock(), sys::system_random(),
                    false, false, read_and_stop};
  const auto before = std::signal(SIGINT, [](int) {});
  const std::vector<std::string> command{"restore",       "open",       "--from",
                                         path("backups"), "--identity", path("key"),
                                         "--listen",      address,      "--json"};
  EXPECT_EQ(tool::run(command, world, "1.0.0"), 0) << err.str();
  std::signal(SIGINT, before);
}

TEST_F(RestoreOpenTest, ThePlanReadsNothing) {
  const Ran ran = run_tool({"restore", "open", "--from", path("backups"), "--identity", path("key"),
                            "--scratch", path("scratch"), "--plan"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("would show 4 records as of entry 4"));
  EXPECT_TRUE(std::filesystem::is_empty(path("scratch")));
}

TEST_F(RestoreOpenTest, WhoWaitsForChangesIsToldThatThereAreNone) {
  const std::string address = closed_address();
  std::thread waits;
  std::atomic<bool> is_answered{false};
  const Ran ran = open(address, [&] {
    if (!waits.joinable())
      waits = std::thread{[&] {
        http::Client client;
        http::Call call{http::Method::get, "/v1/changes?after=now&wait=30"};
        call.headers.emplace_back("Authorization", "Bearer right");
        const auto reply = client.call(config::parse_endpoint(address).value(), call,
                                       sys::system_clock().monotonic() + Millis{30'000});
        EXPECT_THAT(reply ? reply->body : "", HasSubstr("\"changes\":[]"));
        is_answered = true;
      }};
    return is_answered.load();
  });
  waits.join();
  EXPECT_EQ(ran.code, 0) << ran.err;
}

TEST_F(RestoreOpenTest, OthersCannotReachIt) {
  const auto never = [] { return true; };
  for (const char* listen : {"0.0.0.0:0", "localhost.example:0", "[::]:0", "127.0.0.1"}) {
    const Ran ran = open(listen, never);
    EXPECT_EQ(ran.code, 2) << listen << ran.out;
  }
  const FakeNode other;
  const Ran ran = open(other.address(), never);
  EXPECT_EQ(ran.code, exit_code_of(Errc::unavailable)) << ran.out;
  EXPECT_THAT(ran.err, ::testing::Not(HasSubstr("reading"))) << "at once";
}

}  // namespace
}  // namespace mainstay::tool
