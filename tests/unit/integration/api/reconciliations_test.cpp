#include <gmock/gmock.h>

#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

using http::Method;
namespace hub = integration::hub;

class ReconciliationsTest : public testing::Test, protected ApiFixture {
 protected:
  void SetUp() override { fill_hub(backend); }
};

TEST_F(ReconciliationsTest, TotalsAreShown) {
  const auto rows =
      items_of(ask(Method::get, "/v1/adapters/wms/reconciliations"), "reconciliations");
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_EQ(rows[0].at("name"), "orders");
  EXPECT_EQ(rows[0].at("accuracy"), "0.9");
  EXPECT_EQ(rows[0].at("open"), 1);
  EXPECT_EQ(
      items_of(ask(Method::get, "/v1/adapters/erp/reconciliations"), "reconciliations").size(), 0U);
}

TEST_F(ReconciliationsTest, OnlyARecentRunThatDecidedEverythingHasPassed) {
  integration::ReconciliationRow run;
  run.adapter = "wms", run.name = "orders", run.every_ms = 60'000, run.equal = 1, run.passed = true;
  run.last_run = integration::time_text(clock.wall());
  const auto result = [this](const integration::ReconciliationRow& stored) {
    put_row(backend, hub::reconciliations, "wms/orders", to_value(stored));
    const auto row =
        items_of(ask(Method::get, "/v1/adapters/wms/reconciliations"), "reconciliations").at(0);
    EXPECT_EQ(row.at("passed"), row.at("result") == "passed");
    return std::string{row.at("result").as_string()};
  };
  EXPECT_EQ(result(run), "passed");
  auto undecided = run, waiting = run, failed = run;
  undecided.undecided = {"A-1"};
  waiting.equal = 0, waiting.pending = 1;
  failed.detail = "the system is down";
  EXPECT_EQ(result(undecided), "undecided");
  EXPECT_EQ(result(waiting), "undecided");
  EXPECT_EQ(result(failed), "failed");
  clock.passed += Millis{241'000};
  EXPECT_EQ(result(run), "overdue");
  ask(Method::post, "/v1/adapters/wms/pause");
  EXPECT_EQ(result(run), "paused");
}

TEST_F(ReconciliationsTest, OnlyTheValuesThatWereShownAreAccepted) {
  const std::string target = "/v1/adapters/wms/discrepancies";
  const std::string shown{
      items_of(ask(Method::get, target), "discrepancies").at(0).at("etag").as_string()};
  const auto accept = [&](const std::string& id, const std::string& there) {
    auto row =
        integration::discrepancy_row(row_of(backend, hub::discrepancies, "wms/orders/A-1")).value();
    row.difference.id = id;
    row.difference.fields.front().there = json::parse(there).value();
    put_row(backend, hub::discrepancies, "wms/orders/A-1", to_value(row));
    return ask(Method::post, target + "/explain", R"({"name":"orders","key":"A-1","reason":"x"})",
               {{"If-Match", shown}})
        .status;
  };
  EXPECT_EQ(accept("o-1", "7"), 412);
  EXPECT_EQ(accept("next-file#1", "null"), 200);
}

TEST_F(ReconciliationsTest, DifferencesAreSelected) {
  const std::string target = "/v1/adapters/wms/discrepancies";
  const auto open = items_of(ask(Method::get, target), "discrepancies");
  ASSERT_EQ(open.size(), 1U);
  EXPECT_EQ(open[0].at("key"), "A-1");
  EXPECT_EQ(open[0].at("fields").at(0).at("pointer"), "/n");
  EXPECT_TRUE(open[0].at("fields").at(0).at("there").is_null());
  EXPECT_FALSE(open[0].as_object().contains("open"));
  const auto count = [&](const std::string& query) {
    return items_of(ask(Method::get, target + query), "discrepancies").size();
  };
  EXPECT_EQ(count("?state=all"), 3U);
  EXPECT_EQ(count("?state=resolved"), 1U);
  EXPECT_EQ(count("?state=all&name=orders"), 3U);
  EXPECT_EQ(count("?state=all&name=order"), 0U);
  EXPECT_EQ(problem_of(ask(Method::get, target + "?state=odd")), "invalid_argument");
  const auto page = body_of(ask(Method::get, target + "?state=all&name=orders&limit=1"));
  EXPECT_EQ(page.at("next"), "A-1");
  EXPECT_EQ(count("?state=all&name=orders&limit=1&after=A-1"), 1U);
}

TEST_F(ReconciliationsTest, AnOpenDifferenceIsExplainedByName) {
  const std::string target = "/v1/adapters/wms/discrepancies/explain";
  const std::string body = R"({"name":"orders","key":"A-1","reason":"written off"})";
  EXPECT_EQ(ask(Method::post, target, body).status, 200);
  const auto explained =
      items_of(ask(Method::get, "/v1/adapters/wms/discrepancies?state=explained"), "discrepancies");
  ASSERT_EQ(explained.size(), 2U);
  EXPECT_EQ(explained[0].at("explanation"), "written off");
  EXPECT_EQ(explained[0].at("explained_by"), "anybody");
  EXPECT_TRUE(explained[0].as_object().contains("explained_at"));
  EXPECT_EQ(row_of(backend, hub::discrepancies, "wms/orders/A-1").find("open"), nullptr);
  std::string trail;
  backend.state->scan_records(record::system_collection::audit, "", "",
                              [&](std::string_view, const record::Record& record) {
                                trail += record.value.view();
                                return true;
                              });
  EXPECT_THAT(trail, testing::HasSubstr("explain discrepancy"));
  EXPECT_THAT(trail, testing::HasSubstr("written off"));
  EXPECT_EQ(problem_of(ask(Method::post, target, body)), "precondition_failed")
      << "it is open no more";
  EXPECT_EQ(problem_of(ask(Method::post, target, R"({"name":"orders","key":"B","reason":"x"})")),
            "not_found");
  for (const char* wrong :
       {"{}", R"({"name":"orders","key":"A-1","reason":""})", R"({"name":"orders","key":"A-1"})"})
    EXPECT_EQ(problem_of(ask(Method::post, target, wrong)), "invalid_argument") << wrong;
}

TEST_F(ReconciliationsTest, AnExplanationIsTakenBack) {
  const std::string target = "/v1/adapters/wms/discrepancies/";
  const std::string body = R"({"name":"orders","key":"A-1"})";
  const json::Value before = row_of(backend, hub::discrepancies, "wms/orders/A-1");
  EXPECT_EQ(problem_of(ask(Method::post, target + "reopen", body)), "precondition_failed")
      << "nobody explained it";
  const auto explained = ask(Method::post, target + "explain",
                             R"({"name":"orders","key":"A-1","reason":"written off"})");
  ASSERT_EQ(explained.status, 200);
  EXPECT_EQ(ask(Method::post, target + "reopen", body).status, 200);
  const json::Value after = row_of(backend, hub::discrepancies, "wms/orders/A-1");
  EXPECT_EQ(json::canonical_text(after), json::canonical_text(before));
  EXPECT_EQ(problem_of(ask(Method::post, target + "reopen", R"({"name":"orders","key":"B"})")),
            "not_found");
  for (const char* wrong : {"{}", R"({"name":"orders","key":"A-1","reason":"x"})"})
    EXPECT_EQ(problem_of(ask(Method::post, target + "reopen", wrong)), "invalid_argument") << wrong;
}

}  // namespace
}  // namespace mainstay::api
