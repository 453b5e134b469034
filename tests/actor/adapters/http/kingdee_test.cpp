// Tests the example definition for Kingdee Cloud (金蝶云星空) against a fake server. The fake
// follows public descriptions of the WebAPI, and has not been compared with a real installation.
#include <filesystem>
#include <fstream>
#include <iterator>

#include "runtime/integration/mapping/mapping.hpp"
#include "tests/actor/adapters/example_export.hpp"
#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using integration::Verdict;
using json::Value;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

// The UTF-8 bytes spell 违反字段唯一性, which means "violates field uniqueness".
const std::string number_in_use =
    "\xe8\xbf\x9d\xe5\x8f\x8d\xe5\xad\x97\xe6\xae\xb5\xe5\x94\xaf\xe4\xb8\x80\xe6\x80\xa7";

class K3Cloud {
 public:
  http::Response answer(const http::Request& request) {
    const std::lock_guard lock{mutex_};
    const std::string service = request.target.substr(request.target.rfind("Stub.") + 5);
    const Value body = json_of(request.body.view());
    if (service == "AuthService.ValidateUser.common.kdsvc") return log_in(body);
    const bool query = service == "DynamicFormService.ExecuteBillQuery.common.kdsvc";
    if (header(request, "kdservice-sessionid") != session_ ||
        header(request, "Cookie") != "kdservice-sessionid=" + session_) {
      const std::string lost = status(false, "", "session lost", 1);
      return http::json_response(200, query ? "[[" + lost + "]]" : lost);
    }
    if (query) return http::json_response(200, rows_of(*json::find(body, "/data")));
    if (service == "DynamicFormService.Save.common.kdsvc") return save(body);
    const bool submit = service == "DynamicFormService.Submit.common.kdsvc";
    EXPECT_TRUE(submit || service == "DynamicFormService.Audit.common.kdsvc") << service;
    return move_on(text_at(body, "/data/Numbers/0"), submit ? "A" : "B", submit ? "B" : "C");
  }
  void forget_sessions() {
    const std::lock_guard lock{mutex_};
    session_ = "none";
  }
  void add(Value row) {
    const std::lock_guard lock{mutex_};
    rows_.push_back(std::move(row));
  }

  // The most rows in one response, regardless of the request's Limit.
  std::size_t rows_at_once = 5;
  std::map<std::string, std::string> deliveries;  // Maps each delivery number to its state.
  int logins = 0;

