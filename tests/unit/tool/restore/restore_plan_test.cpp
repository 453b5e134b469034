// Tests the commands `restore plan` and `restore cluster --plan-file`, and the tokens of a cluster
// that is restored with or without a plan.
#include <set>

#include "runtime/api/access.hpp"
#include "runtime/record/rows.hpp"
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

// Entry 5 is the restore point. Afterwards, two admin tokens are created, and one is revoked.
class RestoredTokensTest : public RestorePlanTest {
 protected:
  using Names = std::set<std::string>;

  RestoredTokensTest() {
    add({created("leaked00"), created("retained")});
    add({created("backdoor"), created("operator")});
    add({{record::ActionKind::remove, "_tokens", "leaked00", {}}});
    archive(3, 6);
    last_file_ = archive(7, 7);
  }

  static std::string secret_of(const std::string& id) {
    return "mst_" + id + "_" + std::string(api::token_secret_size, 's');
  }
  static record::Action created(const std::string& id) {
    const api::TokenRecord token{id, api::hash_of_token(secret_of(id)), api::Role::admin, {}, "",
                                 {}};
    return {record::ActionKind::put, "_tokens", id, Bytes{to_json(token)}};
  }
  // Returns the names of the tokens in a restored directory. The spare token counts only if
  // `printed` has its secret.
  Names tokens_in(const std::string& directory, const std::string& printed = {}) {
    store::StoreOptions options = options_;
    options.directory = path(directory + std::to_string(restored_));
    SeededRandom random{1};
    const auto node = store::NodeStore::open(options, random).value();
    Names names;
    record::scan_rows(node->records().read().value()->state(), "_tokens", "",
                      [&](std::string_view id, const json::Value& row) {
                        const std::size_t at = printed.find("mst_" + std::string{id});
                        const std::string secret =
                            at == printed.npos
                                ? secret_of(std::string{id})
                                : printed.substr(at, secret_of(std::string{id}).size());
                        EXPECT_EQ(text_of(row, "hash"), api::hash_of_token(secret)) << id;
                        return names.insert(text_of(row, "name")).second;
                      });
    return names;
  }

  std::string last_file_;
};

TEST_F(RestoredTokensTest, ARevokedTokenStaysRevokedAndTheOperatorGetsIn) {
  const auto restore_with = [this](const std::string& token) {
    Ran ran = run_tool(cluster({"--entry", "5"}), {{"MAINSTAY_TOKEN", token}});
    EXPECT_EQ(ran.code, 0) << ran.err;
    return ran;
  };
  restore_with(secret_of("operator"));
  EXPECT_EQ(tokens_in("new"), (Names{"operator", "retained"}));
  restore_with(secret_of("retained"));
  EXPECT_EQ(tokens_in("new"), Names{"retained"});
  for (const std::string& token :
       {std::string{}, secret_of("leaked00"), secret_of("operator") + "x"}) {
    const Ran ran = restore_with(token);
    EXPECT_EQ(tokens_in("new", ran.err), (Names{"restore", "retained"})) << ran.err;
  }
  const Ran only_revoked = tool(cluster({"--entry", "6"}));
  EXPECT_EQ(tokens_in("new", only_revoked.err),
            (Names{"backdoor", "operator", "restore", "retained"}));
  ok(cluster({}));
  EXPECT_EQ(tokens_in("new"), (Names{"backdoor", "operator", "retained"}));
}

TEST_F(RestoredTokensTest, APlanHoldsTheSpareTokenWithoutItsSecret) {
  const Ran planned = tool(plan({"--entry", "5"}));
  ok(restore(node(1)));
  EXPECT_EQ(tokens_in("planned", planned.err), (Names{"restore", "retained"}));
  EXPECT_THAT(planned.out, testing::Not(HasSubstr("mst_")));
  json::Value earlier = json::parse(planned.out).value();
  earlier.set("format", json::Value::number(2));
  store::write_whole(path("plan.json"), json::to_text(earlier));
  expect_refused(restore(node(2)), Errc::precondition_failed, "would make it valid again");
}

TEST_F(RestoredTokensTest, RevocationsThatCannotBeReadAreALossToAccept) {
  store::write_whole(last_file_, "damaged");
  expect_refused(cluster({"--entry", "5"}), Errc::precondition_failed, "could work again");
  EXPECT_EQ(entry_of({"--entry", "5", "--accept-loss"}), 5U);
  ok(plan({"--entry", "5", "--accept-loss"}));
  ok(restore(node(2)));
}

TEST_F(RestorePlanTest, AnAdapterThatThePlanWouldNotPauseIsRefused) {
  ok(plan({}));
  std::filesystem::create_directory(path("adapters"));
  store::write_whole(path("adapters/wms.toml"), "");
  const Ran ran = run_tool(restore(node(2)), {{"MAINSTAY_ADAPTERS_DIRECTORY", path("adapters")}});
  EXPECT_EQ(ran.code, exit_code_of(Errc::precondition_failed));
  EXPECT_THAT(ran.err, HasSubstr("would not be paused: wms"));
}

// The backup is from before cluster version 5 and from before the first adapter.
TEST_F(RestorePlanTest, APlanOfFormat2GivesTheStateOfRelease090) {
  add({store::RandomCommands::declare("hub-effects", "{}")});
  const std::string sent =
      R"({"adapter":"wms","key":"k","type":"t","state":"acknowledged","attempt":1,"document":{}})";
  add({{record::ActionKind::put, "hub-effects", "wms/k", Bytes{sent}}});
  archive(3, 6);
  json::Value planned = result_of(plan({"--entry", "4"}));
  planned.set("adapters", json::parse(R"(["wms"])").value());
  const auto expect_state = [&](int format, std::size_t indexes, bool lists_operations) {
    planned.set("format", json::Value::number(format));
    store::write_whole(path("plan.json"), json::to_text(planned));
    ok(restore(node(2)));
    store::StoreOptions options = options_;
    options.directory = path("planned" + std::to_string(restored_));
    options.node = NodeId{2};
    SeededRandom random{1};
    const auto opened = store::NodeStore::open(options, random).value();
    const auto read = opened->records().read().value();
    EXPECT_EQ(read->state().find_collection("hub-effects").value().indexes.size(), indexes);
    EXPECT_EQ(record::find_value(read->state(), "hub-states", "%undone/wms").has_value(),
              lists_operations);
  };
  expect_state(2, 4, false);
  expect_state(3, 5, true);
}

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
