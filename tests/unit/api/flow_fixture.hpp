// A test fixture with a node that has two healthy adapters. Adapter wms receives orders, and
// adapter erp exports them.
#pragma once

#include <gmock/gmock.h>

#include "runtime/api/times.hpp"
#include "runtime/net/http/target.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {

class FlowFixture : public testing::Test, protected ApiFixture {
 protected:
  explicit FlowFixture(const ApiOptions& options = with_definitions()) : ApiFixture{options} {
    for (const auto& each : integration::hub_collections())
      backend.declare(each.name, each.declaration);
    backend.declare("orders");
    placement::Node node{1, "b", false, {}, {}};
    const auto definitions = hub_definitions();
    for (const auto& definition : definitions->usable) {
      node.candidates.push_back({definition->name, "json", definition->hash, false, "", ""});
      const placement::Placement placed{definition->name, 1, "b", 1, false, 0, ""};
      put_row(backend, integration::hub::adapters, definition->name,
              to_value(placement::adapters, placed));
    }
    put_row(backend, integration::hub::nodes, "1", to_value(placement::adapters, node));
  }

  std::string now() const { return time_text(sys::millis_of(clock.wall())); }

  // Stores a dead letter like the one that the hub creates when the mapping rejects an inbound
  // message. Such a dead letter has no trace ID.
  integration::LetterRow park(const std::string& id, const std::string& body,
                              const std::string& reason) {
    integration::LetterRow row;
    row.adapter = "wms", row.direction = "in", row.id = row.subject = id, row.type = "order";
    row.kind = "refused", row.reason = reason, row.body = body, row.first = row.last = now();
    save(row);
    return row;
  }
  void save(const integration::LetterRow& row) {
    put_row(backend, integration::hub::letters,
            integration::letter_key(row.adapter, row.direction, row.id), to_value(row));
  }

  // Returns the JSON text at `pointer` in the response body, or an empty string if there is none. A
  // string value is returned without its quotes.
  static std::string at(const http::Response& response, const std::string& pointer) {
    const json::Value body = json::parse(response.body.view()).value();
    const json::Value* found = json::find(body, pointer);
    if (found == nullptr) return "";
    return found->is(json::Type::string) ? found->text() : json::to_text(*found);
  }
  http::Response get(const std::string& target) { return ask(http::Method::get, target); }
  http::Response post(const std::string& target, const std::string& body = "",
                      const Fields& fields = {}) {
    return ask(http::Method::post, target, body, fields);
  }
  std::string audit_trail() {
    return std::string{get("/v1/collections/_audit/records").body.view()};
  }
};

}  // namespace mainstay::api
