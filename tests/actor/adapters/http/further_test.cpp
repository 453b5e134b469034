#include "actors/adapters/http/further.hpp"

#include <gtest/gtest.h>

namespace mainstay::adapters {
namespace {

using HasMore = Further::HasMore;

// Calls further_items() for a response with two items. The "[]" in `body` marks the position of the
// item list.
Further of(const std::string& body) {
  const http::Reply reply{.status = 200, .headers = {}, .body = body};
  const std::size_t from = body.find("[]");
  return further_items(reply, from, 2, 2);
}

TEST(Further, ManyWordsSayThatThereIsMore) {
  for (const char* body :
       {R"({"items":[],"next":"/items?page=2"})", R"({"results":[],"count":9,"next":"http://x/2"})",
        R"({"data":[],"has_more":true})", R"({"list":[],"hasNextPage":true,"pageNum":1})",
        R"({"data":[],"paging":{"cursors":{"after":"x"},"next":"x"}})",
        R"({"items":[],"_links":{"next":{"href":"/2"}}})", R"({"items":[],"nextPageToken":"x"})",
        R"({"meta":{"pagination":{"total":3,"per_page":2}},"data":[]})",
        R"({"records":[],"totalSize":3})", R"({"total":"3","offset":0,"rows":[]})"})
    EXPECT_EQ(of(body).has_more, HasMore::yes) << body;
  EXPECT_EQ(of(R"({"data":[],"paging":{"next":"x"}})").where, "/paging/next");
}

TEST(Further, OthersSayThatThisWasAllOrNothing) {
  for (const char* body : {R"({"items":[],"next":null})", R"({"data":[],"has_more":false})",
                           R"({"total":2,"page":1,"rows":[]})", R"({"next_cursor":0,"x":[]})",
                           R"({"x":[],"_links":{"next":{"href":null}}})"})
    EXPECT_EQ(of(body).has_more, HasMore::no) << body;
  for (const char* body : {"[]", R"({"lines":[],"total":690.00})", R"({"lines":[],"total":690})"})
    EXPECT_EQ(of(body).has_more, HasMore::nothing) << body << ": a sum of money, say";
}

TEST(Further, TheHeaderMayTellTheTotal) {
  http::Reply reply{.status = 200, .headers = {}, .body = "[1,2]"};
  reply.headers.add("X-Total-Count", "3");
  EXPECT_EQ(further_items(reply, 0, 5, 2).has_more, HasMore::yes);
  EXPECT_EQ(further_items(reply, 0, 5, 3).has_more, HasMore::no);
  reply.headers = {};
  reply.headers.add("Content-Range", "items 0-1/3");
  EXPECT_EQ(further_items(reply, 0, 5, 2).has_more, HasMore::yes);
  EXPECT_EQ(total_in("0-1/*"), std::nullopt);
}

}  // namespace
}  // namespace mainstay::adapters
