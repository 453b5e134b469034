#include "tests/unit/api/surveyed_cluster.hpp"

namespace mainstay::api {
namespace {

class DoctorRouteTest : public SurveyedCluster {
 protected:
  std::string diagnosis(const std::string& query = "") {
    return std::string{send(http::Method::get, "/v1/doctor" + query).body.view()};
  }
};

using ::testing::HasSubstr;
using ::testing::Not;

TEST_F(DoctorRouteTest, JudgesTheStoredStateWithoutAQuorum) {
  EXPECT_THAT(diagnosis(),
              HasSubstr(R"("code":"dead-letters","severity":"warning","subject":"adapter wms")"));
  EXPECT_THAT(diagnosis(), HasSubstr(R"("unchecked":[])"));
  EXPECT_THAT(levels(), ::testing::Each(ReadLevel::local));
}

TEST_F(DoctorRouteTest, ANodeThatIsCutOffJudgesNothingByItsOldRows) {
  const auto shown = [this](const std::string& path, const char* pointer) {
    return at(send(http::Method::get, path + "?level=local"), pointer);
  };
  fill_services(backend);
  clock.passed += Millis{700};
  EXPECT_EQ(shown("/v1/services", "/services/0/state"), R"("running")");
  EXPECT_EQ(shown("/v1/services", "/services/0/report_age_ms"), "700");
  EXPECT_EQ(shown("/v1/adapters/wms", "/report_age_ms"), "790700");
  EXPECT_EQ(shown("/v1/upgrade/progress", "/state"), R"("idle")");
  EXPECT_THAT(diagnosis(), HasSubstr("heartbeat-overdue"));
  backend.is_cut_off = true;
  EXPECT_EQ(shown("/v1/services", "/services/0/state"), R"("unknown")");
  for (const char* path : {"/v1/adapters/wms", "/v1/upgrade/progress"})
    EXPECT_EQ(shown(path, "/state") + shown(path, "/cause"), R"("unknown""stale")") << path;
  EXPECT_THAT(diagnosis(), Not(HasSubstr("heartbeat-overdue")));
  EXPECT_THAT(diagnosis(), HasSubstr("dead-letters"));
}

TEST_F(DoctorRouteTest, AgreesWithTheAdapterOnWhetherItsNodeIsDown) {
  const auto cause = [this] { return at(send(http::Method::get, "/v1/adapters/wms"), "/cause"); };
  backend.cluster_view.members.at(2).connected = false;
  backend.reports.at(NodeId{3}).linked = false;
  EXPECT_NE(cause(), R"("node_silent")") << "the leader still reaches node 3";
  EXPECT_THAT(diagnosis(), Not(HasSubstr("node 3, which is down")));
  backend.reports.at(NodeId{1}).linked = false;
  EXPECT_EQ(cause(), R"("node_silent")");
  EXPECT_THAT(diagnosis(), HasSubstr("node 3, which is down"));
}

TEST_F(DoctorRouteTest, RevealsNothingThatTheTokenMayNotRead) {
  use_limited_token();
  EXPECT_THAT(diagnosis(), Not(HasSubstr("wms")));
  EXPECT_THAT(diagnosis(), HasSubstr(R"("what":"/v1/adapters","reason":"forbidden")"));
  EXPECT_THAT(diagnosis(), HasSubstr(R"("verdict":"unknown")"));
}

TEST_F(DoctorRouteTest, StateThatCannotBeReadIsNotHealthy) {
  backend.view_refusal = Error{Errc::busy, "planted"};
  EXPECT_THAT(diagnosis(), HasSubstr(R"("code":"not-seen")"));
  backend.view_refusal.reset();
  backend.hold_barriers = true;
  EXPECT_THAT(diagnosis(), HasSubstr(R"("reason":"failed")"));
  backend.end_barriers();
}

TEST_F(DoctorRouteTest, OnlyStrictAsksForBackups) {
  EXPECT_THAT(diagnosis(), Not(HasSubstr("backup-none")));
  EXPECT_THAT(diagnosis("?strict=true"), HasSubstr("backup-none"));
}

TEST_F(DoctorRouteTest, ATokenForThirtyDaysIsReportedInItsLastTen) {
  send(http::Method::post, "/v1/tokens",
       R"({"name":"scanner","role":"writer","expires":"2023-12-14T22:13:20Z"})");
  EXPECT_THAT(diagnosis(), Not(HasSubstr("token-expiring")));
  clock.passed = std::chrono::hours{20 * 24 - 1};
  EXPECT_THAT(diagnosis(), Not(HasSubstr("token-expiring")));
  clock.passed = std::chrono::hours{20 * 24 + 1};
  EXPECT_THAT(diagnosis(), HasSubstr("token-expiring"));
}

TEST_F(DoctorRouteTest, WarnsOfATokensExpiryUntilItIsRevoked) {
  const std::string id =
      text_of(send(http::Method::post, "/v1/tokens",
                   R"({"name":"scanner","role":"writer","expires":"2023-11-16T06:13:21+08:00"})"),
              "id");
  EXPECT_THAT(diagnosis(),
              HasSubstr(R"("token-expiring","severity":"warning","subject":"token scanner)"));
  clock.passed = std::chrono::hours{24} + Millis{1000};
  use_limited_token();
  EXPECT_THAT(diagnosis(),
              HasSubstr(R"("token-expired","severity":"warning","subject":"token )" + id));
  EXPECT_THAT(diagnosis(), Not(HasSubstr("scanner")));
  token = "bootstrap";
  send(http::Method::remove, "/v1/tokens/" + id);
  EXPECT_THAT(diagnosis(), Not(HasSubstr(id)));
}

}  // namespace
}  // namespace mainstay::api
