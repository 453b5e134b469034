// A test fixture with the API of node 2 in a healthy three-node cluster. Authentication is enabled,
// and one adapter has problems.
#pragma once

#include <gmock/gmock.h>

#include "tests/unit/api/fake_backend.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/operations/doctor/three_nodes.hpp"

namespace mainstay::api {

class SurveyedCluster : public ::testing::Test, protected ApiFixture {
 protected:
  SurveyedCluster() : ApiFixture{with_auth("bootstrap")} {
    backend.declare("orders");
    fill_hub(backend);
    backend.reports = doctor::healthy_reports(clock.monotonic());
    backend.cluster_view = doctor::healthy_report(2).view;
  }

  // Switches to a reader token that is limited to the collection "orders".
  void use_limited_token() {
    token = text_of(send(http::Method::post, "/v1/tokens",
                         R"({"name":"limited","role":"reader","collections":["orders"]})"),
                    "token");
  }
  http::Response send(http::Method method, const std::string& target,
                      const std::string& body = "") {
    return ask(method, target, body, {{"Authorization", "Bearer " + token}});
  }
  static std::string at(const http::Response& response, const char* pointer) {
    const json::Value body = json::parse(response.body.view()).value();
    const json::Value* value = json::find(body, pointer);
    return value == nullptr ? "absent" : json::to_text(*value);
  }

  std::string token = "bootstrap";
};

}  // namespace mainstay::api
