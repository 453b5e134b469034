#include "runtime/api/index_query.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <rapidcheck.h>

#include "runtime/net/http/target.hpp"
#include "runtime/record/index_key.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

using http::Method;
using testing::ElementsAre;

constexpr const char* declaration =
    R"({"indexes":[{"name":"by-item","pointer":"/item"},{"name":"by-n","pointer":"/n"}]})";

class IndexQueryTest : public testing::Test, protected ApiFixture {
 protected:
  IndexQueryTest() { declare_ready(); }

  void declare_ready() {
    backend.declare("orders", declaration);
    for (int i = 0; i < 3; ++i) backend.tick();
  }
  void put(const std::string& key, const std::string& value) {
    ASSERT_LT(ask(Method::put, "/v1/collections/orders/records/" + key, value).status, 300);
  }
  http::Response query(const std::string& parameters) {
    return ask(Method::get, "/v1/collections/orders/records?" + parameters);
  }
  std::vector<std::string> keys(const std::string& parameters) {
    std::vector<std::string> found;
    std::string after;
    for (int pages = 0; pages < 100; ++pages) {
      const auto page = query(parameters + after);
      if (page.status != 200) return {std::string{page.body.view()}};
      for (const auto& record : items_of(page, "records"))
        found.emplace_back(record.at("key").as_string());
      const std::string next = text_of(page, "next");
      if (next.empty()) return found;
      after = "&after=" + next;
    }
    return {"endless"};
  }
};

TEST_F(IndexQueryTest, FindsByValueAndByRange) {
  put("a", R"({"item":"ACME","n":10})");
  put("b", R"({"item":"ACME","n":9})");
  put("c", R"({"item":"BOLT","n":-1})");
  put("d", R"({"item":10,"n":"n/a"})");
  put("e", R"({"item":{"x":1}})");
  EXPECT_THAT(keys("index=by-item&value=ACME"), ElementsAre("a", "b"));
  EXPECT_THAT(keys("index=by-item&value=%22ACME%22"), ElementsAre("a", "b"));
  EXPECT_THAT(keys("index=by-item&value=10"), ElementsAre("d"));
  EXPECT_THAT(keys("index=by-item"), ElementsAre("d", "a", "b", "c"));
  EXPECT_THAT(keys("index=by-n"), ElementsAre("c", "b", "a", "d"));
  EXPECT_THAT(keys("index=by-n&from=9&to=10.0"), ElementsAre("b", "a"));
  EXPECT_THAT(keys("index=by-n&from=9.5"), ElementsAre("a"));
  EXPECT_THAT(keys("index=by-n&to=9"), ElementsAre("c", "b"));
  EXPECT_THAT(keys("index=by-n&from=11&to=9"), ElementsAre());
  EXPECT_THAT(keys("index=by-n&limit=1"), ElementsAre("c", "b", "a", "d"));
}

TEST_F(IndexQueryTest, AValueWithoutQuotesIsFoundInBothTypes) {
  int count = 0;
  for (const char* value :
       {"\"4711\"", "4711", "4711.0", "\"4711\"", "4712", "\"0\"", "\"47110\"", "\"true\"", "true"})
    put(std::to_string(++count), std::string{R"({"n":)"} + value + "}");
  for (const std::string limit : {"1", "2", "3", "100"})
    EXPECT_THAT(keys("index=by-n&value=4711&limit=" + limit), ElementsAre("2", "3", "1", "4"));
  EXPECT_EQ(body_of(query("index=by-n&value=4711&count=true")).at("count"), 4);
  EXPECT_THAT(keys("index=by-n&value=%224711%22"), ElementsAre("1", "4"));
  EXPECT_THAT(keys("index=by-n&value=true"), ElementsAre("9", "8"));
  EXPECT_THAT(keys("index=by-n&value=5"), ElementsAre());
}

