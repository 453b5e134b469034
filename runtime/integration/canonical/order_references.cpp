#include "runtime/integration/canonical/order_references.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

bool is_receipt(const Value& document) {
  return !text_of(document, "receipt").empty();
}

std::string extension_text(const Value& part, const char* name) {
  const Value* extension = part.find("extension");
  return extension == nullptr ? "" : text_of(*extension, name);
}

// The schema of receipts has no `order` field in a line, so a receipt keeps it in `extension`.
std::string stated_order(const Value& document, const Value& line) {
  const std::string own = text_of(line, "order");
  return own.empty() && is_receipt(document) ? extension_text(line, "order") : own;
}

// Applies the order keys of a fact, as keep_own_facts() describes. Returns false if nothing is
// left.
bool keep_keyed_parts(const Fact& order, Value& fact) {
  const Value number = Value::string(text_of(order.value, "order"));
  const std::string header_key = order_key_of(fact);
  json::Array kept;
  for (Value line : items_at(fact, "lines")) {
    const std::string key = order_key_of(fact, line);
    if (key == order.key && line.is(json::Type::object)) line.set("order", number);
    if (key == order.key || key.empty()) kept.push_back(std::move(line));
  }
  const bool is_left = !kept.empty() || header_key == order.key;
  if (header_key == order.key) fact.set("order", number);
  if (fact.find("lines") != nullptr) fact.set("lines", Value::array(std::move(kept)));
  return is_left;
}

// Returns whether some part of the fact names this order number without a key.
bool relies_on_number(const Value& fact, const std::string& number) {
  const json::Array& lines = items_at(fact, "lines");
  return order_keys_of(fact).empty() || std::ranges::any_of(lines, [&](const Value& line) {
           return order_key_of(fact, line).empty() && order_of_line(fact, line) == number;
         });
}

// Returns the orders that a fact may belong to. If `order` is one of them, it is the first.
std::vector<const Fact*> possible_owners(const Fact& order, const Facts& rivals, const Fact& fact) {
  std::vector<const Fact*> owners{&order};
  for (const Fact& rival : rivals) owners.push_back(&rival);
  // The customer fields in a shipment's header apply only to the order that the header names.
  const bool is_named = text_of(fact.value, "order") == text_of(order.value, "order");
  for (const char* field : {"customer", "customer_reference"}) {
    const std::string stated = is_named ? text_of(fact.value, field) : "";
    const auto differs = [&](const Fact* one) { return text_of(one->value, field) != stated; };
    if (!stated.empty() && !std::ranges::all_of(owners, differs)) std::erase_if(owners, differs);
  }
  const auto is_later = [&fact](const Fact* one) { return one->created > fact.created; };
  if (std::ranges::any_of(owners, [&](const Fact* one) {
        return !is_later(one) && text_of(one->value, "status") == "closed";
      }))
    std::erase_if(owners, is_later);
  return owners;
}

}  // namespace

std::string order_of_line(const Value& document, const Value& line) {
  const std::string own = stated_order(document, line);
  return own.empty() ? text_of(document, "order") : own;
}

std::string order_key_of(const Value& document, const Value& line) {
  if (std::string own = extension_text(line, "order_key"); !own.empty()) return own;
  std::string header = extension_text(document, "order_key");
  return header.empty() || order_of_line(document, line) == text_of(document, "order") ? header
                                                                                       : "";
}

std::vector<std::string> order_keys_of(const Value& document) {
  std::vector<std::string> keys;
  const auto add = [&keys](const Value& part) {
    std::string key = extension_text(part, "order_key");
    if (!key.empty() && std::ranges::find(keys, key) == keys.end()) keys.push_back(std::move(key));
  };
  add(document);
  std::ranges::for_each(items_at(document, "lines"), add);
  return keys;
}

const char* orders_for(const Value& document) {
  return is_receipt(document) ? "purchase_orders" : "orders";
}

void add_order_numbers(const record::StateReader& view, Value& document) {
  const auto number_of = [&](const std::string& key) {
    const auto order = key.size() <= limits::record_key_bytes_max
                           ? record::find_value(view, orders_for(document), key)
                           : std::nullopt;
    return Value::string(order ? text_of(*order, "order") : key);
  };
  const std::string header_key = order_key_of(document);
  if (!header_key.empty() && document.find("order") == nullptr)
    document.set("order", number_of(header_key));
  if (items_at(document, "lines").empty()) return;
  for (Value& line : document.find("lines")->items())
    if (const std::string key = extension_text(line, "order_key");
        !key.empty() && key != header_key && stated_order(document, line).empty())
      line.set("order", number_of(key));
}

bool keep_own_facts(const Fact& order, const Facts& rivals, Facts& facts) {
  bool is_clear = true;
  Facts own;
  for (Fact& fact : facts) {
    if (!order_keys_of(fact.value).empty() && !keep_keyed_parts(order, fact.value)) continue;
    if (!rivals.empty() && relies_on_number(fact.value, text_of(order.value, "order"))) {
      const auto owners = possible_owners(order, rivals, fact);
      if (owners.front() != &order) continue;
      is_clear = is_clear && owners.size() == 1;
    }
    own.push_back(std::move(fact));
  }
  facts = std::move(own);
  return is_clear;
}

}  // namespace mainstay::integration
