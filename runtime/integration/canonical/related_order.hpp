// Finds the order that a shipment, a receipt or an order response (the "document") refers to.
// Several systems can each have a record of that order, with different numbers. For example, a
// customer's order 4711 may be S001 in the ERP. RelatedOrder therefore also finds the record that
// belongs to the "receiver", which is the external system that the document will be sent to. A Fact
// is a record with its key. The code only reads the given view.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/integration/canonical/from_facts.hpp"

namespace mainstay::integration {

// Returns "supplier" for purchase orders and receipts, and otherwise "customer".
const char* party_field(std::string_view collection);

class RelatedOrder {
 public:
  // `number` is the number of an order that `document` refers to. `receiver` is the name of an
  // adapter.
  RelatedOrder(const record::StateReader& view, std::string_view collection, const Fact& document,
               const std::string& number, const std::string& receiver);

  // Returns the receiver's own record of the order, or else the record that the document refers to.
  // Returns null if neither exists.
  const Fact* order() const { return own_ ? &*own_ : named_ ? &*named_ : nullptr; }
  // Returns the reason why order() is null.
  const std::string& absence() const { return absence_; }
  // The line of order() that a line of the document fulfills. Errors: not_found.
  Result<const json::Value*> line_for(const json::Value& line) const;
  // Returns whether a line for which line_for() fails may still belong to some line of order().
  bool may_be_ordered(const json::Value& line) const;
  // Returns whether the line is an addition to the ordered goods, such as a pallet. is_extra_line()
  // gives the rules.
  bool is_extra(const json::Value& document, const json::Value& line) const;

  // Returns whether the receiver has a "namesake" of the order. That is the receiver's order with
  // the number that the customer gave this order, but with a different customer code.
  bool has_namesake() const { return namesake_.has_value(); }
  // Treats the order that has_namesake() reports as the receiver's own record of this order.
  // party() does not change.
  void adopt_namesake();

  // party() returns the customer or supplier. is_own() returns whether the order belongs to the
  // receiver. Both fail with not_found if the order is missing or contradicts the document.
  Result<std::string> party() const;
  Result<bool> is_own() const;
  // Returns the number that the customer gave the order.
  const std::string& customer_number() const { return customer_number_; }

 private:
  // The constructor's steps. choose() or take_keyed() finds the order that the document refers to
  // (`named_`). find_own() finds the receiver's record of it (`own_` or `namesake_`).
  // find_request() finds the shipping request of a shipment that has no order (`request_`).
  void choose(const record::StateReader& view, Facts candidates);
  void take_keyed(const char* orders, const std::string& key);
  void find_own(const record::StateReader& view);
  void find_request(const record::StateReader& view, const Fact& document);
  // Fails if the party that the document states contradicts the order.
  Result<void> check_party() const;

  const record::StateReader& view_;
  // The document's key, the order number, and the receiver's key prefix, such as "erp/".
  const std::string document_, number_, system_;
  const char* party_field_;
  // `stated_party_` is the customer or supplier that the document names for this order.
  // `reference_` is the `customer_reference` of the document, or else of `named_`.
  std::string stated_party_, reference_, customer_number_, absence_;
  // `named_` is the record of the order that the document refers to, and `own_` is the receiver's
  // record of it. `request_` is the shipping request of a shipment that has no order.
  std::optional<Fact> named_, own_, namesake_, request_;
  // Matches the document's lines to the lines of `named_`, or else of `own_`. It is unset if there
  // is no order.
  std::optional<LineMatcher> matcher_;
};

// Returns the number under which a shipment was requested. This is `extension.depositor_order`, or
// else the shipment's own number.
std::string delivery_number(const json::Value& shipment);
// Compares a shipment with the receiver's request for it. Errors: not_found, if the shipment does
// not report the requested lines.
Result<void> check_requested_lines(const record::StateReader& view, const json::Value& shipment,
                                   const std::string& receiver);
// Compares line numbers without leading zeros, because one system writes 10 where another writes
// 000010.
bool is_same_line_number(std::string_view first, std::string_view second);

}  // namespace mainstay::integration