 private:
  static std::string status(bool good, const std::string& field, const std::string& message,
                            int code) {
    const std::string errors =
        good ? "" : R"({"FieldName":")" + field + R"(","Message":")" + message + R"(","DIndex":0})";
    return R"({"Result":{"ResponseStatus":{"IsSuccess":)" + std::string{good ? "true" : "false"} +
           R"(,"Errors":[)" + errors + R"(],"SuccessEntitys":[],"SuccessMessages":[],"MsgCode":)" +
           std::to_string(code) + "}}}";
  }
  http::Response log_in(const Value& body) {
    if (text_at(body, "/password") != "hush")
      return http::json_response(200, R"({"Message":"wrong password","LoginResultType":0})");
    session_ = "s" + std::to_string(++logins);
    http::Response response =
        http::json_response(200, R"({"LoginResultType":1,"KDSVCSessionId":")" + session_ + "\"}");
    response.headers = {{"Set-Cookie", "kdservice-sessionid=" + session_ + "; path=/"}};
    return response;
  }
  std::string rows_of(const Value& query) {
    if (text_at(query, "/FormId") == "SAL_OUTSTOCK") return deliveries_of(query);
    if (text_at(query, "/FieldKeys").find("FNoSuchField") != std::string::npos)
      return "[[" + status(false, "", "no such field", 9) + "]]";
    const std::size_t from = std::stoul(query.find("StartRow")->text());
    Value answer = Value::array();
    for (std::size_t i = from; i < std::min(from + rows_at_once, rows_.size()); ++i) {
      Value row = Value::array();
      std::istringstream keys{text_at(query, "/FieldKeys")};
      for (std::string key; std::getline(keys, key, ',');)
        row.items().push_back(rows_[i].find(key) == nullptr ? Value{} : *rows_[i].find(key));
      answer.items().push_back(std::move(row));
    }
    return json::to_text(answer);
  }
  std::string deliveries_of(const Value& query) const {
    const std::string filter = text_at(query, "/FilterString");
    for (const auto& [number, state] : deliveries) {
      const bool in_state = filter.find("FDocumentStatus") == std::string::npos ||
                            filter.find("'" + state + "'") != std::string::npos;
      if (filter.find("'" + number + "'") != std::string::npos && in_state)
        return R"([[")" + number + R"("]])";
    }
    return "[]";
  }
  http::Response save(const Value& body) {
    const std::string number = text_at(body, "/data/Model/FBillNo");
    if (text_at(body, "/data/Model/FCustomerID/FNumber") != "K-17")
      return http::json_response(200, status(false, "FCustomerID", "no such customer", 11));
    if (!deliveries.emplace(number, "A").second)
      return http::json_response(200, status(false, "FBillNo", number_in_use, 11));
    return http::json_response(200, status(true, "", "", 0));
  }
  http::Response move_on(const std::string& number, const std::string& from,
                         const std::string& to) {
    const auto at = deliveries.find(number);
    if (at == deliveries.end() || at->second != from)
      return http::json_response(200, status(false, "", "not in this state", 11));
    at->second = to;
    return http::json_response(200, status(true, "", "", 0));
  }

  std::mutex mutex_;
  std::string session_ = "none";
  std::vector<Value> rows_;
};

class KingdeeTest : public HttpAdapterTest {
 protected:
  KingdeeTest() { write("erp.password", "hush\n"); }
  std::unique_ptr<integration::Adapter> adapter() const {
    Value settings = example_settings("kingdee/kingdee.toml");
    settings.set("url", Value::string(server_.url()));
    return make(json::to_text(settings));
  }
  static integration::Mapped mapped(const std::string& name, std::string_view document) {
    std::ifstream file{"config/examples/adapters/kingdee/" + name};
    const std::string text{std::istreambuf_iterator<char>{file}, {}};
    const auto mapping = integration::Mapping::parse(json_of(text));
    EXPECT_TRUE(mapping) << mapping.error().message;
    auto result =
        (*mapping)->apply(json_of(document), {"kingdee", "M", "1", "2026-11-28T09:00:00Z"});
    EXPECT_TRUE(result) << result.error().message;
    return result ? *result : integration::Mapped{};
  }
  static std::string sample(const std::string& name) {
    std::ifstream file{"tests/system/examples/samples/kingdee/" + name};
    return {std::istreambuf_iterator<char>{file}, {}};
  }
  // Adds `count` orders with three lines each.
  void add_orders(int count) {
    const Value row = *json::find(json_of(sample("kingdee_order.json")), "/rows/0");
    for (int order = 1; order <= count; ++order)
      for (int line = 1; line <= 3; ++line) {
        Value next = row;
        next.set("FBillNo", Value::string("SO" + std::to_string(order)));
        next.set("FSaleOrderEntry_FSeq", Value::number(line));
        k3_.add(std::move(next));
      }
  }

  K3Cloud k3_;
  Counterpart server_{[this](const http::Request& request) { return k3_.answer(request); }};
};

TEST_F(KingdeeTest, OrdersComeWholeThoughTheirRowsLieOnTwoPages) {
  add_orders(5);
  const auto erp = adapter();
  integration::Page page;
  for (int i = 0; i < 20 && inbox_.order.size() < 5; ++i) {
    if (i == 2) k3_.forget_sessions();
    auto fetched = erp->fetch(inbox_.position, 100);
    ASSERT_TRUE(fetched) << fetched.error().message;
    page = *std::move(fetched);
    for (const auto& message : page.messages) {
      EXPECT_EQ(message.type, "order");
      const auto result = mapped("kingdee_order.json", message.body);
      ASSERT_THAT(result.records, SizeIs(1));
      EXPECT_THAT(result.records[0].value.find("lines")->items(), SizeIs(3)) << message.id;
    }
    inbox_.commit(page);
  }
  EXPECT_THAT(inbox_.order, ElementsAre("SO1", "SO2", "SO3", "SO4", "SO5"));
  EXPECT_EQ(k3_.logins, 2);
}

