// Tests the pagination styles of HTTP APIs, and how the adapter detects the end of a list.
#include <algorithm>

#include "runtime/net/http/target.hpp"
#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::HasSubstr;
using testing::SizeIs;

// The query parameters of a request, by name.
class Asked {
 public:
  explicit Asked(const http::Request& request) {
    const std::size_t question = std::min(request.target.find('?'), request.target.size() - 1);
    const auto query = http::parse_query(request.target.substr(question + 1));
    if (query) all_ = {query->begin(), query->end()};
  }
  std::size_t number(const std::string& name, std::size_t otherwise) const {
    const auto at = all_.find(name);
    return at == all_.end() ? otherwise : std::stoul(at->second);
  }

 private:
  std::map<std::string, std::string> all_;
};

// Returns a JSON array of rows. For example, rows(3, 5) is [{"id":3},{"id":4}].
std::string rows(std::size_t from, std::size_t to) {
  std::string text;
  for (std::size_t id = from; id < to; ++id)
    text += (text.empty() ? "" : ",") + ("{\"id\":" + std::to_string(id)) + "}";
  return "[" + text + "]";
}

class PagingTest : public HttpAdapterTest {
 protected:
  // Reads the entire list into `inbox_`. Returns the first error message, or an empty string on
  // success.
  std::string read(const Counterpart::Answer& answer, const std::string& poll) {
    Counterpart erp{answer};
    const auto adapter = make(R"({"url":")" + erp.url() +
                              R"(","poll":[{"type":"order","path":"/orders",)" + poll + "}]}");
    inbox_ = {};
    for (int i = 0; i < 50; ++i) {
      const auto page = adapter->fetch(inbox_.position, 100);
      if (!page) return page.error().message;
      inbox_.commit(*page);
      if (!page->more) return "";
    }
    return "it comes to no end";
  }
};

TEST_F(PagingTest, ACursorMayStandInTheHeader) {
  const auto answer = [](const http::Request& request) {
    const std::size_t from = Asked{request}.number("cursor", 0);
    http::Response response = http::json_response(200, rows(from, from + 10));
    response.headers.emplace_back("X-Next-Cursor", from < 20 ? std::to_string(from + 10) : "");
    return response;
  };
  EXPECT_EQ(read(answer, R"("paging":"cursor","next":"x-next-cursor")"), "");
  EXPECT_THAT(inbox_.order, SizeIs(30));
}

TEST_F(PagingTest, ACursorMayBeTheLastItem) {
  const auto answer = [](const http::Request& request) {
    const std::size_t from = Asked{request}.number("starting_after", 0) + 1;
    return http::json_response(200, R"({"data":)" +
                                        rows(from, std::min<std::size_t>(from + 10, 26)) +
                                        R"(,"has_more":)" + (from < 16 ? "true}" : "false}"));
  };
  const std::string poll = R"("items":"/data","paging":"cursor","parameter":"starting_after")";
  EXPECT_EQ(read(answer, poll), "");
  EXPECT_THAT(inbox_.order, SizeIs(25));
  EXPECT_EQ(read(answer, poll + R"(,"more":"/has_more")"), "");
  EXPECT_THAT(inbox_.order, SizeIs(25));
}

TEST_F(PagingTest, ACursorEndsInManyWays) {
  for (const std::string last : {"null", "\"\"", "0", "\"10\""}) {
    const auto answer = [&last](const http::Request& request) {
      const std::size_t from = Asked{request}.number("cursor", 0);
      return http::json_response(200, R"({"items":)" + (from == 0 ? rows(0, 10) : "[]") +
                                          R"(,"next":)" + (from == 0 ? "10" : last) + "}");
    };
    EXPECT_EQ(read(answer, R"("items":"/items","paging":"cursor","next":"/next")"), "") << last;
    EXPECT_THAT(inbox_.order, SizeIs(10));
  }
}

TEST_F(PagingTest, AnEmptyPageIsNotTheLastIfItSaysSo) {
  const auto answer = [](const http::Request& request) {
    const std::size_t page = Asked{request}.number("page", 1);
    return http::json_response(200, R"({"items":)" + (page == 4 ? rows(0, 3) : "[]") +
                                        R"(,"more":")" + (page < 4 ? "true" : "false") + "\"}");
  };
  EXPECT_EQ(read(answer, R"("items":"/items","paging":"page","more":"/more")"), "");
  EXPECT_THAT(inbox_.order, SizeIs(3));
}

// Some APIs return the last page again when the client requests a page after it.
TEST_F(PagingTest, TheLastPageMayComeAgain) {
  for (const std::size_t pages : {1U, 3U}) {
    for (const bool gives_total : {true, false}) {
      const auto answer = [=](const http::Request& request) {
        const std::size_t page = std::min(Asked{request}.number("page", 1), pages);
        const std::string list = rows(10 * page, 10 * page + 10);
        return http::json_response(200, gives_total
                                            ? R"({"list":)" + list + R"(,"pageNum":1,"total":)" +
                                                  std::to_string(10 * pages) + "}"
                                            : R"({"list":)" + list + "}");
      };
      const std::string trouble = read(answer, std::string{R"("items":"/list","paging":"page")"} +
                                                   (gives_total ? R"(,"total":"/total")" : ""));
      EXPECT_THAT(inbox_.order, SizeIs(10 * pages));
      if (pages == 1 && !gives_total)
        EXPECT_THAT(trouble, HasSubstr("set 'total'")) << "nobody can know";
      else
        EXPECT_EQ(trouble, "");
    }
  }
}

