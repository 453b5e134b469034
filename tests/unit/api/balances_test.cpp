#include <map>

#include <gmock/gmock.h>
#include <rapidcheck.h>

#include "runtime/base/decimal.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

using http::Method;

constexpr const char* balances_path = "/v1/collections/stock/balances";

class BalancesTest : public testing::Test, protected ApiFixture {
 protected:
  BalancesTest() { declare(); }

  void declare() {
    backend.declare("stock", R"({"kind":"ledger","ledger":)"
                             R"({"dimensions":["item","lot","location"],"scale":1}})");
  }
  void move(const std::string& item, const std::string& lot, const std::string& from,
            const std::string& to, const std::string& quantity) {
    const auto posted =
        ask(Method::post, "/v1/collections/stock/entries",
            R"({"id":"e)" + std::to_string(++entries) + R"(","quantity":")" + quantity +
                R"(","item":")" + item + R"(","lot":")" + lot + R"(","from":{"location":")" + from +
                R"("},"to":{"location":")" + to + "\"}}");
    ASSERT_EQ(posted.status, 201) << posted.body.view();
  }
  // Fetches all pages and returns a string such as "A/L1/R1 5.0" for each balance.
  std::vector<std::string> balances(const std::string& parameters) {
    std::vector<std::string> found;
    const std::string first = std::string{balances_path} + "?" + parameters;
    std::string target = first;
    for (int pages = 0; pages < 200; ++pages) {
      const auto page = ask(Method::get, target);
      if (page.status != 200) return {std::string{page.body.view()}};
      for (const auto& balance : items_of(page, "balances")) {
        std::string text;
        for (const char* name : {"item", "lot", "location"})
          if (const auto* value = balance.as_object().if_contains(name); value != nullptr)
            text += std::string{value->as_string()} + "/";
        found.push_back(text + " " + std::string{balance.at("quantity").as_string()});
      }
      const std::string next = text_of(page, "next");
      if (next.empty()) return found;
      target = first;
      target.append("&after=").append(next);
    }
    return {"endless"};
  }
  // Stores a balance of one piece of item A at the location OUT for each of `count` lots.
  void fill_lots(int count) {
    for (int lot = 0; lot < count; ++lot)
      backend.state->put_balance("stock",
                                 std::string{'A', '\0'} + std::to_string(lot) + '\0' + "OUT" + '\0',
                                 {Decimal{10, 1}, 1});
  }
  http::Response page_of(const std::string& parameters) {
    return ask(Method::get, std::string{balances_path} + "?" + parameters);
  }

  int entries = 0;
};

using testing::ElementsAre;

TEST_F(BalancesTest, AreShownSelectedAndSummed) {
  move("A", "L1", "OUT", "R1", "5");
  move("A", "L2", "OUT", "R1", "2.5");
  move("A", "L1", "R1", "R2", "1");
  move("B", "L1", "OUT", "R1", "7");
  EXPECT_THAT(balances("item=A&lot=L1"),
              ElementsAre("A/L1/OUT/ -5.0", "A/L1/R1/ 4.0", "A/L1/R2/ 1.0"));
  EXPECT_THAT(balances("location=R1&limit=1"),
              ElementsAre("A/L1/R1/ 4.0", "A/L2/R1/ 2.5", "B/L1/R1/ 7.0"));
  EXPECT_THAT(balances("by=item&location=R1"), ElementsAre("A/ 6.5", "B/ 7.0"));
  EXPECT_THAT(balances("by=item&limit=1"), ElementsAre("A/ 0.0", "B/ 0.0"));
  EXPECT_THAT(balances("by=location&item=A&limit=1"),
              ElementsAre("OUT/ -7.5", "R1/ 6.5", "R2/ 1.0"));
  EXPECT_THAT(balances("by=location,item&limit=2"),
              ElementsAre("A/OUT/ -7.5", "A/R1/ 6.5", "A/R2/ 1.0", "B/OUT/ -7.0", "B/R1/ 7.0"));
  EXPECT_THAT(balances("item=C"), ElementsAre());
}

