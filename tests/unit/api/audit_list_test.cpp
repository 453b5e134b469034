#include <algorithm>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/net/http/target.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

class AuditListTest : public testing::Test, protected ApiFixture {
 protected:
  static constexpr std::uint64_t now = 1'700'000'000'000;

  std::string add(std::uint64_t millis, const std::string& who = "ann", bool removed = false) {
    std::string key = fmt::format("{:013}-~{}", millis, ++added_);
    record::Record row;
    row.version = 1;
    row.tombstone = removed;
    if (!removed) row.value = Bytes{R"({"who":")" + who + R"(","what":"drain node"})"};
    backend.state->put_record(record::system_collection::audit, key, row);
    return key;
  }
  // Fetches all pages and returns the IDs of their entries.
  std::vector<std::string> list(const std::string& query) {
    std::vector<std::string> ids;
    std::string next;
    do {
      const auto page =
          ask(http::Method::get, "/v1/audit?" + query + "&after=" + http::percent_encode(next));
      for (const auto& entry : items_of(page, "entries"))
        ids.emplace_back(entry.at("id").as_string());
      next = text_of(page, "next");
    } while (!next.empty());
    return ids;
  }

  int added_ = 0;
};

TEST_F(AuditListTest, EachEntryIsListedOnceHoweverTheTimesAreSpread) {
  EXPECT_TRUE(list("limit=5").empty());
  std::vector<std::string> keys{add(0), add(now - 7'000'000'000), add(9'999'999'999'999)};
  for (int i = 0; i < 300; ++i) keys.push_back(add(now));
  for (std::uint64_t i = 1; i <= 600; ++i) keys.push_back(add(now - i * i));
  add(now - 2, "ann", true);
  std::sort(keys.rbegin(), keys.rend());
  EXPECT_EQ(list("limit=97"), keys);
  EXPECT_EQ(list("limit=1000"), keys);
}

TEST_F(AuditListTest, ASearchIgnoresCase) {
  const std::string first = add(now, "Night-Shift");
  add(now + 1);
  const std::string second = add(now + 2, "night-shift");
  EXPECT_EQ(list("limit=1&search=NIGHT"), (std::vector{second, first}));
  EXPECT_EQ(list("search=drain").size(), 3U);
}

TEST_F(AuditListTest, ARealEntryIsListedAndAForeignCursorIsRejected) {
  ask(http::Method::put, "/v1/collections/orders", "{}");
  const auto entries = items_of(ask(http::Method::get, "/v1/audit?level=local"), "entries");
  EXPECT_EQ(entries.at(0).at("target"), "orders");
  EXPECT_EQ(entries.at(0).at("from"), "10.0.0.9:4711");
  EXPECT_EQ(ask(http::Method::get, "/v1/audit?after=yesterday-at-noon").status, 400);
}

}  // namespace
}  // namespace mainstay::api
