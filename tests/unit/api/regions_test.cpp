#include "tests/unit/api/region_pair.hpp"

namespace mainstay::api {
namespace {

using http::Method;

class RegionsTest : public testing::Test, protected ApiFixture {
 protected:
  RegionPair pair{backend, clock};
};

TEST(UnpairedCluster, IsPairedWithTheGivenLease) {
  ApiFixture node;
  EXPECT_EQ(node.ask(Method::get, "/v1/region").body.view(), R"({"paired":false,"problems":[]})");
  const std::string body = R"({"peer":"south","this":"north","lease_ms":20000})";
  EXPECT_EQ(node.ask(Method::post, "/v1/region/peer", body).status, 200);
  EXPECT_EQ(record::read_pairing(*node.backend.state).times.silence_ms, 40'000U);
}

TEST_F(RegionsTest, ADryRunShowsTheRefusalAndChangesNothing) {
  const auto plan = body_of(ask(Method::post, "/v1/region/take-over?dry_run=true"));
  EXPECT_EQ(plan.at("allowed"), false);
  EXPECT_EQ(plan.at("refusal").at("reason"), "peer_not_silent");
  EXPECT_EQ(body_of(ask(Method::post, "/v1/region/hand-over?dry_run=true")).at("allowed"), true);
  EXPECT_THAT(backend.commands, testing::IsEmpty());
}

TEST_F(RegionsTest, ATakeOverMustBeConfirmed) {
  pair.pass(Millis{30'000});
  for (const char* body : {"", R"({"peer_is_stopped":false})"})
    EXPECT_EQ(text_of(ask(Method::post, "/v1/region/take-over", body), "reason"), "not_confirmed");
  EXPECT_EQ(ask(Method::post, "/v1/region/take-over", R"({"peer_is_stopped":true})").status, 200);
  EXPECT_EQ(backend.commands.back().actions.at(0).collection, record::system_collection::audit);
}

TEST_F(RegionsTest, AHandOverAppliesOnlyAsItsDryRunShowedIt) {
  const auto shown = [this] {
    return Fields{
        {"If-Match", text_of(ask(Method::post, "/v1/region/hand-over?dry_run=true"), "etag")}};
  };
  ASSERT_EQ(ask(Method::put, "/v1/region/homes/counters", R"({"region":"south"})").status, 200);
  const Fields one_home = shown();
  pair.exchange();
  pair.south.must(record::move_home("counters", "north"));
  pair.exchange();
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/region/hand-over", "", one_home)),
            "precondition_failed");
  EXPECT_EQ(ask(Method::post, "/v1/region/hand-over", "", shown()).status, 200);
}

TEST_F(RegionsTest, ARetriedActionSucceedsAgain) {
  const Fields key{{"Idempotency-Key", "once"}};
  const auto first = ask(Method::post, "/v1/region/hand-over", "", key);
  const auto second = ask(Method::post, "/v1/region/hand-over", "", key);
  EXPECT_EQ(body_of(second).at("revision"), body_of(first).at("revision"));
  EXPECT_EQ(header(second, "Mainstay-Replayed"), "true");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/region/resume", "", key)), "operation_reused");
  EXPECT_EQ(text_of(ask(Method::post, "/v1/region/hand-over"), "reason"), "nothing_to_move");
}

TEST_F(RegionsTest, AWriteInTheWrongRegionNamesTheHolder) {
  ASSERT_EQ(ask(Method::put, "/v1/region/homes/counters", R"({"region":"south"})").status, 200);
  const auto answer = ask(Method::put, "/v1/collections/counters/records/k", "1");
  EXPECT_EQ(problem_of(answer), "wrong_region");
  EXPECT_EQ(text_of(answer, "holder"), "south");
  EXPECT_EQ(boost::json::serialize(items_of(ask(Method::get, "/v1/region"), "homes")),
            R"([{"collection":null,"home":"north","holder":"north"},)"
            R"({"collection":"counters","home":"south","holder":"south"}])");
}

TEST_F(RegionsTest, AnOperationThatWasSentToTheWrongRegionSaysSo) {
  ASSERT_EQ(ask(Method::put, "/v1/region/homes/counters", R"({"region":"south"})").status, 200);
  ask(Method::put, "/v1/collections/counters/records/k", "1", {{"Idempotency-Key", "op-1"}});
  EXPECT_EQ(text_of(ask(Method::get, "/v1/operations/op-1"), "error"), "wrong_region");
}

// The API's clock already shows the cluster time, so the error of the system clock must not count.
TEST_F(RegionsTest, AWrongSystemClockChangesNeitherTheLeaseNorTheSilence) {
  backend.cluster_view.clock.difference_ms = -60'000;
  EXPECT_EQ(ask(Method::get, "/primaryz").status, 200);
  const auto plan = body_of(ask(Method::post, "/v1/region/take-over?dry_run=true"));
  EXPECT_EQ(plan.at("refusal").at("reason"), "peer_not_silent");
  backend.cluster_view.clock.difference_ms = 60'000;
  pair.pass(Millis{16'000});
  EXPECT_EQ(ask(Method::get, "/primaryz").status, 503);
}

TEST_F(RegionsTest, OnlyAPrimaryWithALeasePassesThePrimaryCheck) {
  EXPECT_EQ(ApiFixture{}.ask(Method::get, "/primaryz").status, 200);
  EXPECT_EQ(ask(Method::get, "/primaryz").status, 200);
  pair.pass(Millis{16'000});
  EXPECT_EQ(ask(Method::get, "/primaryz").status, 503);
  pair.exchange();
  ASSERT_EQ(ask(Method::post, "/v1/region/hand-over").status, 200);
  EXPECT_EQ(ask(Method::get, "/primaryz").status, 503);
  EXPECT_EQ(ask(Method::get, "/readyz").status, 200);
}

TEST_F(RegionsTest, ARegionThatMayHaveBeenTakenOverNamesNoHolder) {
  pair.pass(Millis{16'000});
  EXPECT_EQ(text_of(ask(Method::put, "/v1/collections/counters/records/k", "1"), "holder"),
            "north");
  pair.pass(Millis{16'000});
  const auto answer = ask(Method::put, "/v1/collections/counters/records/k", "1");
  EXPECT_EQ(problem_of(answer), "wrong_region");
  EXPECT_THAT(std::string{answer.body.view()}, testing::Not(testing::HasSubstr("holder")));
}

TEST_F(RegionsTest, AFenceSaysThatItHoldsOnlyInThisRegion) {
  const auto fenced = ask(Method::post, "/v1/operations/op-1/fence");
  EXPECT_EQ(text_of(fenced, "state"), "fenced");
  EXPECT_EQ(text_of(fenced, "only_in_region"), "north");
  EXPECT_EQ(text_of(ask(Method::get, "/v1/operations/op-1"), "only_in_region"), "north");
}

TEST_F(RegionsTest, AFeedPositionOfThePeerAsksForAReload) {
  const std::string feed =
      "/v1/changes?after=" + std::to_string(pair.south.state.counters().revision);
  EXPECT_EQ(ask(Method::get, feed).status, 410);
  EXPECT_EQ(ask(Method::get, feed + "&level=local").status, 410);
  EXPECT_EQ(ask(Method::get, "/v1/changes?after=99999").status, 400);
}

TEST_F(RegionsTest, AFenceAfterATakeOverSucceeds) {
  pair.pass(Millis{30'000});
  pair.in_north(record::take_over());
  EXPECT_EQ(text_of(ask(Method::post, "/v1/operations/op-1/fence"), "state"), "fenced");
}

}  // namespace
}  // namespace mainstay::api
