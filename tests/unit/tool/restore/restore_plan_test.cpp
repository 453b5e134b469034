// Tests the commands `restore plan` and `restore cluster --plan-file`.
#include "tests/unit/tool/restore_fixture.hpp"

namespace mainstay::tool::restore_tests {
namespace {

class RestorePlanTest : public RestoreTest {
 protected:
  // Writes the configuration file of a node with a fresh data directory.
  std::string node(int id, const std::string& third = "3") {
    const std::string name = "planned" + std::to_string(++restored_);
    store::write_whole(path(name + ".toml"),
                       "[node]\nid = " + std::to_string(id) + "\n[data]\ndirectory = \"" +
                           path(name) +
                           "\"\n[storage]\nfree_min = \"16MiB\"\n[tls]\nca = \"ca\"\n" +
                           "certificate = \"certificate\"\nkey = \"key\"\n[cluster]\npeers = [" +
                           "{id = 1, peer = \"127.0.0.1:1\"}, {id = 2, peer = \"127.0.0.1:2\"}, " +
                           "{id = " + third + ", peer = \"127.0.0.1:3\"}]\n");
    return path(name + ".toml");
  }
  std::vector<std::string> plan(std::vector<std::string> moment) {
    return with({"restore", "plan", "--config", node(1), "--out", path("plan.json"), "--json"},
                std::move(moment));
  }
  std::vector<std::string> restore(const std::string& configuration) const {
    return with({"restore", "cluster", "--plan-file", path("plan.json"), "--json"},
                {"--config", configuration});
  }
  json::Value result_of(const std::vector<std::string>& arguments) const {
    return json::parse(ok(arguments)).value_or(json::Value::object());
  }
};

TEST_F(RestorePlanTest, AllNodesRestoreTheSameEntryAlthoughTheArchiveGrows) {
  archive(3, 3);
  const std::string planned = text_of(result_of(plan({"--entry", "3"})), "new_cluster");
  const json::Value first = result_of(restore(node(1)));
  archive(4, 4);
  const json::Value second = result_of(restore(node(2)));
  EXPECT_EQ(number_at(second, "entry"), 3U);
  EXPECT_EQ(text_of(second, "state_hash"), text_of(first, "state_hash"));
  EXPECT_EQ(text_of(first, "cluster"), planned);
  EXPECT_EQ(text_of(second, "cluster"), planned);
}

TEST_F(RestorePlanTest, ThePlanKeepsTheRestorePointAndAnAcceptedLoss) {
  add({put("A-4", "4")});
  archive(3, 3);
  archive(5, 5);
  ok(plan({"--at", "2023-11-14T23:13:22.999+01:00"}));
  EXPECT_EQ(number_at(result_of(restore(node(3))), "entry"), 2U);
  ok(plan({"--before", "op-3"}));
  EXPECT_EQ(number_at(result_of(restore(node(3))), "entry"), 2U);
  expect_refused(plan({}), Errc::precondition_failed, "add --accept-loss");
  ok(plan({"--accept-loss"}));
  EXPECT_THAT(ok(restore(node(3))),
              AllOf(HasSubstr("\"entry\":3"), HasSubstr("\"complete\":false")));
}

TEST_F(RestorePlanTest, ALossThatThePlanDidNotAcceptIsRefused) {
  archive(3, 3);
  const std::string last = archive(4, 4);
  ok(plan({"--at", "2023-11-16T00:00Z", "--accept-loss"}));
  EXPECT_EQ(number_at(result_of(restore(node(1))), "entry"), 4U);
  std::filesystem::remove(last);
  expect_refused(restore(node(2)), Errc::precondition_failed, "the plan did not accept");
}

TEST_F(RestorePlanTest, APlanForTheLatestDataIsRefusedOnceTheArchiveHasGrown) {
  archive(3, 3);
  const std::vector<std::string> latest, late{"--at", "2023-11-14T22:30Z"};
  for (const auto& moment : {latest, late}) {
    ok(plan(moment));
    const std::string added = archive(4, 4);
    expect_refused(restore(node(2)), Errc::precondition_failed, "now has entries up to 4");
    std::filesystem::remove(added);
  }
}

TEST_F(RestorePlanTest, APlanForATimeIsRefusedIfTheArchiveEndsEarlier) {
  archive(3, 3);
  const std::string last = archive(4, 4);
  ok(plan({"--at", "2023-11-14T22:30Z"}));
  std::filesystem::remove(last);
  expect_refused(restore(node(2)), Errc::precondition_failed, "needs it up to entry 4");
}

TEST_F(RestorePlanTest, TheFounderIsRestoredOnlyOncePerPlan) {
  ok(plan({}));
  for (const int id : {1, 2, 2}) ok(restore(node(id)));
  expect_refused(restore(node(1)), Errc::conflict, "a second cluster with the same ID");
  // Reuse must be detected without the marker file too, because a Kubernetes pod reads the plan
  // from a read-only ConfigMap and cannot write the marker.
  ASSERT_TRUE(std::filesystem::remove(path("plan.json.used")));
  expect_refused(restore(node(1)), Errc::conflict, "a second cluster with the same ID");
  ok(plan({}));
  ok(restore(node(1)));
}

TEST_F(RestorePlanTest, AWrongOrUsedPlanIsRefused) {
  const auto elsewhere =
      with({"restore", "plan", "--nodes", "3,1,2", "--out", path("plan.json"), "--json"}, {});
  const std::string planned = text_of(result_of(elsewhere), "new_cluster");
  expect_refused(restore(node(1, "4")), Errc::invalid_argument, "is for the nodes 1, 2, 3");
  auto other_point = restore(node(1));
  other_point.insert(other_point.end(), {"--entry", "2"});
  EXPECT_EQ(tool(other_point).code, 2);
  std::filesystem::create_directory(path("backups/" + planned));
  expect_refused(restore(node(1)), Errc::conflict, "has already been used");
  store::write_whole(path("plan.json"), "{\"format\":1");
  expect_refused(restore(node(1)), Errc::invalid_argument, "not a complete restore plan");
}

}  // namespace
}  // namespace mainstay::tool::restore_tests
