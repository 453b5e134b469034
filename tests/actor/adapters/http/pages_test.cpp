#include "actors/adapters/http/pages.hpp"

#include <algorithm>
#include <map>

#include "runtime/net/http/target.hpp"
#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

// A clock that changes only when the test calls advance().
class StillClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return MonotonicTime{} + Millis{millis_}; }
  WallTime wall() const override { return WallTime{} + Millis{millis_}; }
  void advance(Millis by) { millis_ += by.count(); }

 private:
  std::atomic<std::int64_t> millis_{1'795'000'000'000};
};

// A fake shop API that returns numbered rows in pages of ten.
class Shop {
 public:
  enum class NextHint : std::uint8_t { link, nothing, cursor } next_hint = NextHint::nothing;
  std::string last = "2026-12-01T10:00:00Z";  // The time of the latest change to a row.

  void put(int first, int last_row) {
    for (int i = first; i <= last_row; ++i) rows_.push_back(i);
  }
  std::vector<int>& rows() { return rows_; }

  http::Response answer(const http::Request& request) const {
    const auto query = http::parse_query(
        request.target.substr(std::min(request.target.find('?') + 1, request.target.size())));
    const auto number = [&](const std::string& name, int otherwise) {
      for (const auto& [each, value] : query.value())
        if (each == name) return std::stoi(value);
      return otherwise;
    };
    const int page = number("page", 1);
    const auto from = static_cast<std::size_t>(number("cursor", number("offset", 10 * (page - 1))));
    std::string items;
    for (std::size_t i = from; i < std::min(from + 10, rows_.size()); ++i)
      items += (items.empty() ? "" : ",") + ("{\"id\":" + std::to_string(rows_[i])) + ",\"at\":\"" +
               last + "\"}";
    const bool more = from + 10 < rows_.size();
    if (next_hint == NextHint::cursor)
      return http::json_response(
          200, "{\"items\":[" + items +
                   "],\"next\":" + (more ? "\"" + std::to_string(from + 10) + "\"" : "null") + "}");
    http::Response response = http::json_response(200, "[" + items + "]");
    if (next_hint == NextHint::link && more)
      response.headers.emplace_back(
          "Link", "</api/orders?page=" + std::to_string(page + 1) + ">; rel=\"next\"");
    return response;
  }

 private:
  std::vector<int> rows_;
};

class PagesTest : public HttpAdapterTest {
 protected:
  std::unique_ptr<integration::Adapter> polling(const Counterpart& shop,
                                                const std::string& more) const {
    return make(R"({"url":")" + shop.url() + R"(","poll":[{"type":"order","path":"/orders")" +
                more + "}]}");
  }
  // Reads all pages once, and then stops. Without the setting `since`, the next poll would return
  // every row again.
  static void read_all(integration::Adapter& adapter, Inbox& inbox, std::size_t at_once = 100) {
    for (int i = 0; i < 100; ++i) {
      const auto page = adapter.fetch(inbox.position, at_once);
      ASSERT_TRUE(page) << to_string(page.error());
      inbox.commit(*page);
      if (!page->more) return;
    }
    ADD_FAILURE() << "it comes to no end";
  }
  Shop shop_;
  Counterpart erp_{[this](const http::Request& request) { return shop_.answer(request); }};
};

TEST_F(PagesTest, TheLinkInTheHeaderIsFollowed) {
  shop_.next_hint = Shop::NextHint::link;
  shop_.put(1, 25);
  read_all(*polling(erp_, R"(,"paging":"link")"), inbox_);
  EXPECT_EQ(inbox_.order.size(), 25U);
  EXPECT_THAT(erp_.targets(),
              ElementsAre("/api/orders", "/api/orders?page=2", "/api/orders?page=3"));
}

TEST_F(PagesTest, PagesAreAskedForByNumberOffsetOrCursor) {
  shop_.put(1, 30);
  for (const char* paging : {"page", "offset", "cursor"}) {
    const bool cursor = std::string{paging} == "cursor";
    shop_.next_hint = cursor ? Shop::NextHint::cursor : Shop::NextHint::nothing;
    Inbox inbox;
    read_all(*polling(erp_, std::string{R"(,"paging":")"} + paging + "\"" +
                                (cursor ? R"(,"items":"/items","next":"/next")" : "")),
             inbox);
    EXPECT_EQ(inbox.order.size(), 30U) << paging;
    EXPECT_THAT(erp_.last().target, HasSubstr(std::string{paging} + "="));
  }
}

