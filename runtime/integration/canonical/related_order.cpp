// One order can have several records, each with its own number. For example, a customer sends order
// 4711 by EDI, and the hub creates it in the ERP as S001 with the `customer_reference` 4711. The
// first record is the original, and the ERP's record is the copy. original_of() and copy_of_order()
// lead from one to the other. RelatedOrder keeps up to four records:
//
//   named_     the order whose number the document states
//   own_       the receiver's record of the same order, which may be named_ itself
//   namesake_  an order of the receiver with the right number but another customer code
//   request_   the shipping request, if a shipment refers to no sales order
//
// If a shipment for S001 is sent to that customer, `named_` is S001 and `own_` is 4711. A record
// belongs to the receiver if its key starts with `system_`, which is "<receiver>/".
//
// A line of the document is matched in two steps. LineMatcher (`matcher_`) finds the index of its
// line in `named_`, and line_in_copy() then finds the corresponding line in `own_`. order_of_line()
// returns the number of the order that a line of the document belongs to.
#include "runtime/integration/canonical/related_order.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

Facts records_of_order(const record::StateReader& view, std::string_view collection,
                       const std::string& number) {
  Facts found;
  if (number.empty()) return found;
  scan_by(view, collection, "order", number, "",
          [&found](std::string_view key, const Value& value, const record::Record&) {
            found.push_back({std::string{key}, value});
            return true;
          });
  return found;
}

// Returns the order key that the document states for its order `number`, or "".
std::string key_for_number(const Value& document, const std::string& number) {
  for (const Value& line : items_at(document, "lines"))
    if (std::string key = order_key_of(document, line);
        !key.empty() && order_of_line(document, line) == number)
      return key;
  return text_of(document, "order") == number ? order_key_of(document) : "";
}

// Keeps only the candidates that satisfy `fits`. If none does, all are kept.
void prefer_orders(Facts& candidates, const std::function<bool(const Fact&)>& fits) {
  if (candidates.size() > 1 && std::ranges::any_of(candidates, fits))
    std::erase_if(candidates, std::not_fn(fits));
}

using OrderLines = std::vector<const Value*>;

OrderLines lines_with_item(const Value& order, const std::string& item) {
  OrderLines lines;
  for (const Value& line : items_at(order, "lines"))
    if (text_of(line, "item") == item) lines.push_back(&line);
  return lines;
}

// Returns the lines of `order` whose item does not occur in `other`.
OrderLines lines_unknown_to(const Value& other, const Value& order) {
  std::set<std::string> items;
  for (const Value& line : items_at(other, "lines")) items.insert(text_of(line, "item"));
  OrderLines lines;
  for (const Value& line : items_at(order, "lines"))
    if (!items.contains(text_of(line, "item"))) lines.push_back(&line);
  return lines;
}

bool has_same_quantity(const Value& first, const Value& second) {
  const auto amount = [](const Value& line) {
    return Decimal::parse(text_of(line, "quantity")).value_or(Decimal{});
  };
  const auto unit = [](const Value& line) {
    const std::string code = text_of(line, "unit");
    // The unit codes EA, H87 and C62 all mean one piece.
    return code == "EA" || code == "H87" ? std::string{"C62"} : code;
  };
  return amount(first) == amount(second) &&
         (unit(first) == unit(second) || unit(first).empty() || unit(second).empty());
}

struct LineInCopy {
  // Null if no matching line was found.
  const Value* line = nullptr;
  // False if the copy has no line that could match. True if it has, even if none was chosen.
  bool has_candidates = true;
};

// Follows `extension.copy_of_line` from `line` to `other`, or from `other` back to `line`. Returns
// nothing if neither states it.
std::optional<LineInCopy> stated_line_in_copy(const Value& line, const Value& other) {
  const auto original_line = [](const Value& one) {
    const Value* extension = one.find("extension");
    const Value* number = extension == nullptr ? nullptr : extension->find("copy_of_line");
    const bool is_stated =
        number != nullptr && (number->is(json::Type::string) || number->is(json::Type::number));
    return is_stated ? number->text() : "";
  };
  const std::string stated = original_line(line);
  bool is_declared = !stated.empty();
  for (const Value& one : items_at(other, "lines")) {
    const std::string back = original_line(one);
    is_declared = is_declared || !back.empty();
    if (stated.empty() ? !back.empty() && is_same_line_number(back, text_of(line, "line"))
                       : is_same_line_number(stated, text_of(one, "line")))
      return LineInCopy{&one};
  }
  return is_declared ? std::optional{LineInCopy{}} : std::nullopt;
}