TEST_F(PagingTest, TheTotalEndsTheListAndIsHeldTo) {
  std::atomic<int> asked = 0;
  std::size_t total = 30;
  for (const char* paging : {"page", "offset"}) {
    const auto answer = [&](const http::Request& request) {
      ++asked;
      const std::size_t from =
          Asked{request}.number("offset", 10 * Asked{request}.number("page", 1) - 10);
      http::Response response = http::json_response(
          200, rows(from, std::max<std::size_t>(from, std::min<std::size_t>(from + 10, 30))));
      response.headers.emplace_back("X-Total-Count", std::to_string(total));
      return response;
    };
    const std::string poll = std::string{R"("total":"X-Total-Count","paging":")"} + paging + "\"";
    asked = 0;
    total = 30;
    EXPECT_EQ(read(answer, poll), "");
    EXPECT_THAT(inbox_.order, SizeIs(30));
    EXPECT_LE(asked, 4);
    total = 40;
    EXPECT_NE(read(answer, poll), "") << paging << ": ten are missing";
  }
}

// The external system applies the offset first, and then removes the rows that the user may not
// see.
TEST_F(PagingTest, AShortPageIsNotTheLast) {
  const auto answer = [](const http::Request& request) {
    const std::size_t from = Asked{request}.number("offset", 0);
    std::string text;
    for (std::size_t id = from; id < std::min<std::size_t>(from + 10, 35); ++id)
      if (id < 12 || id > 14)
        text += (text.empty() ? "{\"id\":" : ",{\"id\":") + std::to_string(id) + "}";
    return http::json_response(200, "[" + text + "]");
  };
  EXPECT_EQ(read(answer, R"("paging":"offset")"), "");
  EXPECT_THAT(inbox_.order, SizeIs(32));
}

// A row's content can differ in every response, for example if the row includes its own age.
TEST_F(PagingTest, RowsAreKnownByTheirId) {
  std::atomic<int> asked = 0;
  const auto answer = [&asked](const http::Request& request) {
    const std::size_t from = Asked{request}.number("offset", 0);
    const std::string age = ",\"age\":" + std::to_string(++asked) + "}";
    std::string text =
        rows(from, std::max<std::size_t>(from, std::min<std::size_t>(from + 10, 25)));
    for (std::size_t at = 0; (at = text.find('}', at)) != std::string::npos; at += age.size())
      text.replace(at, 1, age);
    return http::json_response(200, text);
  };
  EXPECT_EQ(read(answer, R"("paging":"offset")"), "");
  EXPECT_THAT(inbox_.order, SizeIs(25));
}

TEST_F(PagingTest, LinksAndCursorsAreHeldToTheTotal) {
  std::size_t total = 0;
  for (const std::string paging : {"link", "cursor"}) {
    const auto answer = [&](const http::Request& request) {
      const std::size_t from = Asked{request}.number("cursor", 0);
      const std::string next = (paging == "link" ? "?cursor=" : "") + std::to_string(from + 10);
      return http::json_response(200, R"({"items":)" + rows(from, from + 10) + R"(,"next":")" +
                                          (from < 20 ? next : "") + R"(","total":)" +
                                          std::to_string(total) + "}");
    };
    const std::string poll =
        R"("items":"/items","next":"/next","total":"/total","paging":")" + paging + "\"";
    total = 30;
    EXPECT_EQ(read(answer, poll), "");
    total = 31;
    EXPECT_THAT(read(answer, poll), HasSubstr("(see /total) than the 30"));
    EXPECT_THAT(inbox_.order, SizeIs(30));
  }
}

TEST_F(PagingTest, AResponseWithoutABodyHasNoTotal) {
  const auto answer = [](const http::Request&) { return http::Response{.status = 204}; };
  EXPECT_EQ(read(answer, R"("paging":"none","total":"/total","more":"/more")"), "");
}

TEST_F(PagingTest, EveryListDeclaresItsPaging) {
  const std::string lacks = error_for(R"({"url":"http://x","observe":[{"kind":"b","path":"/b"}],
    "poll":[{"type":"a","path":"/a","detail":[{"path":"/d","items":"","into":"/d"},{"path":"/e"}]}]})");
  for (const char* path : {"'/a'", "'/b'", "'/d'"}) EXPECT_THAT(lacks, HasSubstr(path));
  EXPECT_THAT(lacks, testing::Not(HasSubstr("'/e'"))) << "it returns one object";
}

