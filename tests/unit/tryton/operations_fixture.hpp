// A test fixture with a fake Tryton ERP that implements the workflows of its documents. The test
// parameter selects whether the ERP loses responses.
#pragma once

#include <fmt/format.h>

#include "actors/adapters/tryton/effects.hpp"
#include "tests/actor/adapters/tryton/fake_tryton.hpp"

namespace mainstay::adapters::tryton {

using integration::Verdict;
using testing::HasSubstr;
using Texts = std::vector<std::string>;

class TrytonOperations : public testing::TestWithParam<bool> {
 protected:
  TrytonOperations() {
    erp_.put("product.product", R"({"id":3,"code":"BRASS",
      "default_uom.":{"id":1,"symbol":"kg","digits":2}})");
    erp_.put("product.uom", R"({"id":1,"symbol":"kg","digits":2,"category":1,"factor":1.0})");
    erp_.put("product.uom", R"({"id":2,"symbol":"g","digits":2,"category":1,"factor":0.001})");
    erp_.put("product.uom", R"({"id":3,"symbol":"m","digits":2,"category":2,"factor":1.0})");
    erp_.put("stock.location", R"({"id":4,"code":"A"})");
    erp_.put("stock.location", R"({"id":5,"code":"B"})");
    erp_.put("stock.location", R"({"id":6,"type":"warehouse"})");
    workflow(
        "stock.move",
        {{"draft", "assigned", "draft"}, {"assign", "draft", "assigned"}, {"do", "draft", "done"}});
  }