// Finds the line of `copy` that corresponds to `line` of `order`. Two records of the same order may
// differ in line numbers, line order and item codes. The steps are:
//
//   1. If one record is a copy whose lines state `extension.copy_of_line`, that number decides.
//   2. Select the lines with the same item. If `copy` has exactly one, that is the result. If it
//      has none, select the lines whose items occur in only one of the two records.
//   3. Narrow the selection by quantity, and then by requested date.
//   4. Pair the remaining lines of both records by position.
//
// For example, if `order` has 5 and 8 bolts and `copy` has 8 and 5, the quantity decides. If both
// have 5 and 5, only the position decides.
LineInCopy line_in_copy(const Value& order, const Value& line, const Value& copy) {
  if (const auto stated = stated_line_in_copy(line, copy)) return *stated;
  const std::string item = text_of(line, "item");
  // `from` holds the lines of `order` that cannot yet be told apart from `line`, and `to` holds the
  // candidates in `copy`. Both lists are narrowed, and are then paired by position.
  OrderLines from = lines_with_item(order, item), to = lines_with_item(copy, item);
  if (to.size() == 1) return {to.front()};
  const bool has_item = !to.empty();
  // The copy may use another code for the item, so compare the lines that are unmatched in each
  // record.
  if (!has_item) {
    from = lines_unknown_to(copy, order);
    to = lines_unknown_to(order, copy);
  }
  if (to.empty()) return {nullptr, false};
  const bool shares_no_code = !has_item && from.size() == items_at(order, "lines").size();
  // Keeps only the lines that satisfy `agrees`, but only if both lists have equally many such
  // lines. Returns whether the filter was applied.
  const auto narrow = [&](const std::function<bool(const Value*)>& agrees) {
    if (std::ranges::count_if(from, agrees) != std::ranges::count_if(to, agrees)) return false;
    std::erase_if(from, std::not_fn(agrees));
    std::erase_if(to, std::not_fn(agrees));
    return true;
  };
  const bool has_quantity = narrow([&](const Value* one) { return has_same_quantity(*one, line); });
  narrow(
      [&](const Value* one) { return text_of(*one, "requested") == text_of(line, "requested"); });
  // A match by position needs some evidence: the same item, the same quantity, or two records that
  // have no item code in common.
  if (from.size() != to.size() || !(has_item || has_quantity || shares_no_code)) return {};
  // If `line` is the n-th entry of `from`, the result is the n-th entry of `to`.
  return {*(to.begin() + (std::ranges::find(from, &line) - from.begin()))};
}

std::string unpadded_line(std::string_view number) {
  return std::string{number.substr(std::min(number.find_first_not_of('0'), number.size()))};
}

}  // namespace

const char* party_field(std::string_view collection) {
  return collection == "purchase_orders" || collection == "receipts" ? "supplier" : "customer";
}

RelatedOrder::RelatedOrder(const record::StateReader& view, std::string_view collection,
                           const Fact& document, const std::string& number,
                           const std::string& receiver)
    : view_{view},
      document_{document.key},
      number_{number},
      system_{receiver + "/"},
      party_field_{party_field(collection)} {
  // A shipment can carry several orders. Its header fields describe only the order that the header
  // names.
  const auto is_of_order = [&](const Value& line) {
    return order_of_line(document.value, line) == number;
  };
  const std::string header = text_of(document.value, "order");
  if (header == number ||
      (header.empty() && std::ranges::all_of(items_at(document.value, "lines"), is_of_order))) {
    stated_party_ = text_of(document.value, party_field_);
    reference_ = text_of(document.value, "customer_reference");
  }
  // Find `named_` first, and then the receiver's record of the same order.
  const bool is_purchase = collection == "receipts";
  const char* orders = is_purchase ? "purchase_orders" : "orders";
  const std::string key = key_for_number(document.value, number);
  if (key.empty())
    choose(view, records_of_order(view, orders, number));
  else
    take_keyed(orders, key);
  if (reference_.empty() && named_) reference_ = text_of(named_->value, "customer_reference");
  customer_number_ = reference_.empty() ? number : reference_;
  if (!key.empty() && !named_) return;  // No other order may stand in for the one with the key.
  if (named_ && named_->key.starts_with(system_))
    own_ = named_;
  else if (!is_purchase)
    find_own(view);
  // Lines are matched against the order that the document names, or else against the receiver's
  // record.
  if (const Fact* matched = named_ ? &*named_ : order())
    matcher_.emplace(matched->value, document.value, ItemUnits{view, matched->key});
  else if (collection == "shipments")
    find_request(view, document);
}

