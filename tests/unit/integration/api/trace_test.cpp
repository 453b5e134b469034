#include <gmock/gmock.h>

#include "runtime/net/http/target.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

using http::Method;
using testing::ElementsAre;

class TraceTest : public testing::Test, protected ApiFixture {
 protected:
  void SetUp() override {
    backend.declare("orders");
    ask(Method::put, "/v1/collections/orders/records/A-1", R"({"n":1})");
    ask(Method::put, "/v1/collections/orders/records/A-1", R"({"n":2})");
    fill_hub(backend);
  }
  std::vector<std::string> whats(const std::string& key) {
    std::vector<std::string> all;
    std::string before;
    for (const auto& event : items_of(ask(Method::get, "/v1/trace/" + key), "events")) {
      all.emplace_back(event.at("what").as_string());
      const std::string time{event.at("time").as_string()};
      EXPECT_LE(before, time);
      before = time;
    }
    return all;
  }
};

TEST_F(TraceTest, TellsTheWholeStoryInTheOrderOfTime) {
  EXPECT_THAT(whats("A-1"), ElementsAre("written", "written", "received", "intended", "sent",
                                        "acknowledged", "parked", "parked"));
  const auto body = body_of(ask(Method::get, "/v1/trace/A-1"));
  EXPECT_EQ(body.at("key"), "A-1");
  EXPECT_EQ(body.at("complete"), true);
  const auto& events = body.at("events").as_array();
  EXPECT_EQ(events[0].at("collection"), "orders");
  EXPECT_EQ(events[2].at("id"), "o-1");
  EXPECT_EQ(events[2].at("adapter"), "wms");
  EXPECT_EQ(events[5].at("effect"), "order/A-1");
  EXPECT_EQ(events[6].at("letter"), "in/order-17");
}

TEST_F(TraceTest, TellsOfEffectsUnderWayAndOfRecordsAlone) {
  EXPECT_THAT(whats("A-2"), ElementsAre("intended", "sent"));
  ask(Method::put, "/v1/collections/orders/records/lonely", "1");
  ask(Method::remove, "/v1/collections/orders/records/lonely");
  const auto steps = whats("lonely");
  EXPECT_EQ(steps.size(), 2U);
  EXPECT_EQ(problem_of(ask(Method::get, "/v1/trace/nothing")), "not_found");
}

// Job 3 produced lot L3 for order 7, and shipment 5 delivered it. Shipment 7 belongs to another
// order.
class WholeTraceTest : public TraceTest {
 protected:
  void SetUp() override {
    TraceTest::SetUp();
    for (const auto& each : integration::canonical_collections())
      backend.declare(each.name, each.declaration);
    put("orders", "erp/7", R"({"order":"7","status":"confirmed"})");
    put("orders", "erp/9", R"({"order":"9","status":"confirmed"})");
    put("production_orders", "erp/3",
        R"({"order":"3","status":"firm","item":"A","quantity":"1","unit":"EA","lot":"L3",)"
        R"("sales_order":"7"})");
    put("shipments", "wms/5", shipment("5", "7"));
    put("shipments", "wms/7", shipment("7", "9"));
    received("job-3", "3", {"production_orders", "erp/3"});
    received("shipped-5", "5", {"shipments", "wms/5"});
    received("shipped-7", "7", {"shipments", "wms/7"});
    put_letter(backend, "out", "late");  // This dead letter belongs to order A-1.
  }

  static std::string shipment(const std::string& number, const std::string& order) {
    return R"({"status":"shipped","lines":[{"line":"1","item":"A","unit":"EA","lot":"L3"}],)"
           R"("shipment":")" +
           number + R"(","order":")" + order + "\"}";
  }
  void put(const std::string& collection, const std::string& key, const std::string& value) {
    const auto made =
        ask(Method::put, "/v1/collections/" + collection + "/records/" + http::percent_encode(key),
            value);
    ASSERT_EQ(made.status, 201) << made.body.view();
  }
  void received(const std::string& id, const std::string& number,
                std::pair<std::string, std::string> record) {
    integration::InboxRow row;
    row.adapter = "wms", row.id = id, row.version = "1", row.type = "t", row.trace = number;
    row.at = "2026-01-01T00:00:01.000Z", row.records = {std::move(record)};
    put_row(backend, integration::hub::inbox, integration::inbox_key("wms", id, "1"),
            to_value(row));
  }
  std::set<std::string> traced_keys(const std::string& number) {
    std::set<std::string> all;
    for (const auto& event : items_of(ask(Method::get, "/v1/trace/" + number), "events"))
      all.emplace(event.at(event.as_object().contains("id") ? "id" : "key").as_string());
    return all;
  }
};

