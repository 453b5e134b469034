// Tests which events advance the read position of an HTTP poll, and which must not.
#include <algorithm>
#include <numeric>

#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::SizeIs;

// Serves a list in pages of ten items. The server accepts only offsets that are multiples of ten.
class MovingListTest : public HttpAdapterTest {
 protected:
  http::Response answer(const http::Request& request) {
    if (++asked_ == 2 && change_) change_();
    const auto number = [&](const char* name) {
      return std::stoul("0" + query_value(request, name));
    };
    const std::size_t from =
        number("offset") + number("$skip") + 10 * (std::max(number("page"), 1UL) - 1);
    if (from % 10 != 0) return http::json_response(400, "{}");
    std::string items;
    for (std::size_t i = from; i < std::min(from + 10, ids_.size()); ++i)
      items +=
          (i == from ? "" : ",") + (R"({"at":"2020-01-01","id":)" + std::to_string(ids_[i])) + "}";
    const std::string next =
        R"(,"more":true,"@odata.nextLink":"/a?$skip=)" + std::to_string(from + 10) + "\"}";
    return http::json_response(200, R"({"value":[)" + items + "]" +
                                        (from + 10 < ids_.size() ? next : R"(,"more":false})"));
  }
  // Reads a list of `count` items once, and calls `change` after the first page.
  std::string read_while(std::size_t count, const std::string& paging,
                         std::function<void()> change) {
    ids_.resize(count);
    std::iota(ids_.begin(), ids_.end(), 1);
    asked_ = 0;
    change_ = std::move(change);
    inbox_ = {};
    return read_pass(
        *make(erp_, R"("poll":[{"type":"a","path":"/a","items":"/value","since":"since",
                                    "since_field":"/at",)" +
                        paging + "}]"));
  }

  const std::vector<std::string> pagings_{R"("paging":"page")", R"("paging":"odata")",
                                          R"("paging":"offset","page_size":10)",
                                          R"("paging":"offset","more":"/more")"};
  std::vector<int> ids_;
  int asked_ = 0;
  std::function<void()> change_;
  Counterpart erp_{[this](const http::Request& request) { return answer(request); }};
};

TEST_F(MovingListTest, AnItemThatMovesToThePageBeforeIsStillRead) {
  for (const std::string& paging : pagings_)
    for (const std::size_t count : {11U, 25U}) {
      EXPECT_EQ(read_while(count, paging,
                           [this] {
                             ids_.erase(ids_.begin());
                             if (ids_.size() > 10) ids_.push_back(99);  // The total stays the same.
                           }),
                "")
          << paging;
      EXPECT_THAT(inbox_.order, SizeIs(count == 11 ? 11 : 26)) << paging;
      EXPECT_EQ(inbox_.duplicates, 0U) << paging;
    }
}

TEST_F(MovingListTest, ALastItemThatMovesOntoTheOnlyPageRestartsThePass) {
  EXPECT_THAT(read_while(11, R"("paging":"offset")", [this] { ids_.erase(ids_.begin()); }),
              HasSubstr("the order of the items changed"));
  EXPECT_EQ(read_while(10, R"("paging":"offset")", [this] { ids_.erase(ids_.begin()); }), "");
}

TEST_F(MovingListTest, AnInsertionRepeatsNothing) {
  for (const std::string& paging : pagings_) {
    EXPECT_EQ(read_while(25, paging, [this] { ids_.insert(ids_.begin(), 0); }), "") << paging;
    EXPECT_THAT(inbox_.order, SizeIs(25)) << paging;
    EXPECT_EQ(inbox_.duplicates, 0U) << paging;
  }
}

TEST_F(MovingListTest, ALargerShiftRestartsThePassAndKeepsThePosition) {
  for (const std::string& paging : pagings_) {
    EXPECT_THAT(read_while(35, paging, [this] { ids_.erase(ids_.begin(), ids_.begin() + 12); }),
                HasSubstr("the order of the items changed"))
        << paging;
    EXPECT_THAT(inbox_.position, testing::Not(HasSubstr("\"since\"")));
  }
}

TEST_F(MovingListTest, AWrongPageSizeSkipsNothingSilently) {
  for (const std::string size : {"5", "20"})
    EXPECT_THAT(read_while(45, R"("paging":"offset","page_size":)" + size, nullptr),
                HasSubstr("page_size"));
}

class SinceTest : public HttpAdapterTest {
 protected:
  const std::string poll_ = R"("poll":[{"type":"a","path":"/a","since":"since","since_field":"/at",
                               "since_first":"2020-01-01T00:00:00Z","overlap":"1s"}])";
  std::string body_ =
      R"([{"id":1,"at":"2021-01-01T00:00:01Z"},{"id":2,"at":"2199-01-01T00:00:00Z"}])";
  Counterpart erp_{[this](const http::Request&) { return http::json_response(200, body_); }};
};

TEST_F(SinceTest, AnItemOfTheFutureIsReadButMovesNothing) {
  const auto adapter = make(erp_, poll_);
  for (int i = 0; i < 2; ++i) EXPECT_EQ(read_pass(*adapter), "");
  EXPECT_THAT(inbox_.order, Contains("2"));
  EXPECT_EQ(query_value(erp_.last(), "since"), "2021-01-01T00:00:00Z");
}

TEST_F(SinceTest, ASavedPositionInTheFutureStartsAgain) {
  inbox_.position =
      R"({"polls":{"a":{"since":"2199-01-01T00:00:00Z","seen":"2199-01-01T00:00:00Z"}}})";
  EXPECT_EQ(read_pass(*make(erp_, poll_)), "");
  EXPECT_EQ(query_value(erp_.last(), "since"), "2020-01-01T00:00:00Z");
}

TEST_F(SinceTest, APositionIsNotUsedForAnotherServer) {
  EXPECT_EQ(read_pass(*make(erp_, poll_)), "");
  Counterpart other{[](const http::Request&) { return http::json_response(200, "[]"); }};
  EXPECT_EQ(read_pass(*make(other, poll_)), "");
  EXPECT_EQ(query_value(other.last(), "since"), "2020-01-01T00:00:00Z");
  for (const char* wrong : {"17", "x", R"({"polls":[]})", R"({"polls":{"a":1}})"})
    EXPECT_THAT(make(other, poll_)->fetch(wrong, 1).error().message,
                HasSubstr("flow position test --reset"));
}

TEST_F(SinceTest, OData2TimesAreSentAsIsoTimes) {
  body_ = R"([{"id":1,"at":"/Date(1609459201000+0000)/"},{"id":2,"at":"/Date(253402214400000)/"}])";
  const auto adapter = make(erp_, poll_);
  for (int i = 0; i < 2; ++i) EXPECT_EQ(read_pass(*adapter), "");
  EXPECT_EQ(query_value(erp_.last(), "since"), "2021-01-01T00:00:00Z");
}

}  // namespace
}  // namespace mainstay::adapters
