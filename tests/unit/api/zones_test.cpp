#include "tests/unit/api/surveyed_cluster.hpp"

namespace mainstay::api {
namespace {

class ZonesTest : public SurveyedCluster {
 protected:
  void label(const std::vector<std::string>& zones) {
    doctor::label_reports(backend.reports, zones);
    doctor::label_view(backend.cluster_view, zones);
  }
  int isolate(const std::string& zone, const std::string& body, const std::string& query = "") {
    return send(http::Method::post, "/v1/zones/" + zone + "/isolation" + query, body).status;
  }
};

TEST_F(ZonesTest, ZonesAndTheirLinksAreListed) {
  EXPECT_EQ(at(send(http::Method::get, "/v1/zones"), "/zones"), "[]");
  EXPECT_EQ(at(send(http::Method::get, "/v1/nodes"), "/nodes/0/zone"), "null");
  label({"east", "east", "west"});
  const auto zones = send(http::Method::get, "/v1/zones");
  EXPECT_EQ(at(zones, "/zones/0"),
            R"({"name":"east","nodes":[1,2],"voters":2,"voters_ready":2,"has_leader":true,)"
            R"("isolated":false,"state":"ready","layout_survives_loss":false,)"
            R"("survives_loss_now":false})");
  EXPECT_EQ(at(zones, "/zones/1/survives_loss_now"), "true");
  EXPECT_EQ(at(zones, "/links"), R"([{"zones":["east","west"],"connected":true,"rtt_ms":5}])");
  EXPECT_EQ(at(send(http::Method::get, "/v1/nodes"), "/nodes/2/zone"), R"("west")");
}

TEST_F(ZonesTest, OnlyASafeIsolationStarts) {
  const std::string minute = R"({"seconds":60})";
  label({"east", "east", "west"});
  EXPECT_EQ(isolate("east", minute), 409);
  EXPECT_EQ(isolate("north", minute), 404);
  for (const char* body : {"{}", R"({"seconds":0})", R"({"seconds":601})"})
    EXPECT_EQ(isolate("west", body), 400) << body;
  EXPECT_EQ(isolate("west", minute, "?dry_run=true"), 200);
  EXPECT_TRUE(backend.isolations.empty());
  EXPECT_EQ(isolate("west", minute), 200);
  EXPECT_THAT(backend.isolations, testing::ElementsAre(testing::Pair("west", 60U)));
  EXPECT_THAT(at(send(http::Method::get, "/v1/audit"), ""), testing::HasSubstr("isolate zone"));
}

// In this fixture, the nodes' status reports never show a zone isolation. A real cluster is in that
// state just after an isolation starts.
class ZoneReservationTest : public ZonesTest {
 protected:
  ZoneReservationTest() { pass(Millis{0}); }

  void pass(Millis time) {
    clock.passed += time;
    backend.reports = doctor::healthy_reports(clock.monotonic());
    label({"east", "west", "third"});
  }
  int start(const std::string& zone) {
    return ask(http::Method::post, "/v1/zones/" + zone + "/isolation", R"({"seconds":60})",
               {{"Authorization", "Bearer " + token}, {"Idempotency-Key", "drill-" + zone}})
        .status;
  }
};

TEST_F(ZoneReservationTest, OnlyOneOfTwoSimultaneousDrillsStarts) {
  // The second round replaces an expired reservation.
  for (int round = 0; round < 2; ++round) {
    bool has_raced = false;
    backend.on_submit = [&] {
      if (std::exchange(has_raced, true)) return;
      EXPECT_EQ(start("west"), 200);
    };
    EXPECT_EQ(start("east"), 409);
    backend.on_submit = nullptr;
    EXPECT_THAT(std::exchange(backend.isolations, {}),
                testing::ElementsAre(testing::Pair("west", 60U)));
    pass(Millis{15'000});
  }
}

TEST_F(ZoneReservationTest, RepeatedAndRefusedRequestsDoNotExtendTheReservation) {
  EXPECT_EQ(start("north"), 404);
  EXPECT_EQ(start("west"), 200);
  pass(Millis{14'000});
  EXPECT_EQ(start("west"), 409);
  EXPECT_EQ(start("east"), 409);
  EXPECT_EQ(isolate("east", R"({"seconds":60})", "?dry_run=true"), 409);
  pass(Millis{1'000});
  EXPECT_EQ(start("east"), 200);
  EXPECT_EQ(backend.isolations.size(), 2U);
}

TEST_F(ZoneReservationTest, AClockThatWasSetBackDoesNotBlockDrills) {
  pass(Millis{600'000});
  EXPECT_EQ(start("west"), 200);
  pass(Millis{-600'000});
  EXPECT_EQ(start("east"), 200);
}

TEST_F(ZoneReservationTest, ANodeWithASlowSystemClockRespectsTheReservation) {
  EXPECT_EQ(start("west"), 200);
  backend.clock_difference_ms = -20'000;  // The API's clock already shows the cluster time.
  EXPECT_EQ(start("east"), 409);
}

TEST_F(ZoneReservationTest, ALostOrLateReservationIsolatesNothing) {
  backend.lost_collection = "hub-upgrade";
  EXPECT_EQ(start("west"), 503);
  backend.lost_collection.clear();
  backend.on_submit = [this] { clock.passed += Millis{6'000}; };
  EXPECT_EQ(start("west"), 503);
  EXPECT_TRUE(backend.isolations.empty());
}

}  // namespace
}  // namespace mainstay::api
