#include <regex>

#include <gmock/gmock.h>

#include "tests/unit/api/callers.hpp"

namespace mainstay::api {
namespace {

class IdentityTest : public testing::Test, protected ApiFixture {
 protected:
  IdentityTest() : ApiFixture{with_auth("bootstrap")} {}

  boost::json::object identity(const Fields& caller, const std::string& query = "") {
    return body_of(ask(http::Method::get, "/v1/identity" + query, "", caller));
  }
};

TEST_F(IdentityTest, ACallerIsDescribedWithoutAQuorum) {
  const Fields caller = new_caller(backend, Role::writer, {{"orders", "wms-*"}});
  backend.refusal = Error{Errc::deadline_exceeded, "no quorum"};
  const auto own = identity(caller);
  EXPECT_EQ(own.at("name"), "night-shift");
  EXPECT_EQ(own.at("role"), "writer");
  EXPECT_EQ(own.at("collections"), boost::json::parse(R"(["orders","wms-*"])"));
  EXPECT_EQ(own.at("expires"), "2036-01-01T00:00:00.000Z");
  const auto& drain = own.at("permissions").at("POST /v1/nodes/{node}/drain");
  EXPECT_EQ(drain.at("allowed"), false);
  EXPECT_EQ(drain.at("reason"), "role");
  EXPECT_EQ(drain.at("role"), "operator");
  EXPECT_TRUE(identity({{"Authorization", "Bearer bootstrap"}}).at("collections").is_null());
}

TEST_F(IdentityTest, GrantsAreCheckedForTheCollectionThatIsAskedAbout) {
  const Fields caller = new_caller(backend, Role::writer, {{"wms-*"}});
  const auto put = [&](const std::string& collection) {
    return identity(caller, "?collection=" + collection)
        .at("permissions")
        .at("PUT /v1/collections/{collection}/records/{key}");
  };
  EXPECT_EQ(put("wms-in").at("allowed"), true);
  EXPECT_EQ(put("orders").at("reason"), "collection");
  EXPECT_EQ(put("_audit").at("allowed"), false);
}

// For each route, the test keeps granting the collection that is reported as missing, until no
// grant is missing.
TEST_F(IdentityTest, ThePermissionsAgreeWithEveryHandler) {
  const std::regex capture{R"(\{[a-z]+\})"};
  for (const Access& access : access_table(*hub_application())) {
    const std::string pattern{access.pattern};
    const std::string route = std::string{to_string(access.method)} + " " + pattern;
    const std::string target = std::regex_replace(
        std::regex_replace(pattern, std::regex{R"(\{letter\})"}, "in%2Fa"), capture, "1");
    for (std::vector<std::string> grants{"1"};;) {
      const Fields caller = new_caller(backend, Role::operating, grants);
      const auto permission = identity(caller).at("permissions").at(route).as_object();
      const auto answers = begin(access.method, target, "", caller)->answers;
      const int status = answers.empty() ? 0 : answers.front().status;
      // A handler may reject the empty body before it checks the grants.
      if (status != 400) {
        EXPECT_EQ(permission.at("allowed").as_bool(), status != 403)
            << route << " with " << testing::PrintToString(grants);
      }
      if (!permission.contains("collection")) break;
      grants.emplace_back(permission.at("collection").as_string());
    }
  }
}

TEST(IdentityWithoutAuthTest, EveryCallerIsAnAdmin) {
  ApiFixture node;
  const auto own = ApiFixture::body_of(node.ask(http::Method::get, "/v1/identity"));
  EXPECT_EQ(own.at("role"), "admin");
  EXPECT_EQ(own.at("auth_enabled"), false);
}

}  // namespace
}  // namespace mainstay::api
