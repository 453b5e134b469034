#include <gtest/gtest.h>

#include "runtime/base/json_members.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "tests/unit/api/region_pair.hpp"
#include "tests/unit/api/upgrade_rows.hpp"

namespace mainstay::api {
namespace {

using http::Method;

class UpgradeApiTest : public testing::Test, protected ApiFixture {
 protected:
  UpgradeApiTest() { fill_upgrade(backend); }

  json::Value shown() {
    const auto answer = ask(Method::get, "/v1/upgrade");
    EXPECT_EQ(answer.status, 200);
    return json::parse(answer.body.view()).value();
  }
  std::string plan(const char* member) { return json::text_of(*shown().find("upgrade"), member); }
};

TEST_F(UpgradeApiTest, BeginsOneThatTheNodesCouldMake) {
  EXPECT_TRUE(shown().find("upgrade")->is(json::Type::null));
  EXPECT_EQ(ask(Method::post, "/v1/upgrade", R"({"to":"0.9.1"})").status, 201);
  EXPECT_EQ(plan("state"), "checking");
  EXPECT_EQ(plan("from"), "0.9.0");
  const auto second = ask(Method::post, "/v1/upgrade", R"({"to":"0.9.1"})");
  EXPECT_EQ(second.status, 409);
  EXPECT_EQ(ApiFixture::text_of(second, "detail"),
            "an upgrade to release 0.9.1 is in progress. Finalize it or roll it back first");
}

TEST_F(UpgradeApiTest, SkipsWhatItIsAskedTo) {
  EXPECT_EQ(ask(Method::post, "/v1/upgrade", R"({"to":"0.9.1","skip_rehearsal":true})").status,
            201);
  EXPECT_FALSE(json::flag_at(*shown().find("upgrade"), "rehearse"));
  EXPECT_TRUE(json::flag_at(*shown().find("upgrade"), "shadow_reads"));
}

TEST_F(UpgradeApiTest, SaysWhatIsInTheWay) {
  const auto missing = ask(Method::post, "/v1/upgrade", R"({"to":"0.9.3"})");
  EXPECT_EQ(missing.status, 409);
  EXPECT_EQ(ApiFixture::text_of(missing, "detail"),
            "node 1 does not have release 0.9.3. Its installed releases are: 0.9.0, 0.9.1");
}

TEST_F(UpgradeApiTest, TellsWhatAnEarlierReleaseCannotHold) {
  backend.cluster_view.cluster_version = 6;
  backend.version_plan.lossy = 7;
  const std::string down = R"({"to":"0.9.1")";
  const auto refused = ask(Method::post, "/v1/upgrade", down + "}");
  EXPECT_EQ(refused.status, 409);
  EXPECT_EQ(ApiFixture::text_of(refused, "detail"),
            "a downgrade to release 0.9.1 would lose data in "
            "7 records or record versions, because the older release cannot store that data. "
            "To downgrade anyway, use --accept-loss (in the API, set accept_loss to true)");
  EXPECT_EQ(ask(Method::post, "/v1/upgrade", down + R"(,"accept_loss":true})").status, 201);
  EXPECT_TRUE(json::flag_at(*shown().find("upgrade"), "accept_loss"));
}

TEST_F(UpgradeApiTest, TheClustersVersionStaysAsLongAsItIsUnderWay) {
  EXPECT_EQ(ask(Method::post, "/v1/cluster/version", R"({"to":6})").status, 200);
  open_upgrade(backend);
  EXPECT_EQ(ask(Method::post, "/v1/cluster/version", R"({"to":6})").status, 409);
}

TEST_F(UpgradeApiTest, IsSteered) {
  EXPECT_EQ(ask(Method::post, "/v1/upgrade/back").status, 409);
  open_upgrade(backend);
  EXPECT_EQ(ask(Method::post, "/v1/upgrade/finalize").status, 200);
  EXPECT_EQ(plan("state"), "finalizing");
}

TEST_F(UpgradeApiTest, IsNotFinalizedBeforeTheOtherRegionKnowsTheVersion) {
  open_upgrade(backend);
  backend.cluster_view.members.at(0).cluster_version_max = record::version_floor + 1;
  RegionPair pair{backend, clock};
  EXPECT_EQ(ask(Method::post, "/v1/upgrade/finalize").status, 409);
  EXPECT_EQ(plan("state"), "soaking");
  pair.in_north(record::remove_region());
  EXPECT_EQ(ask(Method::post, "/v1/upgrade/finalize").status, 200);
}

}  // namespace
}  // namespace mainstay::api