TEST_F(BalancesTest, ASumHasTheNewestRevisionOfItsParts) {
  move("A", "L1", "OUT", "R1", "5");
  move("A", "L2", "OUT", "R1", "2");
  const auto sums =
      body_of(ask(Method::get, std::string{balances_path} + "?by=item,location&location=R1"));
  EXPECT_EQ(sums.at("balances").at(0).at("revision"), 3);
}

TEST_F(BalancesTest, BadRequestsAreRefused) {
  for (const char* parameters :
       {"colour=red", "by=colour", "by=", "by=item,,lot", "item=A&item=B", "after=xyz", "limit=0",
        "level=often", "item=A&dimensions[item]=B", "dimensions[]=A", "dimensions[item=A"})
    EXPECT_EQ(problem_of(ask(Method::get, std::string{balances_path} + "?" + parameters)),
              "invalid_argument")
        << parameters;
  EXPECT_THAT(text_of(ask(Method::get, std::string{balances_path} + "?colour=red"), "detail"),
              testing::HasSubstr("item, lot, location"));
  backend.declare("orders");
  EXPECT_EQ(problem_of(ask(Method::get, "/v1/collections/orders/balances")), "conflict");
}

TEST_F(BalancesTest, DimensionsMayHaveTheNamesOfParametersAndFields) {
  for (const std::string name :
       {"revision", "level", "limit", "after", "by", "entries", "dimensions"}) {
    SCOPED_TRACE(name);
    const std::string ledger = "/v1/collections/by-" + name;
    backend.declare("by-" + name,
                    R"({"kind":"ledger","ledger":{"dimensions":[")" + name + R"(","bin"]}})");
    for (const char* value : {"1", "2"}) {
      const boost::json::value entry{{"id", value},
                                     {"quantity", value},
                                     {name, value},
                                     {"from", {{"bin", "OUT"}}},
                                     {"to", {{"bin", "R1"}}}};
      ASSERT_EQ(ask(Method::post, ledger + "/entries", boost::json::serialize(entry)).status, 201);
    }
    const std::string filter = "dimensions[" + name + "]=2";
    const auto rows = items_of(
        ask(Method::get, std::string{ledger}.append("/balances?bin=R1&limit=9&").append(filter)),
        "balances");
    ASSERT_EQ(rows.size(), 1);
    EXPECT_EQ(rows[0].at(name == "revision" ? "dimensions[revision]" : name), "2");
    EXPECT_EQ(rows[0].at("quantity"), "2");
    EXPECT_TRUE(rows[0].at("revision").is_number());
  }
  EXPECT_THAT(text_of(ask(Method::get, "/v1/collections/by-level/balances?level=2"), "detail"),
              testing::HasSubstr("dimensions[level]=VALUE"));
}

// For any filter and any grouping of dimensions, the sums equal those of a brute-force search.
TEST_F(BalancesTest, AgreeWithAPlainSearch) {
  EXPECT_TRUE(rc::check("any movements", [this] {
    backend.state = std::make_shared<record::MemoryState>();
    backend.declarations = {};
    declare();
    std::map<std::vector<std::string>, int> tenths;
    const int moves = *rc::gen::inRange(0, 12);
    const auto pick = [](std::vector<std::string> from) {
      return *rc::gen::elementOf(std::move(from));
    };
    for (int i = 0; i < moves; ++i) {
      const std::string item = pick({"A", "AB", "B"}), lot = pick({"L", "L1"});
      const std::string from = pick({"OUT", "R"}), to = pick({"R1", "R2"});
      const int quantity = *rc::gen::inRange(1, 100);
      move(item, lot, from, to, Decimal{quantity, 1}.to_string());
      tenths[{item, lot, from}] -= quantity;
      tenths[{item, lot, to}] += quantity;
    }
    const auto kept = *rc::gen::container<std::vector<bool>>(3, rc::gen::arbitrary<bool>());
    const std::vector<std::string> names{"item", "lot", "location"};
    std::string by;
    for (std::size_t i = 0; i < 3; ++i)
      if (kept[i]) by += (by.empty() ? "by=" : ",") + names[i];
    std::map<std::vector<std::string>, int> sums;
    for (const auto& [position, quantity] : tenths) {
      if (quantity == 0) continue;
      std::vector<std::string> group;
      for (std::size_t i = 0; i < 3; ++i)
        if (kept[i] || by.empty()) group.push_back(position[i]);
      sums[group] += quantity;
    }
    std::vector<std::string> expected;
    for (const auto& [group, quantity] : sums) {
      std::string text;
      for (const std::string& part : group) text += part + "/";
      expected.push_back(text + " " + Decimal{quantity, 1}.to_string());
    }
    const std::string limit = std::to_string(*rc::gen::inRange(1, 5));
    RC_ASSERT(balances("limit=" + limit + "&" + by) == expected);
  }));
}