// Deleting a row from a page that was already read shifts all later rows by one position.
TEST_F(PagesTest, RowsThatMoveWhileTheyAreReadAreNotLost) {
  shop_.put(1, 25);
  const auto adapter = polling(erp_, R"(,"paging":"offset")");
  inbox_.commit(adapter->fetch("", 100).value());
  EXPECT_EQ(inbox_.order.size(), 10U);
  shop_.rows().erase(shop_.rows().begin());
  EXPECT_THAT(adapter->fetch(inbox_.position, 100).error().message,
              HasSubstr("the order of the rows changed"));
  read_all(*adapter, inbox_);
  EXPECT_EQ(inbox_.order.size(), 25U);
  // Inserting a row shifts the later rows in the other direction.
  inbox_.commit(adapter->fetch(inbox_.position, 100).value());
  shop_.rows().insert(shop_.rows().begin(), 99);
  read_all(*adapter, inbox_);
  EXPECT_EQ(inbox_.order.size(), 25U);
  read_all(*adapter, inbox_);
  EXPECT_EQ(inbox_.order.size(), 26U);
}

TEST_F(PagesTest, ANumberThatTheCounterpartDoesNotTakeIsTold) {
  Counterpart deaf{[](const http::Request&) {
    return http::json_response(200, R"([{"id":1},{"id":2},{"id":3}])");
  }};
  for (const char* paging : {"page", "offset"}) {
    const auto adapter = polling(deaf, std::string{R"(,"paging":")"} + paging + "\"");
    Inbox inbox;
    inbox.commit(adapter->fetch("", 100).value());
    const auto next = adapter->fetch(inbox.position, 100);
    ASSERT_FALSE(next) << paging;
    EXPECT_EQ(next.error().code, Errc::invalid_argument);
    EXPECT_EQ(inbox.order.size(), std::string{paging} == "page" ? 3U : 3U);
  }
}

TEST_F(PagesTest, ALinkThatLeadsBackIsTroubleThatStays) {
  std::atomic<int> asked = 0;
  std::atomic<int> id = 1;
  Counterpart erp{[&](const http::Request&) {
    ++asked;
    return http::json_response(
        200, R"({"value":[{"id":)" + std::to_string(id) + R"(}],"next":"/api/orders"})");
  }};
  const auto adapter = polling(erp, R"(,"items":"/value","paging":"link","next":"/next")");
  inbox_.commit(adapter->fetch("", 10).value());
  EXPECT_THAT(inbox_.order, ElementsAre("1"));
  for (int i = 0; i < 3; ++i)
    EXPECT_THAT(adapter->fetch(inbox_.position, 10).error().message,
                HasSubstr("a page that was already read"));
  EXPECT_EQ(asked, 3);
  id = 2;  // The adapter still accepts an unseen item on the repeated page.
  const auto news = adapter->fetch(inbox_.position, 10);
  ASSERT_TRUE(news) << news.error().message;
  inbox_.commit(*news);
  EXPECT_THAT(inbox_.order, ElementsAre("1", "2"));
}

TEST_F(PagesTest, ACircleOfSeveralPagesIsFound) {
  Counterpart erp{[](const http::Request& request) {
    const char last = request.target.back();
    const std::string next = last == '1' ? "2" : last == '2' ? "3" : "1";
    return http::json_response(200, R"({"value":[],"next":"/api/orders?page=)" + next + "\"}");
  }};
  const auto adapter = polling(erp, R"(,"items":"/value","paging":"link","next":"/next")");
  bool found = false;
  for (int i = 0; i < 12 && !found; ++i) {
    const auto page = adapter->fetch(inbox_.position, 10);
    found = !page && page.error().message.find("a page that was already read") != std::string::npos;
    ASSERT_TRUE(page || found) << page.error().message;
    if (page) inbox_.commit(*page);
  }
  EXPECT_TRUE(found);
}

