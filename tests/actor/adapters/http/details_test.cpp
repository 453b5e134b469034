#include "actors/adapters/http/details.hpp"

#include "runtime/integration/extended_adapter.hpp"
#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class DetailsTest : public HttpAdapterTest {
 protected:
  // Returns the first item as the mapping would receive it, or the reason why it becomes a dead
  // letter.
  std::string first_item(const std::string& poll) {
    const auto adapter = make(erp_, R"("poll":[{"type":"order","path":"/orders",)" + poll + "}]");
    const auto page = adapter->fetch("", 10);
    if (!page) return "the poll failed: " + page.error().message;
    version_ = page->messages.at(0).version;
    const auto documents = adapter->decode(page->messages.at(0));
    return documents ? json::to_text(documents->front()) : documents.error().message;
  }

  // The response body for each request target. A number is sent as the HTTP status instead.
  std::map<std::string, std::string> bodies_;
  std::string version_;
  Counterpart erp_{[this](const http::Request& request) {
    const auto at = bodies_.find(request.target.substr(4));
    if (at == bodies_.end()) return http::json_response(404, R"({"time":"now"})");
    if (json::is_number(at->second)) return http::Response{.status = std::stoi(at->second)};
    return http::json_response(200, at->second);
  }};
};

TEST_F(DetailsTest, NestedListsOfOData4AreReadToTheirEnd) {
  bodies_ = {
      {"/orders",
       R"({"value":[{"id":1,"lines":[1],"lines@odata.nextLink":"orders(1)/lines?$skip=1"}]})"},
      {"/orders(1)/lines?$skip=1",
       R"({"value":[{"lots@odata.nextLink":"/api/lots"}],"@odata.nextLink":"lines?$skip=2"})"},
      {"/orders(1)/lines?$skip=2", R"({"value":[3]})"},
      {"/lots", R"({"value":["L"]})"}};
  EXPECT_EQ(first_item(R"("paging":"odata")"), R"({"id":1,"lines":[1,{"lots":["L"]},3]})");
  bodies_["/lots"] = "503";
  EXPECT_THAT(first_item(R"("paging":"odata")"), HasSubstr("the poll failed"));
  bodies_["/lots"] = R"({"value":[],"@odata.nextLink":"/api/lots"})";
  EXPECT_THAT(first_item(R"("paging":"odata")"), HasSubstr("form a loop"));
  bodies_["/lots"] = R"({"value":[],"@odata.nextLink":"http://127.0.0.1:1/api/lots"})";
  EXPECT_THAT(first_item(R"("paging":"odata")"), HasSubstr("different host"));
}

TEST_F(DetailsTest, NestedListsOfOData2AreReadToTheirEnd) {
  bodies_ = {{"/orders", R"({"d":{"results":[{"to_Item":{"results":[1],"__next":"/api/more"}}]}})"},
             {"/more", R"({"d":{"results":[2]}})"}};
  EXPECT_EQ(first_item(R"("paging":"odata2")"), R"({"to_Item":{"results":[1,2]}})");
}

TEST_F(DetailsTest, ANestedListWithoutALinkIsADeadLetterUnlessADetailReadsIt) {
  for (const std::string lines :
       {R"({"nodes":[1],"pageInfo":{"hasNextPage":true}})", R"({"data":[1],"has_more":true})"}) {
    bodies_ = {{"/orders", R"([{"id":1,"lines":)" + lines + "}]"},
               {"/orders/1/lines", R"({"data":[1],"next":"c"})"},
               {"/orders/1/lines?cursor=c", R"({"data":[2]})"}};
    EXPECT_THAT(first_item(R"("id":"/id")"), HasSubstr("has more pages"));
    EXPECT_EQ(first_item(R"("nested":"ignore")"), R"({"id":1,"lines":)" + lines + "}");
    EXPECT_EQ(
        first_item(R"("detail":[{"path":"/orders/{/id}/lines","items":"/data","paging":"cursor",
                            "next":"/next","into":"/lines"}])"),
        R"({"id":1,"lines":[1,2]})");
  }
}

TEST_F(DetailsTest, BusinessFieldsAreNotTakenForPaging) {
  const std::string item = R"({"more":true,"items":[],"route":{"items":[1],"next":"paint"}})";
  bodies_ = {{"/orders", "[" + item + "]"}};
  EXPECT_EQ(first_item(R"("id":"/id")"), item);
}

TEST_F(DetailsTest, AnItemWhoseDetailIsGoneHoldsUpNoOther) {
  bodies_ = {{"/orders", R"([{"id":1},{"id":2},{"id":3}])"},
             {"/orders/2", R"({"data":{"id":2,"total":5}})"},
             {"/orders/3", "429"}};
  const auto adapter = make(erp_, R"("poll":[{"type":"order","path":"/orders",
    "detail":[{"path":"/orders/{/id}","object":"/data"}]}])");
  const auto first = adapter->fetch("", 1).value();
  EXPECT_THAT(adapter->decode(first.messages.at(0)).error().message,
              HasSubstr(R"(GET /orders/1: status 404: {"time":"now"})"));
  inbox_.commit(first);
  EXPECT_THAT(read_pass(*adapter), HasSubstr("status 429"));
  EXPECT_EQ(inbox_.taken.rbegin()->second, R"({"id":2,"total":5})");
  bodies_["/orders/3"] = R"({"data":{}})";
  EXPECT_EQ(read_pass(*adapter), "");
  EXPECT_THAT(inbox_.order, ElementsAre("1", "2", "3"));
  EXPECT_EQ(inbox_.duplicates, 0U);
}

TEST_F(DetailsTest, ContentThatChangesUnderOneETagIsANewVersion) {
  bodies_ = {{"/orders", R"({"value":[{"id":1,"@odata.etag":"W/\"a=\"","lines":[4]}]})"}};
  first_item(R"("paging":"odata")");
  const std::string before = version_;
  bodies_ = {{"/orders", R"({"value":[{"id":1,"@odata.etag":"W/\"a=\"","lines":[9]}]})"}};
  first_item(R"("paging":"odata")");
  EXPECT_NE(version_, before);
  EXPECT_TRUE(integration::is_state_version(version_));
  EXPECT_EQ(integration::source_version(version_), "W/\"a=\"");
}

TEST_F(DetailsTest, FalseMayMeanEmpty) {
  bodies_ = {{"/orders", R"([{"phone":false,"active":false,"lines":[{"lot":false}]}])"}};
  EXPECT_EQ(first_item(R"("false_is_null":true,"booleans":["active"])"),
            R"({"phone":null,"active":false,"lines":[{"lot":null}]})");
}

}  // namespace
}  // namespace mainstay::adapters
