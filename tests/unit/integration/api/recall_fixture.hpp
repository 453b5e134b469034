// A fixture that books the moves and documents of lots, and formats the fields of their recalls.
#pragma once

#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/unit/integration/api/question_fixture.hpp"

namespace mainstay::api {

class RecallTest : public QuestionTest {
 protected:
  struct Goods {
    const char* quantity;
    const char* lot;
    const char* item = "A";
    const char* unit = "KG";
  };

  void enter(const std::string& fields) {
    const auto posted = post("/v1/collections/stock_moves/entries",
                             fmt::format(R"({{"id":"m{}",{}}})", ++entries, fields), caller);
    EXPECT_EQ(posted.status, 201) << posted.body.view();
  }
  // Posts a stock move dated `day`. `more` holds additional JSON fields for the entry's data, each
  // preceded by a comma.
  void move(const Goods& goods, const char* from, const char* to, const char* reason,
            const std::string& more = "") {
    enter(fmt::format(R"("quantity":"{}","item":"{}","lot":"{}","unit":"{}",
        "from":{{"location":"{}"}},"to":{{"location":"{}"}},
        "data":{{"reason":"{}","time":"{}T08:00:00Z"{}}})",
                      goods.quantity, goods.item, goods.lot, goods.unit, from, to, reason, day,
                      more));
  }
  static std::string of_job(const char* job) {
    return fmt::format(R"(,"production_order":"{}")", job);
  }
  void buy(const Goods& goods) { move(goods, "SUPPLIER", "W", "receipt"); }
  void use(const Goods& goods, const char* job) {
    move(goods, "W", "PRODUCTION", "consumption", of_job(job));
  }
  void make(const Goods& goods, const char* job) {
    move(goods, "PRODUCTION", "W", "production", of_job(job));
  }
  // Stores a shipment of `goods`. `key` is the shipment's number, optionally prefixed with a system
  // name and a slash.
  void list(const std::string& key, const char* customer, const Goods& goods,
            const std::string& more = "") {
    put("shipments", key,
        fmt::format(R"({{"shipment":"{}","status":"shipped","customer":"{}",
            "shipped_at":"{}T08:00:00Z",
            "lines":[{{"item":"{}","lot":"{}","shipped":"{}","unit":"{}"}}]{}}})",
                    key.substr(key.find('/') + 1), customer, day, goods.item, goods.lot,
                    goods.quantity, goods.unit, more));
  }
  void deliver(const char* number, const char* customer, const Goods& goods, const char* from = "W",
               const char* to = "CUSTOMER") {
    list(number, customer, goods);
    move(goods, from, to, "ship", fmt::format(R"(,"shipment":"{}")", number));
  }
  static std::string material(const Goods& goods) {
    return fmt::format(R"([{{"item":"{}","lot":"{}","quantity":"{}","unit":"{}"}}])", goods.item,
                       goods.lot, goods.quantity, goods.unit);
  }
  void plan(const char* job, const char* status, const Goods& input, const char* more = "") {
    put("production_orders", job,
        fmt::format(R"({{"order":"{}","item":"P","status":"{}","inputs":{}{}}})", job, status,
                    material(input), more));
  }
  void report(const char* job, const Goods& input) {
    put("production_reports", job,
        fmt::format(R"({{"order":"{}","time":"{}T08:00:00Z","consumed":{}}})", job, day,
                    material(input)));
  }

  std::string lots(const std::string& lot = "L") { return at(query("recall?lot=" + lot), "/lots"); }
  std::string doubts(const std::string& lot = "L") { return gaps("recall?lot=" + lot); }
  std::string lines() { return rows("recall?lot=L", {"key", "customer", "lot", "quantity"}); }
  std::string remainders() { return rows("recall?lot=L", {"code", "quantity"}, "remainders"); }
  std::string totals() {
    return rows("recall?lot=L", {"lot", "shipped", "returned", "on_hand"}, "totals");
  }
  std::string customers() {
    return rows("recall?lot=L", {"customer", "totals/0/shipped", "totals/0/returned"}, "customers");
  }

  std::string day = "2023-06-01";
};

}  // namespace mainstay::api