TEST_F(IndexQueryTest, ARangeWithOneBoundStaysWithinItsKind) {
  int count = 0;
  for (const char* value : {"null", "true", "5", R"("")", R"("-")", R"("2026-11-30")", R"("TBD")"})
    put(std::to_string(++count), std::string{R"({"n":)"} + value + "}");
  for (const std::string bound : {"from=1", "to=9"})
    EXPECT_THAT(keys("index=by-n&" + bound), ElementsAre("3"));
  for (const std::string bound : {"from=2026-01-01", "to=2026-12-31"})
    EXPECT_THAT(keys("index=by-n&" + bound), ElementsAre("6"));
  for (const std::string bound : {"from=false", "to=true"})
    EXPECT_THAT(keys("index=by-n&" + bound), ElementsAre("2"));
  EXPECT_THAT(keys("index=by-n&to=Z"), ElementsAre("5", "6", "7"));
  EXPECT_EQ(keys("index=by-n&from=null&to=Z").size(), 7U);
}

TEST_F(IndexQueryTest, LongStringsAreComparedWhole) {
  const std::string same(100, 'x');
  put("a", R"({"item":")" + same + R"(a"})");
  put("b", R"({"item":")" + same + R"(b"})");
  put("c", R"({"item":")" + same + R"(c"})");
  EXPECT_THAT(keys("index=by-item&value=" + same + "b"), ElementsAre("b"));
  EXPECT_THAT(keys("index=by-item&value=" + same), ElementsAre());
  EXPECT_THAT(keys("index=by-item&from=" + same + "b&limit=1"), ElementsAre("b", "c"));
  EXPECT_THAT(keys("index=by-item&to=" + same + "b&limit=1"), ElementsAre("a", "b"));
}

TEST_F(IndexQueryTest, APlaceStaysGoodWhileRecordsComeAndGo) {
  for (const char* key : {"a", "b", "c", "d"}) put(key, R"({"n":1})");
  const std::string next = text_of(query("index=by-n&limit=2"), "next");
  ask(Method::remove, "/v1/collections/orders/records/b");
  put("bb", R"({"n":1})");
  put("a0", R"({"n":1})");
  EXPECT_THAT(keys("index=by-n&after=" + next), ElementsAre("bb", "c", "d"));
}

TEST_F(IndexQueryTest, BadQueriesAreRefused) {
  for (const char* parameters :
       {"index=none", "from=1", "to=1", "value=1", "index=by-n&prefix=a", "index=by-n&value=1&to=2",
        "index=by-n&value=[1]", "index=by-n&from=%7B%7D", "index=by-n&after=xyz",
        "index=by-n&after=", "index=by-n&after=05", "index=by-n&limit=0"})
    EXPECT_EQ(problem_of(query(parameters)), "invalid_argument") << parameters;
  EXPECT_THAT(text_of(query("index=none"), "detail"), testing::HasSubstr("by-item, by-n"));
}

TEST_F(IndexQueryTest, AnIndexThatIsBeingBuiltIsNotReady) {
  backend.declare("big");
  for (int i = 0; i < 600; ++i)
    ask(Method::put, "/v1/collections/big/records/k" + std::to_string(i), R"({"n":1})");
  backend.declare("big", R"({"indexes":[{"name":"by-n","pointer":"/n"}]})");
  const std::string target = "/v1/collections/big/records?index=by-n&limit=1000";
  const auto early = ask(Method::get, target);
  EXPECT_EQ(problem_of(early), "not_ready");
  EXPECT_EQ(header(early, "Retry-After"), "1");
  for (int i = 0; i < 5; ++i) backend.tick();
  EXPECT_EQ(body_of(ask(Method::get, target)).at("records").as_array().size(), 600U);
}