TEST_F(WholeTraceTest, IsTheSameByEveryNumberOfIt) {
  const std::set<std::string> trace = {"erp/7", "erp/3", "wms/5", "job-3", "shipped-5"};
  EXPECT_EQ(traced_keys("3"), trace);
  EXPECT_EQ(traced_keys("5"), trace);
}

TEST_F(WholeTraceTest, ALotAlsoLeadsToTheShipmentsOfOtherOrders) {
  EXPECT_EQ(traced_keys("L3"), (std::set<std::string>{"erp/7", "erp/3", "wms/5", "job-3",
                                                      "shipped-5", "wms/7", "shipped-7"}));
}

TEST_F(WholeTraceTest, AnAnswerIsAPartOfItsOrder) {
  put("order_responses", "wms/7/1", R"({"order":"7","revision":1,"answer":"accepted"})");
  EXPECT_TRUE(traced_keys("3").contains("wms/7/1"));
}

TEST_F(WholeTraceTest, TellsWhereGoodsCameFromAndNotWhereElseTheyWent) {
  EXPECT_EQ(traced_keys("9"),
            (std::set<std::string>{"erp/9", "wms/7", "shipped-7", "erp/3", "job-3"}));
}

TEST_F(WholeTraceTest, ANumberThatTwoThingsHaveTellsOfBoth) {
  EXPECT_EQ(traced_keys("7"), (std::set<std::string>{"erp/7", "erp/3", "wms/5", "job-3",
                                                     "shipped-5", "erp/9", "wms/7", "shipped-7"}));
}

TEST_F(WholeTraceTest, SaysThatItIsTooLongToBeToldWhole) {
  for (int i = 0; i < 60; ++i) {
    record::Action action;
    action.collection = "shipments", action.key = "wms/many-" + std::to_string(i);
    action.value = Bytes{shipment("many-" + std::to_string(i), "7")};
    for (int version = 0; version < 100; ++version) {
      record::Command command = record::single(action);
      command.operation = action.key + "@" + std::to_string(version);
      ASSERT_FALSE(backend.apply(std::move(command)).refused);
    }
  }
  const auto trace = body_of(ask(Method::get, "/v1/trace/3"));
  EXPECT_EQ(trace.at("complete"), false);
  EXPECT_LE(trace.at("events").as_array().size(), 5000U);
  EXPECT_EQ(traced_keys("3").size(), 5U + 60U) << "of each record something is told";
}

TEST_F(WholeTraceTest, GivesUpWhenTooMuchHasToBeReadForIt) {
  EXPECT_EQ(body_of(ask(Method::get, "/v1/trace/3")).at("complete"), true);
  for (int i = 0; i < 200; ++i) {
    integration::InboxRow row;
    row.adapter = "wms", row.id = "of-another-" + std::to_string(i), row.version = "1";
    row.type = "t", row.trace = "7", row.at = "2026-01-01T00:00:01.000Z";
    row.records.assign(200, {"shipments", "wms/7"});
    put_row(backend, integration::hub::inbox, integration::inbox_key("wms", row.id, "1"),
            to_value(row));
  }
  EXPECT_EQ(body_of(ask(Method::get, "/v1/trace/3")).at("complete"), false);
}

TEST_F(TraceTest, WorksBeforeTheIndexesAreBuilt) {
  // Declaring the collection again changes its indexes. They stay unfinished until more log entries
  // are applied.
  backend.declare("hub-effects");
  EXPECT_THAT(whats("A-2"), ElementsAre("intended", "sent"));
}

}  // namespace
}  // namespace mainstay::api