  struct Transition {
    std::string button, from, to;
  };
  void workflow(const std::string& model, const std::vector<Transition>& transitions) {
    for (const Transition& step : transitions)
      on(model, step.button, [this, model, step](const json::Array& given, const Value&) {
        for (const Value& id : given[0].items()) {
          const Value row = row_of(model, id);
          EXPECT_EQ(text_at(row, "/state"), step.from) << model << " " << step.button;
          erp_.set_unlocked(model, id_of(row), "state", text(step.to));
        }
        return "true";
      });
    on(model, "write", [this, model](const json::Array& given, const Value&) {
      write(model, row_of(model, given[0].items().at(0)), given[1]);
      return "null";
    });
    if (GetParam()) erp_.lose_answer_to("model." + model + ".create");
  }
  void on(const std::string& model, const std::string& name, FakeTryton::Method method) {
    erp_.on("model." + model + "." + name, std::move(method));
    if (GetParam()) erp_.lose_answer_to("model." + model + "." + name);
  }
  void answer(const std::string& method, const std::string& result) {
    erp_.on("model." + method, [result](const json::Array&, const Value&) { return result; });
  }
  Value row_of(const std::string& model, const Value& id) {
    return erp_.found_unlocked(model, {clause("id", "=", id), {}, {}, {}}).items().at(0);
  }
  // Implements Tryton's `write` method. An array value is a list of One2Many actions (add, delete,
  // write, copy or create) on the linked stock moves.
  void write(const std::string& model, Value row, const Value& values) {
    for (const auto& [name, value] : values.members()) {
      if (!value.is(json::Type::array))
        row.set(name, value);
      else
        for (const Value& action : value.items()) act(row.find(name)->items(), action.items());
    }
    erp_.put_unlocked(model, std::move(row));
  }
  void act(json::Array& linked, const json::Array& action) {
    const std::string& verb = action[0].text();
    for (const Value& item : action[1].items()) {
      if (verb == "add") linked.push_back(item);
      if (verb == "delete") std::erase(linked, item);
      if (verb == "write") write("stock.move", row_of("stock.move", item), action[2]);
      if (verb == "copy") {
        Value copy = row_of("stock.move", item);
        copy.set("id", linked.emplace_back(integer(++last_move_)));
        write("stock.move", std::move(copy), action[2]);
      }
      if (verb != "create") continue;
      linked.push_back(integer(++last_move_));
      write("stock.move", object({{"id", linked.back()}, {"state", text("draft")}}), item);
    }
  }
  void add_move(std::string_view patch) {
    Value row = json_of(R"({"product":3,"uom":1,"uom.":{"digits":2},"quantity":10,"state":"draft",
      "from_location":8,"to_location":9})");
    json::merge(row, json_of(patch));
    erp_.put("stock.move", json::to_text(row));
  }

  void plan_shipment() {
    workflow("stock.shipment.out", {{"wait", "draft", "waiting"},
                                    {"assign_try", "waiting", "assigned"},
                                    {"pick", "assigned", "picked"},
                                    {"pack", "picked", "packed"},
                                    {"done", "packed", "done"}});
    erp_.put("sale.sale", R"({"id":1,"number":"S","shipments":[1]})");
    erp_.put("stock.shipment.out", R"({"id":1,"number":"9","state":"draft","_timestamp":"17.5",
      "outgoing_moves":[1,2],"inventory_moves":[3,4]})");
    add_move(R"({"id":1})");
    add_move(R"({"id":2})");
    add_move(R"({"id":3,"origin":"stock.move,1","state":"assigned"})");
    add_move(R"({"id":4,"origin":"stock.move,2"})");
  }
  void plan_mixed_shipment() {
    plan_shipment();
    add_move(R"({"id":2,"uom":2,"quantity":500})");
    add_move(R"({"id":4,"uom":2,"quantity":500,"origin":"stock.move,2"})");
  }
  void plan_purchase() {
    workflow("stock.shipment.in", {{"receive", "draft", "received"}, {"done", "received", "done"}});
    on("stock.shipment.in", "create", [this](const json::Array& given, const Value&) {
      EXPECT_EQ(++receipts_, 1);
      write("stock.shipment.in",
            json_of(R"({"id":1,"state":"draft","incoming_moves":[],"inventory_moves":[3]})"),
            given[0].items().at(0));
      erp_.set_unlocked("stock.shipment.in", 1, "warehouse_input", integer(input_));
      erp_.set_unlocked("stock.shipment.in", 1, "warehouse_storage", integer(9));
      return "[1]";
    });
    erp_.put("purchase.purchase", R"({"id":1,"number":"P","party":7,"warehouse":6})");
    add_move(R"({"id":1,"purchase":1,"shipment":"stock.shipment.in,99"})");
    add_move(R"({"id":2,"purchase":1})");
    add_move(R"({"id":3})");
  }
  // Sets up a purchase with two lines, one of them in grams. Receiving the shipment creates an
  // inventory move as a copy of each incoming move.
  void plan_mixed_purchase(Id in_grams) {
    plan_purchase();
    add_move(R"({"id":4,"purchase":1})");
    erp_.set("stock.move", in_grams, "uom", integer(2));
    erp_.set("stock.move", in_grams, "quantity", integer(500));
    on("stock.shipment.in", "receive", [this](const json::Array&, const Value&) {
      Ids copies;
      for (const Id id : ids_at(row_of("stock.shipment.in", integer(1)), "incoming_moves"))
        write("stock.move", row_of("stock.move", integer(id)),
              object({{"id", integer(copies.emplace_back(id + 10))},
                      {"origin", text(fmt::format("stock.move,{}", id))}}));
      erp_.set_unlocked("stock.shipment.in", 1, "state", text("received"));
      erp_.set_unlocked("stock.shipment.in", 1, "inventory_moves", ids(copies));
      return "null";
    });
  }
  void plan_production() {
    workflow("production", {{"wait", "draft", "waiting"},
                            {"assign_try", "waiting", "assigned"},
                            {"run", "assigned", "running"},
                            {"done", "running", "done"}});
    erp_.put("production", R"({"id":1,"number":"M","state":"draft","product":3,"quantity":10,
      "outputs":[1,2],"works":[]})");
    add_move(R"({"id":1,"product":77,"quantity":1})");  // A by-product.
    add_move(R"({"id":2,"currency":1,"unit_price":"2.50"})");
  }
  void plan_count() {
    workflow("stock.inventory",
             {{"complete_lines", "draft", "draft"}, {"confirm", "draft", "done"}});
  }

  // Applies the outbound operation, and retries it while its outcome is unknown. Then applies it
  // once more to check that it is idempotent. Returns the result's detail text.
  std::string run(const std::string& type, std::string_view document,
                  Verdict expected = Verdict::done) {
    const integration::Effect effect{
        .key = key_, .type = type, .subject = "", .document = json_of(document), .attempt = 1};
    auto result = effects_.apply(effect);
    for (int i = 0; i < 20 && result.verdict == Verdict::unknown; ++i)
      result = effects_.apply(effect);
    EXPECT_EQ(result.verdict, expected) << result.detail;
    EXPECT_EQ(effects_.apply(effect).verdict, expected);
    EXPECT_EQ(effects_.lookup(effect).value().has_value(), expected == Verdict::done);
    return result.detail;
  }
  std::string refusal(const std::string& type, std::string_view document) {
    return run(type, document, Verdict::refused);
  }
  std::string stored(const std::string& model) {
    EXPECT_EQ(erp_.rows(model), 1U);
    return json::canonical_text(rpc_.read(model, {1}, {}).value().at(0));
  }
  // Returns each linked move as "quantity from>to", followed by the value of `field`.
  Texts moves(const std::string& model, const std::string& link, const std::string& field) {
    Texts all;
    for (const Id id : ids_at(json_of(stored(model)), link)) {
      const auto at = [&](const std::string& name) { return erp_.text("stock.move", id, name); };
      all.push_back(fmt::format("{} {}>{} {}", std::stod(at("quantity")), at("from_location"),
                                at("to_location"), at(field)));
    }
    return all;
  }

  std::string key_ = "K";
  Id last_move_ = 100;
  Id input_ = 8;
  int receipts_ = 0;
  FakeTryton erp_;
  JsonRpc rpc_{erp_.options(), sys::system_clock()};
  Effects effects_{rpc_, {}};
};

}  // namespace mainstay::adapters::tryton