// Compares index queries with a plain sort of all records.
TEST_F(IndexQueryTest, AgreesWithAPlainSearch) {
  EXPECT_TRUE(rc::check("any records, any bounds", [this] {
    backend.state = std::make_shared<record::MemoryState>();
    backend.declarations = {};
    declare_ready();
    const auto scalar = rc::gen::element<std::string>("null", "false", "true", "-2", "0", "0.0",
                                                      "1.5", "15e-1", "\"\"", "\"a\"", "\"ab\"");
    auto values = *rc::gen::container<std::vector<std::string>>(scalar);
    // An index without values of a bound's type would reject the query.
    values.insert(values.end(), {"false", "true", "7", "\"b\""});
    std::vector<std::pair<json::Value, std::string>> expected;
    const auto from = json::parse(*scalar).value(), to = json::parse(*scalar).value();
    RC_PRE(std::is_lteq(record::compare_scalars(from, to)));
    for (std::size_t i = 0; i < values.size(); ++i) {
      const std::string key = "k" + std::to_string(100 + i);
      put(key, "{\"n\":" + values[i] + "}");
      const auto value = json::parse(values[i]).value();
      if (record::compare_scalars(value, from) >= 0 && record::compare_scalars(value, to) <= 0)
        expected.emplace_back(value, key);
    }
    std::stable_sort(expected.begin(), expected.end(), [](const auto& a, const auto& b) {
      return record::compare_scalars(a.first, b.first) < 0;
    });
    std::vector<std::string> wanted;
    wanted.reserve(expected.size());
    for (const auto& [value, key] : expected) wanted.push_back(key);
    RC_ASSERT(keys("index=by-n&limit=3&from=" + http::percent_encode(json::to_text(from)) +
                   "&to=" + http::percent_encode(json::to_text(to))) == wanted);
  }));
}

TEST_F(IndexQueryTest, ACursorOfAnotherQueryDoesNotChangeTheFilter) {
  for (const std::string key : {"1a", "1b", "2a", "3a", "3b"})
    put(key, R"({"n":)" + key.substr(0, 1) + "}");
  const std::string low = text_of(query("index=by-n&value=1&limit=1"), "next");
  EXPECT_THAT(keys("index=by-n&value=3&after=" + low), ElementsAre("3a", "3b"));
  EXPECT_THAT(keys("index=by-n&from=2&after=" + low), ElementsAre("2a", "3a", "3b"));
  EXPECT_THAT(keys("prefix=3&after=1a"), ElementsAre("3a", "3b"));
  const std::string high = text_of(query("index=by-n&value=3&limit=1"), "next");
  EXPECT_EQ(problem_of(query("index=by-n&value=1&after=" + high)), "invalid_argument");
}

TEST_F(IndexQueryTest, EachSpellingOfATimeGivesTheSameRange) {
  // Each inner list spells one time in several ways. The times are in ascending order.
  using Spellings = std::vector<std::vector<std::string>>;
  const Spellings zoned{
      {"2026-12-31T23:59:59+01:00", "2026-12-31T22:59:59.000Z", "2027-01-01T06:59:59+08:00"},
      {"2027-01-01T00:00:00+01:00", "2026-12-31T23:00Z", "2026-12-31T23:00:00+00:00"},
      {"2027-01-01T00:00:00.0000001+01:00", "2026-12-31T23:00:00.000000100Z"}};
  const Spellings west{{"2026-12-31T19:00-05:00", "2027-01-01T00:00:00Z"},
                       {"9999-12-31T23:59:59-05:00"}};
  const Spellings local{{"0001-01-01T00:00:00"},
                        {"2026-12-31T00:00:00.0000000", "2026-12-31", "2026-12-31T00:00:00"},
                        {"2026-12-31T06:00:00", "2026-12-31T06:00", "2026-12-31 06:00:00"},
                        {"2026-12-31 07:00", "2026-12-31T07:00:00"}};
  for (const Spellings& times : {zoned, west, local})
    for (std::size_t stored = 0; stored < times.size(); ++stored)
      for (const std::string& value : times[stored]) {
        put("a", R"({"n":")" + value + "\"}");
        for (std::size_t bound = 0; bound < times.size(); ++bound) {
          const std::string text = http::percent_encode(times[bound].front());
          EXPECT_EQ(keys("index=by-n&from=" + text).empty(), stored < bound) << value << text;
          EXPECT_EQ(keys("index=by-n&to=" + text).empty(), stored > bound) << value << text;
          EXPECT_EQ(keys("index=by-n&value=" + text).empty(), stored != bound) << value << text;
        }
      }
}

