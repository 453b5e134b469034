// Tests the API without an application, and with one that is not the integration hub.
#include "runtime/api/application.hpp"

#include <gmock/gmock.h>

#include "runtime/api/context.hpp"
#include "tests/unit/api/callers.hpp"

namespace mainstay::api {
namespace {

class DoorApplication final : public Application {
 public:
  void add_routes(Routes& routes) const override {
    routes.add(http::Method::post, "/v1/door",
               [](const CallPtr& call) { call->answer(http::json_response(200, "{}")); });
  }
  std::span<const Access> access_table() const override { return access_; }
  std::span<const GrantRule> grant_rules() const override { return grants_; }
  std::string how_to_declare(const std::string&) const override { return "Knock first"; }

 private:
  const std::vector<Access> access_{{http::Method::post, "/v1/door", Role::operating}};
  const std::vector<GrantRule> grants_{{"/v1/door", {"keys"}}};
};

TEST(ApiApplication, TheRuntimeServesItsRoutesWithoutOne) {
  ApiOptions options;
  options.auth_enabled = false;
  ApiFixture node{options};
  node.backend.declare("orders");
  EXPECT_EQ(node.router.routes().size(), access_table(*options.application).size());
  EXPECT_EQ(node.ask(http::Method::get, "/v1/adapters").status, 404);
  EXPECT_EQ(node.ask(http::Method::put, a1, "{}").status, 201);
  const std::string list = "/v1/collections/orders/records";
  EXPECT_EQ(ApiFixture::body_of(node.ask(http::Method::get, list + "?count=true")).at("count"), 1);
  EXPECT_EQ(ApiFixture::problem_of(node.ask(http::Method::get, list + "?format=csv")),
            "unsupported");
}

TEST(ApiApplication, ItsRoutesAreGuardedAndDescribedLikeThoseOfTheRuntime) {
  ApiOptions options;
  options.application = std::make_shared<const DoorApplication>();
  ApiFixture node{options};
  const auto writer = new_caller(node.backend, Role::writer);
  const auto limited = new_caller(node.backend, Role::operating, {{"orders", "wms-*"}});
  EXPECT_EQ(node.ask(http::Method::post, "/v1/door").status, 401);
  EXPECT_EQ(node.ask(http::Method::post, "/v1/door", "", writer).status, 403);
  EXPECT_EQ(node.ask(http::Method::post, "/v1/door", "", limited).status, 200);
  const auto shown = ApiFixture::body_of(node.ask(http::Method::get, "/v1/identity", "", limited));
  EXPECT_EQ(shown.at("permissions").at("POST /v1/door").at("collection"), "keys");
  EXPECT_EQ(ApiFixture::text_of(node.ask(http::Method::get, a1, "", writer), "detail"),
            "there is no collection 'orders'. Knock first");
}

}  // namespace
}  // namespace mainstay::api
