#include "runtime/integration/canonical/line_matching.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/canonical/order_references.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

bool lists_item(const Value& order, const std::string& item) {
  return std::ranges::any_of(items_at(order, "lines"),
                             [&item](const Value& line) { return text_of(line, "item") == item; });
}

// Returns whether another record of the same sales order has the item. A customer's order and the
// ERP's copy of it may have different codes for the same goods.
bool is_item_of_other_record(const Value& order, const std::string& item, const ItemUnits& units) {
  const auto original = original_of(units.view(), "orders", units.key(), order);
  bool is_found = original && lists_item(original->value, item);
  const auto search = [&](const char* field, const std::string& number) {
    if (is_found || number.empty()) return;
    scan_by(units.view(), "orders", field, number, "",
            [&](std::string_view, const Value& other, const record::Record&) {
              is_found = lists_item(other, item);
              return !is_found;
            });
  };
  search("customer_reference", text_of(order, "order"));
  search("order", text_of(order, "customer_reference"));
  return is_found;
}

}  // namespace

const std::string* find_line_number(const std::vector<std::string>& names,
                                    const std::string& meant) {
  const auto exact = std::find(names.begin(), names.end(), meant);
  if (exact != names.end()) return &*exact;
  const auto number_of = [](const std::string& name) -> std::string_view {
    const bool is_number = !name.empty() && name.find_first_not_of("0123456789") == name.npos;
    if (!is_number) return {};
    return std::string_view{name}.substr(std::min(name.find_first_not_of('0'), name.size() - 1));
  };
  const std::string_view number = number_of(meant);
  const std::string* found = nullptr;
  for (const std::string& name : names) {
    if (number.empty() || number_of(name) != number) continue;
    if (found != nullptr) return nullptr;  // The match is ambiguous.
    found = &name;
  }
  return found;
}

std::vector<std::string> texts_in_list(const Value& object, const char* name, const char* member) {
  std::vector<std::string> texts;
  for (const Value& one : items_at(object, name)) texts.push_back(text_of(one, member));
  return texts;
}

LineMatcher::LineMatcher(const Value& order, const Value& document, const ItemUnits& units)
    : names_{texts_in_list(order, "lines", "line")},
      items_{texts_in_list(order, "lines", "item")},
      header_{Value::object()} {
  for (const char* name : {"order", "receipt", "extension"})
    if (const Value* field = document.find(name)) header_.set(name, *field);
  const auto has_line = [&](const auto& is_shared) {
    return std::ranges::any_of(items_at(document, "lines"), [&](const Value& line) {
      const std::string item = text_of(line, "item");
      return !item.empty() && !is_marked_extra(line) && is_shared(item);
    });
  };
  // An item that some other order has is a wrong pick, and not the warehouse's own code. This test
  // reads all orders, so it comes last.
  const auto is_wrong_pick = [&](const std::string& item) {
    return units.is_ordered_item(orders_for(document), item) &&
           !is_item_of_other_record(order, item, units);
  };
  shares_codes_ =
      has_line([&](const std::string& item) { return lists_item(order, item); }) ||
      has_line([&](const std::string& item) { return units.is_own_item(item, items_); }) ||
      has_line(is_wrong_pick);
}

Result<std::size_t> LineMatcher::match_line(const Value& line) const {
  if (is_marked_extra(line))
    return fail(Errc::not_found, "marks item '" + text_of(line, "item") + "' as an addition");
  const bool is_strict = !order_key_of(header_, line).empty();
  const std::string stated = text_of(line, "order_line");
  const std::string meant = stated.empty() && !is_strict ? text_of(line, "line") : stated;
  const std::string item = shares_codes_ || is_strict ? text_of(line, "item") : "";
  const std::string* name = meant.empty() ? nullptr : find_line_number(names_, meant);
  if (name != nullptr) {
    const auto index = static_cast<std::size_t>(name - names_.data());
    if (item.empty() || items_[index] == item || MUTANT(rule_line_matched_by_number)) return index;
  }
  const auto lines = item.empty() ? 0 : std::ranges::count(items_, item);
  if (lines == 1 && (!is_strict || stated.empty()))
    return static_cast<std::size_t>(std::ranges::find(items_, item) - items_.begin());
  if (name == nullptr && !meant.empty())
    return fail(Errc::not_found, "ships for line '" + meant + "', which the order does not have");
  return fail(Errc::not_found, "has item '" + item +
                                   (lines == 0 ? "', which the order does not have"
                                               : "', but names none of the order's lines for it"));
}

bool is_marked_extra(const Value& line) {
  const Value* extension = line.find("extension");
  return extension != nullptr && flag_at(*extension, "extra");
}

bool is_extra_line(const Value& order, const Value& document, const Value& line,
                   const ItemUnits& units) {
  if (is_marked_extra(line)) return true;
  const std::string item = text_of(line, "item"), number = order_of_line(document, line);
  if (item.empty() || document.find("receipt") != nullptr || !text_of(line, "order_line").empty() ||
      lists_item(order, item) || !units.is_own_item(item, {item}))
    return false;
  // A sender that never sets `order_line` puts the order line's number into `line`. If the order
  // has that number, this line may be a wrong pick for it. It is then an addition only if the
  // ordered goods show that the sender does set `order_line`.
  const bool may_name_order_line =
      order_key_of(document, line).empty() &&
      find_line_number(texts_in_list(order, "lines", "line"), text_of(line, "line")) != nullptr;
  return std::ranges::any_of(items_at(document, "lines"), [&](const Value& other) {
    return order_of_line(document, other) == number &&
           (!may_name_order_line || !text_of(other, "order_line").empty()) &&
           lists_item(order, text_of(other, "item"));
  });
}

}  // namespace mainstay::integration
