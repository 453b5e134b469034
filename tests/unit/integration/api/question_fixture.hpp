// A fixture for the tests of business queries. It models a plant with the warehouse W and a ledger
// of stock moves. The clock starts on 2023-11-14.
#pragma once

#include <initializer_list>
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "runtime/base/json.hpp"
#include "runtime/net/tls/digest.hpp"
#include "tests/unit/api/flow_fixture.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {

class QuestionTest : public FlowFixture {
 protected:
  QuestionTest() : FlowFixture{with_auth("root")} {
    for (const char* name : {"locations", "shipments", "order_responses", "production_orders",
                             "production_reports", "notes", "hub-purged"})
      backend.declare(name);
    backend.declare("stock_moves", R"({"kind":"ledger","ledger":
        {"dimensions":["item","lot","location","unit"],"scale":3}})");
    put("locations", "W", R"({"location":"W","type":"warehouse"})");
  }

  void put(const char* collection, const std::string& key, const std::string& value) {
    put_row(backend, collection, key, json::parse(value).value());
  }
  // Moves kilograms of item A. The entries are named m1, m2 and so on.
  void book(const char* quantity, const char* lot, const char* from, const char* to,
            const std::string& data = "{}", const char* more = "") {
    const auto posted =
        post("/v1/collections/stock_moves/entries",
             fmt::format(R"({{"id":"m{}","quantity":"{}","item":"A","lot":"{}","unit":"KG",
            "from":{{"location":"{}"}},"to":{{"location":"{}"}},"data":{}{}}})",
                         ++entries, quantity, lot, from, to, data, more),
             caller);
    EXPECT_EQ(posted.status, 201) << posted.body.view();
  }
  void ship(const char* number, const char* status, const char* customer, const char* lines) {
    put("shipments", number,
        fmt::format(R"({{"shipment":"{}","status":"{}","customer":"{}","order":"O","lines":[{}]}})",
                    number, status, customer, lines));
  }
  // Archives and purges one record, as `mainstay purge --key` does.
  void purge(const std::string& collection, const std::string& key) {
    backend.cluster_view.cluster_version = 5;
    const std::string target = "/v1/collections/" + collection + "/purge";
    const std::string body = R"({"any_status":true,"key":")" + key + '"';
    const auto plan = post(target, body + "}", caller);
    const std::string lines = at(plan, "/parts/0/lines");
    ASSERT_NE(lines, "") << plan.body.view();
    const auto done =
        post(target, body + R"(,"archived":")" + tls::sha256_hex(lines) + "\"}", caller);
    ASSERT_EQ(done.status, 200) << done.body.view();
  }

  http::Response query(const std::string& target) {
    return ask(http::Method::get, "/v1/" + target, "", caller);
  }
  // Runs the query and returns the given fields of each item in `list`, formatted like "A 1;B 2;".
  std::string rows(const std::string& target, std::initializer_list<const char*> fields,
                   const char* list = "rows") {
    const auto response = query(target);
    EXPECT_EQ(response.status, 200) << response.body.view();
    std::string all;
    for (int row = 0; !at(response, fmt::format("/{}/{}", list, row)).empty(); ++row) {
      for (const char* field : fields)
        all += at(response, fmt::format("/{}/{}/{}", list, row, field)) + " ";
      all.back() = ';';
    }
    return all;
  }
  std::string gaps(const std::string& target) { return rows(target, {"code", "names"}, "gaps"); }
  std::string stock(const std::string& more) {
    return rows("stock?" + more, {"location", "quantity"});
  }
  std::string progress() { return rows("orders", {"progress", "percent"}); }
  std::string notes(const std::string& more) {
    return rows("collections/notes/records?" + more, {"key"}, "records");
  }
  std::string csv(const std::string& target) {
    const std::string file{query(target + "format=csv").body.view()};
    EXPECT_TRUE(file.starts_with("\xEF\xBB\xBF")) << file;
    return file.substr(3);
  }

  Fields caller{{"Authorization", "Bearer root"}};
  int entries = 0;
};

}  // namespace mainstay::api