// With a wrong paging method, the adapter would read only the first page forever.
TEST_F(PagingTest, MoreThanIsReadIsTroubleThatStaysWhileTheDataFlows) {
  std::atomic<int> id = 1;
  const auto answer = [&id](const http::Request&) {
    return http::json_response(
        200, R"({"items":[{"id":)" + std::to_string(id) + R"(}],"meta":{"total_count":2}})");
  };
  const std::string poll = R"("items":"/items","paging":"none","total":"/meta/total_count")";
  EXPECT_THAT(read(answer, poll), HasSubstr("/meta/total_count"));
  EXPECT_THAT(inbox_.order, SizeIs(1)) << "what is there is taken";
  EXPECT_EQ(read(answer, R"("items":"/items","paging":"none")"), "") << "it is meant so";
  Counterpart erp{answer};
  const auto adapter = make(R"({"url":")" + erp.url() +
                            R"(","poll":[{"type":"order","path":"/orders",)" + poll + "}]}");
  inbox_ = {};
  inbox_.commit(adapter->fetch("", 10).value());
  EXPECT_FALSE(adapter->fetch(inbox_.position, 10));
  EXPECT_FALSE(adapter->fetch(inbox_.position, 10));
  id = 2;
  inbox_.commit(adapter->fetch(inbox_.position, 10).value());
  EXPECT_THAT(inbox_.order, SizeIs(2)) << "news come all the same";
}

// The server returns the oldest changes first, so each request with a later `since` gets the next
// ones.
TEST_F(PagingTest, AListThatIsReadByTimeNeedsNoPages) {
  const auto answer = [](const http::Request& request) {
    const bool first = request.target.find("since") == std::string::npos;
    const std::string day = first ? "2026-12-0" : "2026-12-1";
    return http::json_response(200, R"({"total":4,"limit":2,"items":[{"id":1,"at":")" + day +
                                        R"(1T00:00:00Z"},{"id":2,"at":")" + day +
                                        R"(2T00:00:00Z"}]})");
  };
  EXPECT_EQ(
      read(answer, R"("items":"/items","total":"/total","since":"since","since_field":"/at")"), "");
  EXPECT_THAT(inbox_.taken, SizeIs(2));
}

TEST_F(PagingTest, AQuestionOfGraphQlBeginsWithoutACursor) {
  std::string first;
  const auto answer = [&first](const http::Request& request) {
    const std::string asked{request.body.view()};
    if (first.empty()) first = asked;
    const bool more = asked.find("null") != std::string::npos;
    return http::json_response(200, R"({"data":{"orders":{"nodes":)" +
                                        (more ? rows(0, 2) : rows(2, 4)) +
                                        R"(,"pageInfo":{"hasNextPage":)" +
                                        (more ? "true" : "false") + R"(,"endCursor":"abc"}}}})");
  };
  const std::string poll = R"("body":{"query":"{...}","variables":{"after":"{cursor}"}},
    "items":"/data/orders/nodes","paging":"cursor","next":"/data/orders/pageInfo/endCursor",
    "more":"/data/orders/pageInfo/hasNextPage")";
  EXPECT_EQ(read(answer, poll), "");
  EXPECT_EQ(first, R"({"query":"{...}","variables":{"after":null}})");
  EXPECT_THAT(inbox_.order, SizeIs(4));
  const auto fails = [](const http::Request&) {
    return http::json_response(200, R"({"data":{"orders":{"nodes":null}},
                                        "errors":[{"message":"throttled"}]})");
  };
  EXPECT_THAT(read(fails, poll), HasSubstr("throttled")) << "null is not an empty list here";
  const auto warns = [](const http::Request&) {
    return http::json_response(200, R"({"items":[{"id":1}],"errors":["an old parameter"]})");
  };
  EXPECT_EQ(read(warns, R"("items":"/items")"), "") << "what was asked for is there";
}

TEST_F(PagingTest, LinksInABodyAreFollowedHoweverTheyAreMeant) {
  for (const char* link : {"/api/shops/5/orders?page=2", "/shops/5/orders?page=2", "orders?page=2",
                           "shops/5/orders?page=2", "?page=2", "../5/orders?page=2"}) {
    Counterpart erp{[link](const http::Request& request) {
      if (request.target == "/api/shops/5/orders?page=2")
        return http::json_response(200, R"({"items":[{"id":2}],"next":null})");
      if (request.target != "/api/shops/5/orders") return http::json_response(404, "{}");
      return http::json_response(200,
                                 R"({"items":[{"id":1}],"next":")" + std::string{link} + "\"}");
    }};
    const auto adapter = make(R"({"url":")" + erp.url() +
                              R"(","poll":[{"type":"order","path":"/shops/5/orders",
      "items":"/items","paging":"link","next":"/next"}]})");
    inbox_ = {};
    for (int i = 0; i < 2; ++i) {
      const auto page = adapter->fetch(inbox_.position, 10);
      ASSERT_TRUE(page) << link << ": " << page.error().message;
      inbox_.commit(*page);
    }
    EXPECT_THAT(inbox_.order, SizeIs(2)) << link;
  }
}

}  // namespace
}  // namespace mainstay::adapters