TEST_F(IndexQueryTest, BoundsOfAnotherFormAreRejected) {
  // Each case has a stored value, a query, and the number of records or a part of the error.
  const std::vector<std::vector<std::string>> cases{
      {R"("800")", "from=1000", "put the bound in quotes"},
      {"800", "value=%22800%22", "without quotes"},
      {R"("800")", "from=%221000%22", "sort differently"},
      {R"("800")", "from=%22700%22", "1"},
      {R"("800")", "from=%221000%22&to=~", "1"},
      {R"("800")", "from=%221000%22&to=%22900%20%22", "1"},
      {"12", "to=1,5", "with a decimal point"},
      {"12", "to=1.5", "0"},
      {"null", "from=1", "0"},
      {"null", "to=1", "0"},
      {R"("")", "to=2026-12-31", "0"},
      {R"("")", "from=1", "0"},
      {R"("30/11/2026")", "from=2026-11", "form 2026-11-30"},
      {R"("30/11/2026")", "to=01/12/2026", "form 2026-11-30"},
      {R"("2026/9/5 8:30")", "from=2026/10/1%200:00", "form 2026-11-30"},
      {R"("2026-9-5")", "to=2026-11-30", "form 2026-11-30"},
      {R"("SN1000")", "from=SN998&to=SN1001", "sorts after"},
      {R"("SN1000")", "from=SN0998&to=SN1001", "1"},
      {R"("30/11/2026")", "value=30/11/2026", "1"},
      {R"("30/11/2026")", "value=2026-11-30", "0"},
      {R"("2026-12-31T08:00:00Z")", "to=2026-12-31T09:00:00", "form of the stored times"},
      {R"("2026-12-31T08:00:00+02:00")", "to=2026-12-31T07:00:00Z", "1"},
      {R"("2026-12-31 08:00:00")", "to=2026-12-31T07:00:00", "0"},
      {R"("2026-12-31T08:00:00")", "to=2026-12-31", "form of the stored times"},
      {R"("2026-12-31T08:00:00")", "from=2026-12-31", "1"},
      {R"("2026-12-31")", "from=2026-12-31T00:00:00Z", "1"},
      {R"("2026-12-31")", "from=2026-12-31T00:00:00-05:00", "1"},
      {R"("2026-12-31")", "from=2026-01-01T00:00:00Z", "1"}};
  for (const auto& one : cases) {
    put("a", "{\"n\":" + one[0] + "}");
    const auto page = query("index=by-n&" + one[1]);
    SCOPED_TRACE(one[0] + " " + one[1]);
    EXPECT_EQ(query("index=by-n&count=true&" + one[1]).status, page.status);
    if (one[2].size() == 1) {
      ASSERT_EQ(page.status, 200) << page.body.view();
      EXPECT_EQ(std::to_string(items_of(page, "records").size()), one[2]);
    } else {
      EXPECT_EQ(page.status, 400);
      EXPECT_THAT(text_of(page, "detail"), testing::HasSubstr(one[2]));
    }
  }
  put("a", R"({"n":9})");
  put("b", R"({"n":"10"})");
  EXPECT_THAT(text_of(query("index=by-n&from=5"), "detail"), testing::HasSubstr("both numbers"));
}

TEST_F(IndexQueryTest, OneOddValueAmongRegularOnesRejectsARange) {
  const auto rejects = [this](const std::string& range) {
    return query("index=by-n&" + range).status == 400;
  };
  for (const char* day : {"2025-01-01", "2026-11-30"})
    put(day, std::string{R"({"n":")"}.append(day).append("\"}"));
  for (const char* odd : {"25.11.26", "2026/11/02", "2026-9-5", "2026-1-5", "Nov 2, 2026"}) {
    put("odd", "{}");
    EXPECT_FALSE(rejects("to=2026-12-31"));
    put("odd", std::string{R"({"n":")"}.append(odd).append("\"}"));
    EXPECT_TRUE(rejects("to=2026-12-31")) << odd;
  }
  for (int i = 100; i < 150; ++i)
    put(std::to_string(i), std::string{R"({"n":")"}.append(std::to_string(i)).append("\"}"));
  EXPECT_FALSE(rejects("from=%22100%22&to=%22500%22"));
  put("odd", R"({"n":"1400"})");
  EXPECT_TRUE(rejects("from=%22100%22&to=%22500%22"));
}

}  // namespace
}  // namespace mainstay::api
