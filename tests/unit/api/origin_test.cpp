#include "runtime/api/origin.hpp"

#include <gtest/gtest.h>

#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

class OriginTest : public testing::Test, protected ApiFixture {
 protected:
  int fence(Fields fields) {
    fields.emplace_back("Host", "plant:7400");
    return ask(http::Method::post, "/v1/operations/a/fence", "", fields).status;
  }
};

TEST_F(OriginTest, AnotherPageCanUseNoRouteThatChangesSomething) {
  const Fields page{{"Origin", "http://plant:8080"}, {"Sec-Fetch-Site", "same-site"}};
  for (const Access& row : access_table(*hub_application()))
    EXPECT_EQ(ask(row.method, std::string{row.pattern} + "?x=1", "", page).status == 403,
              row.method != http::Method::get)
        << row.pattern;
  EXPECT_TRUE(backend.commands.empty());
}

TEST_F(OriginTest, TheOriginDecidesIfTheBrowserNamesNoSite) {
  for (const char* origin : {"null", "http://plant", "http://plant:74000", "http://myplant:7400"})
    EXPECT_EQ(fence({{"Origin", origin}, {"Content-Type", "text/plain; application/json"}}), 403)
        << origin;
  EXPECT_EQ(fence({{"Origin", "http://Plant:7400"}}), 200);
}

TEST_F(OriginTest, ProgramsAndPagesBehindAProxyAreServed) {
  EXPECT_EQ(fence({}), 200);
  for (const auto& field : Fields{{"Sec-Fetch-Site", "same-origin"},
                                  {"Mainstay-Console", "1"},
                                  {"Content-Type", "application/json"},
                                  {"X-Forwarded-Host", "portal"}})
    EXPECT_EQ(fence({{"Origin", "http://portal"}, field}), 200) << field.first;
  EXPECT_EQ(fence({{"Sec-Fetch-Site", "cross-site"}, {"Authorization", "Bearer any"}}), 200);
  EXPECT_EQ(fence({{"Sec-Fetch-Site", "cross-site"}, {"Authorization", "Basic YTpi"}}), 403)
      << "a browser adds a proxy's login by itself";
}

TEST_F(OriginTest, AnotherPageIsServedOnlyAfterAPreflight) {
  Fields page{{"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Mode", "cors"}};
  EXPECT_EQ(fence(page), 403);
  page.emplace_back("Content-Type", "application/json");
  EXPECT_EQ(fence(page), 200);
}

}  // namespace
}  // namespace mainstay::api
