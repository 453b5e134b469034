// Implements the Tryton adapter's "order" operation, which creates and confirms a sales order. The
// functions are members of Effects (effects.hpp), and an Effect is one outbound operation. They
// use:
//
//   rpc_              the client that calls the ERP
//   sale              the name of Tryton's model for a sales order
//   reference()       the text that identifies the operation in the ERP
//   find()            finds the record that carries that text
//   lines_of()        resolves the document's lines to Tryton IDs, as Line objects
//   is_over()         tests whether the order has reached its target state
//   clause(), list()  build a Tryton search filter
#include "actors/adapters/tryton/effect_documents.hpp"
#include "actors/adapters/tryton/effects.hpp"

namespace mainstay::adapters::tryton {

using integration::Effect;
using json::Type;
using json::Value;

// Creates the order unless an earlier attempt has done so. It then advances the order's workflow
// from its current state, through "draft" and "quotation", until it is confirmed. press() performs
// one workflow transition.
Effects::Receipt Effects::enter_order(const Effect& effect) {
  TRY_ASSIGN(auto order, find(sale, effect));
  if (!order) {
    TRY_ASSIGN(Value values, order_values(effect));
    TRY_ASSIGN(order, rpc_.create(sale, std::move(values)));
  }
  for (std::size_t step = 0; step < steps_max; ++step) {
    TRY_ASSIGN(const std::string state, state_of(sale, *order));
    if (is_over("order", state)) return receipt_of(sale, *order);
    if (state == "draft") {
      TRY(rpc_.press(sale, "quote", {*order}));
    } else if (state == "quotation") {
      TRY(rpc_.press(sale, "confirm", {*order}));
    } else {
      return fail(Errc::forbidden, "the order is " + state + " in the ERP");
    }
  }
  return fail(Errc::conflict,
              "the order is still not confirmed in the ERP after several attempts to confirm it");
}

// Returns the field values for creating the sales order. Tryton's on_change method returns the
// fields that a form would fill in after a change. Here it derives the addresses and the payment
// term from the customer ("party").
Result<Value> Effects::order_values(const Effect& effect) {
  const Value& document = effect.document;
  TRY_ASSIGN(const std::string customer, required(document, "/customer"));
  TRY_ASSIGN(const Id party,
             find_exactly_one("party.party", list({clause("code", "=", text(customer))}),
                              "customer " + customer));
  TRY_ASSIGN(const Id company, rpc_.company());
  TRY_ASSIGN(const json::Array companies, rpc_.read("company.company", {company}, {"currency"}));
  Id currency = companies.empty() ? 0 : id_at(companies[0], "currency");
  if (const std::string code = text_at(document, "/currency"); !code.empty()) {
    TRY_ASSIGN(currency,
               find_exactly_one("currency.currency", list({clause("code", "=", text(code))}),
                                "currency " + code));
  }
  Value head = object(
      {{"party", integer(party)}, {"company", integer(company)}, {"currency", integer(currency)}});
  TRY_ASSIGN(const Value derived, rpc_.call(sale, "on_change", {head, list({text("party")})}));
  // The response is either the object with the derived fields, or a list that starts with it.
  const Value* changed =
      derived.is(Type::array) && !derived.items().empty() ? &derived.items()[0] : &derived;
  for (const std::string_view name : {"invoice_address", "shipment_address", "payment_term"})
    if (const Id id = id_at(*changed, name); id != 0) head.set(std::string{name}, integer(id));
  if (head.find("payment_term") == nullptr) {
    TRY_ASSIGN(const Ids terms, rpc_.search("account.invoice.payment_term", Value::array(), 1));
    if (!terms.empty()) head.set("payment_term", integer(terms[0]));
  }
  TRY_ASSIGN(const Ids warehouses,
             rpc_.search("stock.location", list({clause("type", "=", text("warehouse"))}), 1));
  if (!warehouses.empty()) head.set("warehouse", integer(warehouses[0]));
  TRY_ASSIGN(const std::vector<Line> lines, lines_of(document, ""));
  const json::Array given = lines_in(document);
  Value rows = Value::array();
  for (std::size_t i = 0; i < lines.size(); ++i) {
    TRY_ASSIGN(Value row, order_line(head, lines[i], given[i]));
    row.set("sequence", integer(static_cast<std::int64_t>(i + 1) * 10));
    rows.items().push_back(std::move(row));
  }
  head.set("reference", text(reference(effect)));
  // The method "order" makes the ERP create the invoice and the shipment when it processes the
  // order.
  head.set("invoice_method", text("order"));
  head.set("shipment_method", text("order"));
  if (const std::string words = text_at(document, "/customer_reference"); !words.empty())
    head.set("description", text(words));
  TRY(set_date(head, "sale_date", document));
  // Tryton changes a list field through commands. ["create", rows] adds the rows to the order.
  head.set("lines", list({list({text("create"), std::move(rows)})}));
  return head;
}

// Returns the field values of one order line. If the document gives no price, the ERP's on_change
// method supplies it.
Result<Value> Effects::order_line(const Value& head, const Line& line, const Value& given) {
  Value values = object({{"type", text("line")},
                         {"product", integer(line.product)},
                         {"quantity", quantity(line.quantity)},
                         {"unit", integer(line.unit)}});
  if (const std::string price = text_at(given, "/price"); !price.empty()) {
    TRY_ASSIGN(const Decimal exact, Decimal::parse(price));
    values.set("unit_price", money(exact));
    return values;
  }
  // The "_parent_sale" fields stand in for the order, which does not exist yet.
  Value asked = values;
  asked.set("sale", Value{});
  asked.set("_parent_sale.party", integer(id_at(head, "party")));
  asked.set("_parent_sale.currency", integer(id_at(head, "currency")));
  TRY_ASSIGN(const Value derived, rpc_.call("sale.line", "on_change",
                                            {asked, list({text("product"), text("quantity")})}));
  const Value* changed =
      derived.is(Type::array) && !derived.items().empty() ? &derived.items()[0] : &derived;
  const std::string price = text_at(*changed, "/unit_price");
  if (price.empty())
    return fail(Errc::invalid_argument, "the ERP has no price for " + line.item +
                                            ", and the order does not specify a price");
  TRY_ASSIGN(const Decimal exact, Decimal::parse(price));
  values.set("unit_price", money(exact));
  return values;
}

}  // namespace mainstay::adapters::tryton