// Sets `named_` if the party and the customer's reference narrow the candidates to one order.
// Otherwise sets `absence_` to the reason.
void RelatedOrder::choose(const record::StateReader& view, Facts candidates) {
  prefer_orders(candidates, [this](const Fact& one) {
    return !stated_party_.empty() && text_of(one.value, party_field_) == stated_party_;
  });
  prefer_orders(candidates, [this](const Fact& one) {
    return !reference_.empty() && text_of(one.value, "customer_reference") == reference_;
  });
  // If the hub has copied an order to another system, the warehouse knows it only by the number of
  // the copy. An order that has been copied is therefore the less likely candidate.
  prefer_orders(candidates,
                [&view](const Fact& one) { return !copy_of_order(view, one.key, one.value); });
  if (candidates.size() == 1)
    named_ = std::move(candidates.front());
  else if (number_.empty())
    absence_ = "it names no order";
  else if (candidates.empty() && std::string_view{party_field_} == "supplier")
    absence_ = fmt::format("the purchase order '{}' is unknown", number_);
  else if (candidates.empty())
    absence_ = fmt::format("the order '{}' is unknown", number_);
  else
    absence_ = fmt::format("several orders have the number '{}'", number_);
}

void RelatedOrder::take_keyed(const char* orders, const std::string& key) {
  auto order = key.size() <= limits::record_key_bytes_max ? record::find_value(view_, orders, key)
                                                          : std::nullopt;
  if (order)
    named_ = Fact{key, *std::move(order)};
  else
    absence_ = fmt::format("the order '{}' is unknown", key);
}

// Looks for a second record (`other`) of the order that the document names (`named_`). If that
// record belongs to the receiving system, it becomes `own_`. The function tries the original from
// which `named_` was copied, then a copy of `named_`, and then an order whose number is the
// customer's reference.
void RelatedOrder::find_own(const record::StateReader& view) {
  auto other = named_ ? original_of(view, "orders", named_->key, named_->value) : std::nullopt;
  if (other) customer_number_ = text_of(other->value, "order");
  if (named_ && !other) other = copy_of_order(view, named_->key, named_->value);
  if (!other) {
    // The hub has not copied the order, but someone may have entered it in the ERP directly. Look
    // for other orders whose number is the customer's reference (`reference_`). If exactly one of
    // them has the same customer, it is the second record. Otherwise, if exactly one belongs to the
    // receiver, it is kept as `namesake_`, which the caller may adopt later.
    const std::string customer = named_ ? text_of(named_->value, "customer") : stated_party_;
    Facts referred = records_of_order(view, "orders", reference_);
    std::erase_if(referred, [this](const Fact& one) { return named_ && one.key == named_->key; });
    const auto is_own = [this](const Fact& one) { return one.key.starts_with(system_); };
    if (named_ && std::ranges::count_if(referred, is_own) == 1)
      namesake_ = *std::ranges::find_if(referred, is_own);
    std::erase_if(referred, [&customer](const Fact& one) {
      return !customer.empty() && text_of(one.value, "customer") != customer;
    });
    if (referred.size() == 1) other = std::move(referred.front());
  }
  if (other) namesake_.reset();
  if (other && other->key.starts_with(system_)) own_ = std::move(other);
}

void RelatedOrder::adopt_namesake() {
  own_ = std::exchange(namesake_, std::nullopt);
  if (own_ && named_)
    own_->value.set("customer", Value::string(text_of(named_->value, "customer")));
}

// Finds the shipping request for a shipment that has no order. A customer who owns the stored goods
// (a depositor) sends a shipping request instead of a sales order. The request is a record in
// `shipments` with the field `extension.depositor_order`. If the candidates belong to different
// customers, none is chosen.
void RelatedOrder::find_request(const record::StateReader& view, const Fact& document) {
  Facts requests = records_of_order(view, "shipments", number_);
  std::erase_if(requests, [&document](const Fact& one) {
    return one.key == document.key || text_of(one.value, "customer").empty() ||
           json::find(one.value, "/extension/depositor_order") == nullptr;
  });
  prefer_orders(requests, [&document](const Fact& one) {
    return delivery_number(one.value) == delivery_number(document.value);
  });
  const auto differs = [&requests](const Fact& one) {
    return text_of(one.value, "customer") != text_of(requests.front().value, "customer");
  };
  if (!requests.empty() && std::ranges::none_of(requests, differs)) request_ = requests.front();
}

