#include "runtime/cluster/backup_listing.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/tool/document.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

namespace backups = cluster::backups;
using placement::services;
using testing::ContainsRegex;
using testing::HasSubstr;

class BackupRunTest : public ToolTest {
 protected:
  // Runs `backup run --wait`. While the tool waits, the test responds as the backup service would,
  // with the given state and detail.
  Ran wait_for(const char* state, const char* detail) {
    return run_tool({"backup", "run", "--increment", "--wait"},
                    {{"MAINSTAY_ENDPOINTS", node_.address()}}, "", false, [&](Millis) {
                      const auto asked = backups::request_of(
                          api::row_of(node_.backend, backups::requests, "backup"));
                      EXPECT_EQ(asked.what, "increment");
                      const auto answer = json::Value::object({{"operation", text(asked.operation)},
                                                               {"what", text(asked.what)},
                                                               {"state", text(state)},
                                                               {"detail", text(detail)}});
                      api::put_row(node_.backend, backups::states, "backup",
                                   json::Value::object({{"request", answer}}));
                    });
  }
};

TEST_F(BackupRunTest, StatusTellsUpToWhen) {
  EXPECT_THAT(tool({"backup", "status"}).err,
              HasSubstr("the cluster is not backed up automatically"));
  api::fill_services(node_.backend);
  const Ran status = tool({"backup", "status"});
  EXPECT_EQ(status.code, 1) << "the drill has failed";
  EXPECT_THAT(status.err, HasSubstr("what a disaster would lose is unknown"));
  EXPECT_THAT(status.out, ContainsRegex("backup +running +- +2026-01-01.* +full"));
  EXPECT_THAT(status.out, ContainsRegex("drill +running +2026-01-01T00:00:00.000Z +0.5 +cut off"));
  api::put_row(node_.backend, backups::drills, "drill", json::Value::object());
  EXPECT_THAT(ok({"backup", "status"}),
              ContainsRegex("backup +running +2026-01-01T00:00:01.000Z +2026-01-01.* +full"));
  EXPECT_THAT(ok({"backup", "status", "--json"}), HasSubstr(R"("full":{"set":"full-1")"));
}

TEST_F(BackupRunTest, LostRestorePointsFailTheStatusUntilTheyAreAcknowledged) {
  api::fill_services(node_.backend);
  api::put_row(node_.backend, backups::drills, "drill", json::Value::object());
  backups::Listing listing;
  listing.cluster = "c";
  listing.repository = "/mnt";
  listing.sets = {{"full-1", "", "", true, 9, 7, "a planted fault"}};
  listing.losses = {{{"Monday", "Tuesday", 1, 8}, 1}};
  api::put_row(node_.backend, backups::listings, "backup", to_value(listing));
  const Ran status = tool({"backup", "status"});
  EXPECT_EQ(status.code, 1);
  EXPECT_THAT(status.err, HasSubstr("has lost the restore points from Monday to Tuesday"));
  EXPECT_THAT(status.err, HasSubstr("the backup full-1 is damaged: a planted fault"));
  ok({"backup", "reread", "--backup", "full-1"});
  EXPECT_EQ(
      text_of(api::row_of(node_.backend, backups::requests, backups::verify_key("backup")), "set"),
      "full-1");
  ok({"backup", "acknowledge"});
  EXPECT_EQ(tool({"backup", "status"}).code, 0);
}

TEST_F(BackupRunTest, ARequestIsMadeAndWaitedFor) {
  EXPECT_EQ(tool({"backup", "run"}).code, 2) << "there is no service";
  api::fill_services(node_.backend);
  EXPECT_THAT(ok({"backup", "run", "--plan"}),
              HasSubstr("would ask service backup for a full backup"));
  EXPECT_THAT(ok({"backup", "run"}), HasSubstr("asked service backup"));
  const Ran made = wait_for("done", "part-1");
  EXPECT_EQ(made.code, 0) << made.err;
  EXPECT_THAT(made.out, HasSubstr("made part-1"));
  const Ran failed = wait_for("failed", "no space left");
  EXPECT_NE(failed.code, 0);
  EXPECT_THAT(failed.err, HasSubstr("no space left"));
}

TEST_F(BackupRunTest, AServiceThatDoesNotAnswerIsNotWaitedForForever) {
  api::fill_services(node_.backend);
  const Ran late = tool({"backup", "run", "--wait", "--wait-max", "5s"});
  EXPECT_EQ(late.code, 5);
  EXPECT_THAT(late.err, HasSubstr("may still complete"));
  placement::Node row{3, "b3", false, {{"backup", "backup", "h", false, "failed", "planted"}}, {}};
  api::put_row(node_.backend, services.nodes, "3", to_value(services, row));
  EXPECT_THAT(tool({"backup", "run", "--wait", "--wait-max", "60s"}).err,
              HasSubstr("service backup is failed. It will take the backup"));
  ok({"service", "pause", "backup"});
  EXPECT_THAT(tool({"backup", "run", "--wait", "--wait-max", "5s"}).err,
              HasSubstr("service backup is paused. It will take the backup"));
}

}  // namespace
}  // namespace mainstay::tool
