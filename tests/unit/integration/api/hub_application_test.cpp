// Tests how the hub's routes fit in with those of the runtime.
#include "runtime/integration/api/hub_application.hpp"

#include <gmock/gmock.h>

#include "tests/unit/api/callers.hpp"

namespace mainstay::api {
namespace {

// The router takes the first pattern that matches, and "{name}" is a valid segment of a path.
TEST(HubAsApplication, NoRouteHidesAnother) {
  const ApiFixture node;
  const std::vector<std::string> patterns = node.router.patterns();
  for (std::size_t at = 0; at < patterns.size(); ++at)
    EXPECT_EQ(node.router.find(patterns[at]), at) << patterns[at];
}

TEST(HubAsApplication, OnlyACanonicalCollectionIsOfferedItsStandardDeclaration) {
  ApiFixture node;
  const auto detail = [&node](const std::string& name) {
    return ApiFixture::text_of(node.ask(http::Method::get, "/v1/collections/" + name + "/records"),
                               "detail");
  };
  EXPECT_EQ(detail("orders"),
            "there is no collection 'orders'. For the hub's canonical records, run `mainstay "
            "collection declare orders --standard`. Otherwise, declare it with PUT "
            "/v1/collections/orders");
  EXPECT_EQ(detail("doors"),
            "there is no collection 'doors'. Declare it with PUT /v1/collections/doors");
}

TEST(HubAsApplication, AnErasureNeedsATokenForAllCollections) {
  ApiFixture node{with_auth("root")};
  const auto limited = new_caller(node.backend, Role::admin, {{"orders", "wms-*"}});
  EXPECT_EQ(node.ask(http::Method::post, "/v1/erase", R"({"text":"Ann Example"})", limited).status,
            403);
}

}  // namespace
}  // namespace mainstay::api