Result<const Value*> RelatedOrder::line_for(const Value& line) const {
  if (!matcher_) return fail(Errc::not_found, absence_);
  const auto index = matcher_->match_line(line);
  if (!index) return fail(Errc::not_found, document_ + " " + index.error().message);
  const Fact& matched = named_ ? *named_ : *own_;
  if (const std::string key = order_key_of(Value{}, line); !key.empty() && key != matched.key)
    return fail(
        Errc::not_found,
        fmt::format("{} has lines of two orders with the number '{}'. Send one document for each",
                    document_, number_));
  const Value* found = &items_at(matched.value, "lines")[*index];
  if (matched.key == order()->key) return found;
  if (const Value* own = line_in_copy(matched.value, *found, order()->value).line) return own;
  return fail(Errc::not_found, fmt::format("the orders {} and {} have different lines for '{}'",
                                           matched.key, order()->key, text_of(*found, "item")));
}

bool RelatedOrder::may_be_ordered(const Value& line) const {
  if (!matcher_ || is_marked_extra(line)) return false;
  if (!lines_with_item(order()->value, text_of(line, "item")).empty()) return true;
  const auto index = matcher_->match_line(line);
  // The line matches a line of `named_`, and the receiver's record has candidates for that line.
  return index && named_ &&
         line_in_copy(named_->value, items_at(named_->value, "lines")[*index], order()->value)
             .has_candidates;
}

bool RelatedOrder::is_extra(const Value& document, const Value& line) const {
  if (!matcher_) return is_marked_extra(line);
  if (matcher_->match_line(line)) return false;
  ASSERT(order() != nullptr);
  const Fact& matched = named_ ? *named_ : *order();
  return is_extra_line(matched.value, document, line, ItemUnits{view_, matched.key});
}

// Fails if the document states a customer or supplier, and neither record of the order agrees with
// it. A record without a party agrees with any party.
Result<void> RelatedOrder::check_party() const {
  const auto agrees = [this](const std::optional<Fact>& one) {
    return one && (one->value.find(party_field_) == nullptr ||
                   text_of(one->value, party_field_) == stated_party_);
  };
  if (stated_party_.empty() || order() == nullptr || agrees(named_) || agrees(own_)) return {};
  return fail(Errc::not_found, fmt::format("the order '{}' belongs to another party", number_));
}

Result<std::string> RelatedOrder::party() const {
  TRY(check_party());
  for (const auto* known : {&own_, &named_})
    if (*known && (*known)->value.find(party_field_) != nullptr)
      return text_of((*known)->value, party_field_);
  if (!stated_party_.empty() || order() != nullptr || number_.empty()) return stated_party_;
  if (request_) return text_of(request_->value, "customer");
  return fail(Errc::not_found, absence_);
}

Result<bool> RelatedOrder::is_own() const {
  if (own_) TRY(check_party());
  if (order() != nullptr || number_.empty()) return own_.has_value();
  if (request_) return request_->key.starts_with(system_);
  return fail(Errc::not_found, absence_);
}

std::string delivery_number(const Value& shipment) {
  const Value* extension = shipment.find("extension");
  const std::string number = extension != nullptr ? text_of(*extension, "depositor_order") : "";
  return number.empty() ? text_of(shipment, "shipment") : number;
}

Result<void> check_requested_lines(const record::StateReader& view, const Value& shipment,
                                   const std::string& receiver) {
  const std::string number = delivery_number(shipment);
  auto request = record::find_value(view, "shipments", receiver + "/" + key_part(number));
  if (!request)
    request =
        record::find_value(view, "shipments", receiver + "/" + key_part(unpadded_line(number)));
  if (!request) return {};
  std::set<std::string> items, numbers;
  // Maps each line number of the shipment to its item.
  std::map<std::string, std::string> reported;
  for (const Value& line : items_at(*request, "lines")) {
    items.insert(text_of(line, "item"));
    numbers.insert(unpadded_line(text_of(line, "line")));
  }
  for (const Value& line : items_at(shipment, "lines"))
    reported.emplace(unpadded_line(text_of(line, "line")), text_of(line, "item"));
  for (const Value& line : items_at(*request, "lines")) {
    const auto found = reported.find(unpadded_line(text_of(line, "line")));
    // A requested line counts as not reported if the shipment has no line with its number, or if
    // that shipment line has the item of another requested line.
    if (found == reported.end() ||
        (found->second != text_of(line, "item") && items.contains(found->second)))
      return fail(Errc::not_found, fmt::format("it does not report line '{}' of the delivery '{}'",
                                               text_of(line, "line"), number));
  }
  for (const auto& [line, item] : reported)
    if (!numbers.empty() && !numbers.contains(line))
      return fail(Errc::not_found, fmt::format("the delivery '{}' has no line '{}'", number, line));
  return {};
}

bool is_same_line_number(std::string_view first, std::string_view second) {
  return unpadded_line(first) == unpadded_line(second);
}

}  // namespace mainstay::integration