// A row on a page that was already read may change while the later pages are being read.
TEST_F(PagesTest, TheNextQuestionGoesBackByTheTimeThePagesTook) {
  StillClock clock;
  shop_.next_hint = Shop::NextHint::link;
  shop_.put(1, 15);
  HttpAdapterOptions options;
  options.endpoint.emplace().url = erp_.url();
  HttpPoll poll;
  poll.type = "order";
  poll.path = "/orders";
  poll.id = "/id";
  poll.since = "since";
  poll.since_field = "/at";
  poll.overlap = Millis{60'000};
  options.polls.push_back(poll);
  HttpAdapter adapter{options, clock};
  inbox_.commit(adapter.fetch("", 100).value());
  clock.advance(Millis{600'000});
  inbox_.commit(adapter.fetch(inbox_.position, 100).value());
  EXPECT_EQ(inbox_.order.size(), 15U);
  inbox_.commit(adapter.fetch(inbox_.position, 100).value());
  EXPECT_EQ(erp_.last().target, "/api/orders?since=2026-12-01T09%3A49%3A00Z");
}

// In a list that is sorted by change time, a changed row moves to the end and shifts the other
// rows.
TEST_F(PagesTest, AListSortedByChangeIsAskedForByTime) {
  std::vector<std::pair<std::string, int>> rows;  // The change time and the ID of each row.
  for (int i = 10; i < 40; ++i) rows.emplace_back("2026-12-01T10:" + std::to_string(i) + ":00Z", i);
  Counterpart erp{[&](const http::Request& request) {
    const auto query =
        http::parse_query(request.target.substr(request.target.find('?') + 1)).value();
    std::string since;
    std::size_t from = 0;
    for (const auto& [name, value] : query) {
      if (name == "since") since = value;
      if (name == "page") from = 10 * (std::stoul(value) - 1);
    }
    std::vector<std::pair<std::string, int>> found;
    for (const auto& row : rows)
      if (row.first >= since) found.push_back(row);
    std::string items;
    for (std::size_t i = from; i < std::min(from + 10, found.size()); ++i)
      items += (items.empty() ? "" : ",") + (R"({"id":)" + std::to_string(found[i].second)) +
               R"(,"at":")" + found[i].first + "\"}";
    return http::json_response(200, "[" + items + "]");
  }};
  const auto adapter =
      polling(erp, R"(,"paging":"page","since":"since","since_field":"/at","ascending":true)");
  inbox_.commit(adapter->fetch("", 100).value());
  rows.emplace_back("2026-12-01T10:59:00Z", rows.front().second);
  rows.erase(rows.begin());
  read_all(*adapter, inbox_);
  EXPECT_EQ(inbox_.order.size(), 31U) << "thirty, and one of them once more";
}

TEST_F(PagesTest, AQuestionMayStandInABodyAndRowsGetNames) {
  Counterpart erp{[](const http::Request&) {
    return http::json_response(200, R"([["A","1",5],["B","O'2",6]])");
  }};
  const auto adapter = polling(erp, R"(,"body":{"fields":"{columns}","start":"{offset}",
    "filter":"changed >= '{since}' and x"},"columns":["name","number","quantity"],"id":"/number",
    "since_field":"/number","since_first":"0")");
  inbox_.commit(adapter->fetch("", 10).value());
  EXPECT_EQ(erp.last().method, http::Method::post);
  EXPECT_EQ(erp.last().body.view(),
            R"({"fields":"name,number,quantity","start":0,"filter":"changed >= '0' and x"})");
  EXPECT_EQ(inbox_.taken.begin()->second, R"({"name":"A","number":"1","quantity":5})");
  // A quote in a value is escaped, so that it cannot end the string literal in the filter.
  static_cast<void>(adapter->fetch(inbox_.position, 10));
  EXPECT_THAT(std::string{erp.last().body.view()}, HasSubstr("changed >= 'O''2' and x"));
}

TEST_F(PagesTest, ARowWithOtherColumnsIsNotGuessedAt) {
  Counterpart erp{[](const http::Request&) { return http::json_response(200, R"([["A"]])"); }};
  const auto adapter = polling(erp, R"(,"columns":["name","number"])");
  EXPECT_THAT(adapter->fetch("", 10).error().message,
              HasSubstr("a row has 1 column, but the setting 'columns' lists 2"));
}

// A page has ten rows and an order has three, so a page can end in the middle of an order.
TEST_F(PagesTest, RowsOfOneThingComeTogetherThoughTheyLieOnTwoPages) {
  std::vector<std::string> rows;
  for (int order = 1; order <= 12; ++order)
    for (int line = 1; line <= 3; ++line)
      rows.push_back("[" + std::to_string(order) + "," + std::to_string(line) + "]");
  Counterpart erp{[&](const http::Request& request) {
    const std::size_t from = std::stoul(request.target.substr(request.target.find('=') + 1));
    std::string answer;
    for (std::size_t i = from; i < std::min(from + 10, rows.size()); ++i)
      answer += (answer.empty() ? "" : ",") + rows[i];
    return http::json_response(200, "[" + answer + "]");
  }};
  const std::string settings = R"(,"paging":"offset","columns":["order","line"],
    "group_by":["order"],"id":"/rows/0/order")";
  for (const std::size_t at_once : {1U, 100U}) {
    Inbox inbox;
    read_all(*polling(erp, settings), inbox, at_once);
    EXPECT_EQ(inbox.order.size(), 12U);
    for (const auto& [id, body] : inbox.taken)
      EXPECT_THAT(json::find(json_of(body), "/rows")->items(), SizeIs(3)) << body;
  }
  std::rotate(rows.begin(), rows.begin() + 1, rows.begin() + 9);
  EXPECT_THAT(polling(erp, settings)->fetch("", 100).error().message,
              HasSubstr("are not adjacent"));
  rows.assign(25, "[1,1]");
  EXPECT_THAT(polling(erp, settings)->fetch("", 100).error().message,
              HasSubstr("Increase the page size"));
}

TEST_F(PagesTest, ALargeAnswerIsTakenPieceByPiece) {
  std::string answer = "[";
  for (int i = 0; i < 3'000; ++i)
    answer += R"({"id":)" + std::to_string(i) + R"(,"text":")" + std::string(2'000, 'x') + R"("},)";
  answer.back() = ']';
  std::atomic<int> asked = 0;
  Counterpart erp{[&](const http::Request&) {
    ++asked;
    return http::json_response(200, answer);
  }};
  const auto adapter = polling(erp, "");
  inbox_.commit(adapter->fetch("", 10'000).value());
  EXPECT_LT(inbox_.order.size(), 2'200U) << "no more than some megabytes at once";
  EXPECT_GT(inbox_.order.size(), 1'000U);
  inbox_.commit(adapter->fetch(inbox_.position, 10'000).value());
  EXPECT_EQ(inbox_.order.size(), 3'000U);
  EXPECT_EQ(asked, 1);
}

TEST_F(PagesTest, ADocumentWithTooManyValuesIsForPeople) {
  std::string zeros = "0";
  for (int i = 0; i < 1'000'000; ++i) zeros += ",0";
  Counterpart erp{[&](const http::Request&) {
    return http::json_response(200, R"([{"id":7,"all":[)" + zeros + "]}]");
  }};
  const auto adapter = polling(erp, "");
  const auto page = adapter->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(1));
  EXPECT_EQ(page.messages[0].id, "7");
  EXPECT_EQ(adapter->decode(page.messages[0]).error().message, "more than 1000000 values");
}

TEST_F(PagesTest, DifferentItemsWithOneIdAreDeadLettersOnce) {
  Counterpart erp{[](const http::Request&) {
    return http::json_response(200, R"([{"id":1,"n":1},{"id":2},{"id":2},{"id":1,"n":2}])");
  }};
  const auto adapter = polling(erp, "");
  std::vector<bool> is_accepted;
  const integration::Page page = adapter->fetch("", 10).value();
  for (const auto& message : page.messages) {
    is_accepted.push_back(adapter->decode(message).has_value());
    EXPECT_EQ(integration::is_state_version(message.version), is_accepted.back());
  }
  EXPECT_THAT(is_accepted, ElementsAre(false, true, true, false));
  EXPECT_THAT(adapter->decode(page.messages.at(0)).error().message, HasSubstr("Correct 'id'"));
  const auto versioned = polling(erp, R"(,"version":"/n")");
  EXPECT_TRUE(versioned->decode(versioned->fetch("", 10).value().messages.at(0)));
}

TEST_F(PagesTest, ATimeThatCannotBePutInOrderIsTold) {
  Counterpart erp{[](const http::Request&) {
    return http::json_response(200, R"([{"id":1,"at":"31.12.2026"}])");
  }};
  const auto adapter = polling(erp, R"(,"since":"since","since_field":"/at")");
  EXPECT_THAT(adapter->fetch("", 10).error().message, HasSubstr("cannot be sorted"));
}

}  // namespace
}  // namespace mainstay::adapters
