// Tests the results of POST /v1/adapters/NAME/test without running a node.
#include <fstream>
#include <future>
#include <memory>

#include <gmock/gmock.h>

#include "runtime/daemon/adapters.hpp"
#include "runtime/daemon/sample_tester.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::daemon {
namespace {

using ::testing::HasSubstr;

class SampleFiles : public ::testing::Test {
 protected:
  void SetUp() override {
    std::ofstream{directory_.path() / "in.json"} << R"({"mapping":"in","version":1,
      "tables":{"units":{"piece":"EA"}},"records":[{"collection":"parts","key":"/no",
      "value":{"unit":{"$lookup":"/unit","table":"units"}}}]})";
    std::ofstream{directory_.path() / "out.json"} << R"({"mapping":"out","version":1,
      "effects":[{"type":"part","key":{"$format":"{/_record/key}"},
      "document":{"at":"/_record/time","password":{"$const":"SESAME"}}}]})";
    define(R"(kind = "file"
      [settings]
      directory = "exchange"
      arrival = "settled"
      in = [{type = "part", pattern = "*.csv", format = "csv", split = "row"},
            {type = "other", pattern = "*.json", format = "json"}]
      out = [{type = "part", name = "{key}.json", format = "json"}]
      observe = [{kind = "stock", directory = "reports", pattern = "*.csv", format = "csv"}])");
  }

  void define(const std::string& settings) {
    const auto file = directory_.path() / "shop.toml";
    std::ofstream{file} << R"(source = {types = {part = {mapping = "in.json", messages = "events"}}}
      export = [{collection = "parts", mapping = "out.json"}]
      reconcile = [{name = "stock", collection = "parts", mapping = "in.json"}]
      )" << settings;
    const auto adapter = read_adapter(file);
    ASSERT_TRUE(adapter) << adapter.error().message;
    auto definitions = std::make_shared<integration::Definitions>();
    definitions->usable = {std::make_shared<integration::AdapterDefinition>(adapter->definition)};
    definitions->kinds = adapter->kinds;
    sample_.definitions = definitions;
    sample_.adapter = "shop";
  }
  // Tests a sample file. Returns the error, or the counts in the form "failed/tested".
  std::string test(const std::string& name, const std::string& content) {
    sample_.name = name;
    sample_.content = content;
    const auto promise = std::make_shared<std::promise<Result<json::Value>>>();
    auto future = promise->get_future();
    tester_.start(sample_,
                  [promise](Result<json::Value> got) { promise->set_value(std::move(got)); });
    const auto result = future.get();
    if (!result) return result.error().message;
    result_ = *result;
    return at("/failed") + "/" + at("/tested");
  }
  std::string at(const std::string& pointer) const {
    const json::Value* found = json::find(result_, pointer);
    if (found == nullptr) return {};
    return found->is(json::Type::string) ? found->text() : json::to_text(*found);
  }
  std::string outcome(const std::string& pointer) const {
    return at("/messages/0/documents/0/outcome" + pointer);
  }

  fixtures::TemporaryDirectory directory_;
  api::SampleFile sample_;
  json::Value result_;
  SampleTester tester_;
};

TEST_F(SampleFiles, AFailureInTheLastRowIsShownBeforeTwentyGoodRows) {
  std::string rows = "no,unit\n";
  for (int row = 1; row <= 25; ++row) rows += std::to_string(row) + ",piece\n";
  EXPECT_EQ(test("a.csv", rows + "26,barrel\n"), "1/26");
  EXPECT_EQ(at("/complete"), "true");
  EXPECT_THAT(outcome("/refused"), HasSubstr("barrel"));
  EXPECT_EQ(at("/messages/20/documents/0/document/no"), "20");
  EXPECT_EQ(at("/messages/21"), "");
}

TEST_F(SampleFiles, TheFileNameSelectsTheMessageType) {
  EXPECT_EQ(test("a.txt", "no,unit\n1,piece\n"), "0/0");
  EXPECT_EQ(at("/ignored"), "true");
  EXPECT_EQ(test("a.json", "{}"), "1/1");
  EXPECT_THAT(at("/messages/0/unreadable"), HasSubstr("no mapping for message type 'other'"));
  sample_.type = "part";
  EXPECT_THAT(test("a.json", "{}"), HasSubstr(R"(Remove "type")"));
}

TEST_F(SampleFiles, AnExportedRecordIsNamedAfterItsFileUnlessItHasMetadata) {
  sample_.exported = "parts";
  sample_.now = WallTime{} + Millis{86'400'001};
  EXPECT_EQ(test("M8.1.json", "{}"), "0/1");
  EXPECT_EQ(outcome("/effects/0/key"), "M8.1");
  EXPECT_EQ(outcome("/effects/0/document"),
            R"({"at":"1970-01-02T00:00:00.001Z","password":"***"})");
  EXPECT_EQ(test("a.json", R"({"_record":{"key":"own"}})"), "0/1");
  EXPECT_EQ(outcome("/effects/0/key"), "own");
  EXPECT_EQ(test("a.json", "{"), "1/1");
  sample_.exported = "orders";
  EXPECT_EQ(test("a.json", "{}"), "adapter 'shop' has no export of 'orders'");
}

TEST_F(SampleFiles, AReportThatAReconciliationWouldNotFindFails) {
  sample_.reconcile = "stock";
  EXPECT_EQ(test("a.csv", "no,unit\n1,piece\n2,piece\n"), "0/2");
  EXPECT_EQ(test("a.txt", "no,unit\n1,piece\n2,piece\n"), "1/1");
  sample_.reconcile = "other";
  EXPECT_EQ(test("a.csv", ""), "adapter 'shop' has no reconciliation 'other'");
}

TEST_F(SampleFiles, OtherKindsTakeTheFileAsOneMessageWithoutConnecting) {
  define(R"(kind = "tryton"
    settings = {url = "http://erp.invalid:8000/erp/", user = "hub", password = "x"})");
  const std::string saved = "\xEF\xBB\xBF{\"no\":\"1\",\"unit\":\"piece\"}";
  for (const char* reconcile : {"stock", ""}) {
    sample_.reconcile = reconcile;
    EXPECT_EQ(test("a.json", saved), "0/1");
    EXPECT_EQ(outcome("/records/0/value/unit"), "EA");
  }
  sample_.type = "other";
  EXPECT_THAT(test("a.json", saved), HasSubstr("no message type 'other'"));
  tester_.stop();
  EXPECT_THAT(test("a.json", saved), HasSubstr("stopping"));
}

}  // namespace
}  // namespace mainstay::daemon
