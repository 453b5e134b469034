// Tests the `drill` command: its report when a recovery succeeds or fails, and that it cleans up.
#include <csignal>

#include "runtime/base/json.hpp"
#include "runtime/tool/document.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;

class RecordDrillTest : public ToolTest {};

TEST_F(RecordDrillTest, ACorruptedRecordIsRestored) {
  EXPECT_THAT(ok({"drill", "record", "--plan"}),
              HasSubstr("would create, overwrite, restore and delete"));
  EXPECT_TRUE(node_.backend.commands.empty());
  EXPECT_THAT(ok({"drill", "record"}), HasSubstr("came back as it was"));
  const json::Value printed = json::parse(ok({"drill", "record", "--json"})).value();
  EXPECT_TRUE(json::flag_at(printed, "passed"));
  EXPECT_EQ(ok({"list", "drill-probes", "--json"}), "");
}

// Another client writes to the drill's record while the drill runs.
TEST_F(RecordDrillTest, ARecordThatDoesNotComeBackIsAFailure) {
  int commands = 0;
  node_.backend.on_submit = [&] {
    if (++commands != 4) return;
    record::Command other = node_.backend.commands.back();
    other.operation = "other";
    other.checks.clear();
    node_.backend.apply(std::move(other));
  };
  const Ran ran = tool({"drill", "record", "--json"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.out, AllOf(HasSubstr("\"passed\":false"), HasSubstr("\"problem\"")));
}

// A node with one record, and a backup of it in the directory "backups".
class SiteDrillTest : public store::StoreTest {
 protected:
  SiteDrillTest() {
    formed();
    run({store::noop(1, 1), store::batch_entry(2, 1, {store::put("op1", "A", "{\"a\":1}")})});
    close();
    fs::create_directories(path("scratch"));
    std::string recipient = run_tool({"backup", "keygen", "--out", path("key")}).out;
    recipient.pop_back();
    EXPECT_EQ(run_tool({"backup", "rescue", path("node"), "--to", path("backups"), "--recipient",
                        recipient})
                  .code,
              0);
  }
  std::string path(const std::string& name) const { return (directory_.path() / name).string(); }
  // Writes a shell script that stands in for mainstayd, and returns its path.
  std::string program(const std::string& script) const {
    store::write_whole(path("daemon"), "#!/bin/sh\n" + script + "\n");
    fs::permissions(path("daemon"), fs::perms::owner_all);
    return path("daemon");
  }
  std::vector<std::string> words(const char* drill, const std::vector<std::string>& more,
                                 const char* key = "key") const {
    std::vector<std::string> all{"drill",      drill,     "--from",    path("backups"),
                                 "--identity", path(key), "--scratch", path("scratch")};
    all.insert(all.end(), more.begin(), more.end());
    return all;
  }
  std::vector<std::string> site(const std::vector<std::string>& more,
                                const char* key = "key") const {
    return words("site", more, key);
  }
  std::vector<std::string> moment(const std::vector<std::string>& more) const {
    return words("moment", more);
  }
  void damage_rows() const {
    for (const auto& file : fs::recursive_directory_iterator{path("backups")})
      if (file.path().filename() == "rows-0001.age") store::write_whole(file.path(), "damaged");
  }
  std::vector<std::string> evidence() const {
    std::vector<std::string> found;
    const fs::path folder = fs::path{path("backups")} / to_string(store::test_cluster) / "evidence";
    if (fs::exists(folder))
      for (const auto& file : fs::directory_iterator{folder})
        found.push_back(store::read_whole(file.path()));
    return found;
  }
  void expect_failed(const Ran& ran, const std::string& why) const {
    EXPECT_EQ(ran.code, 1) << ran.err;
    EXPECT_THAT(ran.out, AllOf(HasSubstr("the drill has failed: "), HasSubstr(why)));
    EXPECT_TRUE(fs::is_empty(path("scratch")));
  }
};

TEST_F(SiteDrillTest, ThePlanTellsWhatItTakes) {
  const Ran ran = run_tool(site({"--plan", "--daemon", program("exit 3")}));
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_THAT(ran.out, AllOf(HasSubstr("would restore 1 records"), HasSubstr("start 3 new nodes"),
                             HasSubstr("of memory")));
  EXPECT_TRUE(fs::is_empty(path("scratch")));
}

TEST_F(SiteDrillTest, ANodeThatEndsIsAFailure) {
  const std::string daemon = program("echo out of luck; exit 3");
  expect_failed(run_tool(site({"--daemon", daemon})), "node 1 exited with 3: out of luck");
  EXPECT_TRUE(evidence().empty());
  expect_failed(run_tool(site({"--daemon", daemon, "--evidence"})), "node 1 exited");
  ASSERT_EQ(evidence().size(), 1U);
  EXPECT_THAT(evidence()[0], AllOf(HasSubstr("\"passed\":false"), HasSubstr("\"records\":1,")));
}

TEST_F(SiteDrillTest, ABackupThatCannotBeRestoredIsAFailure) {
  const std::string daemon = program("exit 3");
  run_tool({"backup", "keygen", "--out", path("other")});
  expect_failed(run_tool(site({"--daemon", daemon}, "other")), "key");
  damage_rows();
  expect_failed(run_tool(site({"--daemon", daemon})), "rows-0001.age");
}

TEST_F(SiteDrillTest, AMomentComesBackOrFails) {
  const Ran ran = run_tool(moment({"--evidence"}));
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("1 records came back"));
  EXPECT_TRUE(fs::is_empty(path("scratch")));
  ASSERT_EQ(evidence().size(), 1U);
  EXPECT_THAT(evidence()[0], AllOf(HasSubstr("\"passed\":true"), HasSubstr("\"records\":1,")));
  damage_rows();
  expect_failed(run_tool(moment({})), "rows-0001.age");
}

TEST_F(SiteDrillTest, TheMomentMayBeGiven) {
  EXPECT_THAT(run_tool(moment({"--plan"})).out, HasSubstr("would restore a random point in time"));
  EXPECT_THAT(run_tool(moment({"--plan", "--entry", "2"})).out,
              HasSubstr("would restore everything as of entry 2: 1 records"));
  EXPECT_THAT(run_tool(moment({"--entry", "2"})).out,
              HasSubstr("as they were after log entry 2, at"));
  expect_failed(run_tool(moment({"--entry", "99"})),
                "the requested log entry is not in the repository");
  EXPECT_EQ(run_tool(moment({"--at", "noon"})).code, exit_code_of(Errc::invalid_argument));
}

int signals_heard = 0;

TEST_F(SiteDrillTest, ASignalEndsItAndNothingIsLeft) {
  const std::string daemon = program("exec sleep 100");
  const auto before = std::signal(SIGTERM, [](int) { ++signals_heard; });
  const Ran ran =
      run_tool(site({"--daemon", daemon}), {}, "", false, [](Millis) { std::raise(SIGTERM); });
  std::signal(SIGTERM, before);
  EXPECT_EQ(ran.code, exit_code_of(Errc::unavailable));
  EXPECT_EQ(signals_heard, 1) << "the process ends by it";
  EXPECT_TRUE(fs::is_empty(path("scratch")));
}

}  // namespace
}  // namespace mainstay::tool