TEST_F(KingdeeTest, StockIsTheSumOfItsLots) {
  for (const char* quantity : {"2.0", "3.5", "4", "5", "6"}) {
    Value row = *json::find(json_of(sample("kingdee_level.json")), "/rows/0");
    row.set("FBaseQty", Value::number(std::string{quantity}));
    row.set("FStockId.FNumber", Value::string(quantity[0] < '5' ? "CK001" : "CK002"));
    k3_.add(std::move(row));
  }
  const auto erp = adapter();
  std::vector<std::string> quantities;
  std::string after;
  do {
    auto page = erp->observe("stock", after);
    ASSERT_TRUE(page) << page.error().message;
    for (const auto& item : page->items)
      quantities.push_back(
          text_at(mapped("kingdee_level.json", json::to_text(item.document)).records.at(0).value,
                  "/quantity"));
    after = page->next;
  } while (!after.empty());
  EXPECT_THAT(quantities, ElementsAre("9.500000", "11.000000"));
}

TEST_F(KingdeeTest, ADeliveryIsSavedSubmittedAndApprovedOnce) {
  const auto erp = adapter();
  const auto shipped = example_export("kingdee/kingdee.toml", "kingdee_delivery.json", "shipments",
                                      sample("kingdee_delivery.json"))
                           .value();
  ASSERT_THAT(shipped.effects, SizeIs(3));
  const char* const states[] = {"A", "B", "C"};
  for (std::size_t i = 0; i < 3; ++i) {
    const auto& made = shipped.effects[i];
    const integration::Effect effect{made.key, made.type, made.subject, made.document};
    EXPECT_EQ(erp->lookup(effect).value(), std::nullopt) << made.type;
    k3_.forget_sessions();
    EXPECT_EQ(erp->apply(effect).verdict, Verdict::done) << made.type;
    EXPECT_EQ(k3_.deliveries["S-17"], states[i]);
    EXPECT_TRUE(erp->lookup(effect).value()) << made.type;
    // A retry, as after a lost response, reports a conflict. The hub then looks the delivery up
    // instead of saving it again.
    if (i == 0) {
      EXPECT_EQ(erp->apply(effect).verdict, Verdict::conflict);
    }
  }
}

TEST_F(KingdeeTest, WhatItRefusesSaysWhy) {
  const auto erp = adapter();
  const integration::Effect effect{
      "k", "delivery", "s",
      json_of(R"({"data":{"Model":{"FBillNo":"O'1","FCustomerID":{"FNumber":"X"}}}})")};
  const auto refused = erp->apply(effect);
  EXPECT_EQ(refused.verdict, Verdict::refused);
  EXPECT_EQ(refused.detail, "status 200: no such customer");
  EXPECT_EQ(erp->lookup(effect).value(), std::nullopt);
  EXPECT_THAT(std::string{server_.last().body.view()}, HasSubstr("FBillNo = 'O''1'"));
  write("erp.password", "wrong");
  k3_.forget_sessions();
  EXPECT_THAT(erp->fetch("", 10).error().message, HasSubstr("wrong password"));
}

TEST_F(KingdeeTest, AFailedQueryIsNoRow) {
  Value settings = example_settings("kingdee/kingdee.toml");
  settings.set("url", Value::string(server_.url()));
  settings.find("poll")->items()[0].find("columns")->items()[0] = Value::string("FNoSuchField");
  EXPECT_THAT(make(json::to_text(settings))->fetch("", 10).error().message,
              HasSubstr("no such field"));
}

}  // namespace
}  // namespace mainstay::adapters