TEST_F(BalancesTest, ABinIsFoundInALedgerWithALongPast) {
  fill_lots(200'010);
  move("A", "L1", "OUT", "R1", "5");
  EXPECT_TRUE(items_of(page_of("location=R1"), "balances").empty()) << "a page has bounded work";
  EXPECT_THAT(balances("location=R1"), ElementsAre("A/L1/R1/ 5.0"));
  EXPECT_THAT(balances("location=R1&by=item"), ElementsAre("A/ 5.0"));
  EXPECT_THAT(balances("location=R1&by=location"), ElementsAre("R1/ 5.0"));
  EXPECT_EQ(problem_of(page_of("by=item")), "too_large");
}

TEST_F(BalancesTest, TotalsThatNeedAWholePassComeInOneResponse) {
  fill_lots(21'000);
  for (const char* parameters : {"by=lot", "by=lot&limit=1000"}) {
    const auto page = page_of(parameters);
    EXPECT_EQ(items_of(page, "balances").size(), 21'000U);
    EXPECT_EQ(text_of(page, "next"), "");
  }
  EXPECT_EQ(items_of(page_of("by=lot&limit=999"), "balances").size(), 999U);
}

TEST_F(BalancesTest, ACursorOfAnotherQueryGivesNoWrongTotal) {
  for (const char* item : {"A", "B", "C"}) move(item, "L1", "OUT", "R1", "5");
  const std::string after = "&after=" + text_of(page_of("item=B&limit=1"), "next");
  for (const char* parameters : {"by=item", "by=lot", "item=A"})
    EXPECT_EQ(problem_of(page_of(parameters + after)), "invalid_argument") << parameters;
  EXPECT_THAT(balances("item=C" + after), ElementsAre("C/L1/OUT/ -5.0", "C/L1/R1/ 5.0"));
}

TEST_F(BalancesTest, ATotalAcrossUnitsFails) {
  backend.declare("mixed", R"({"kind":"ledger","ledger":{"dimensions":["item","at","unit"]}})");
  const auto post = [this](const std::string& item, const std::string& unit) {
    ask(Method::post, "/v1/collections/mixed/entries",
        R"({"id":")" + item + unit + R"(","item":")" + item + R"(","unit":")" + unit +
            R"(","quantity":"10","from":{"at":"S"},"to":{"at":"R"}})");
  };
  const auto totals = [this](const std::string& parameters) {
    return ask(Method::get, "/v1/collections/mixed/balances?" + parameters);
  };
  post("A", "BX");
  post("A", "EA");
  post("B", "KG");
  for (const char* mixing : {"by=item", "by=at", "by=item,at", "by=item&format=csv"}) {
    EXPECT_EQ(totals(mixing).status, 400) << mixing;
    EXPECT_EQ(text_of(totals(mixing), "detail"),
              "the total would add quantities in the units 'BX' and 'EA'. Group or filter by the "
              "dimension 'unit'");
  }
  for (const char* plain : {"by=item,unit", "by=at,unit", "by=at&unit=EA", "by=at&item=B", "at=R"})
    EXPECT_EQ(totals(plain).status, 200) << plain;
}

}  // namespace
}  // namespace mainstay::api
