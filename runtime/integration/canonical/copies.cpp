#include "runtime/integration/canonical/copies.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/line_amounts.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/canonical/related_order.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// The collection that holds one row for each outbound operation. A row's key is the prefix of the
// receiving system followed by the operation's key. Its field "source" names the record that was
// sent.
constexpr const char* copying_operations = "hub-effects";

// Finds the original of one possible copy, whose key is `key`. Each public function starts from a
// different field of the copy.
class OriginalSearch {
 public:
  OriginalSearch(const record::StateReader& view, std::string_view collection, std::string_view key)
      : view_{view},
        collection_{collection},
        type_{collection.substr(0, collection.size() - 1)},
        key_{key},
        system_{system_prefix(key)} {}

  // Finds the original by `name`, which the copy states in `extension.copy_of` or in its reference.
  // The name is tried in this order, shown here for a shipment:
  //
  //   1. the end of the outbound operation's key, "shipment/<name>"
  //   2. the key of the original
  //   3. a shipment number that exactly one record of another system has
  std::optional<Fact> by_name(const std::string& name) const {
    if (auto found = by_operation(type_ + "/" + name)) return found;
    if (auto found = original_candidate(name)) return found;
    Facts numbered;
    scan_by(view_, collection_, type_, name, "",
            [&](std::string_view key, const Value&, const record::Record&) {
              if (auto found = original_candidate(std::string{key}))
                numbered.push_back(*std::move(found));
              return numbered.size() < 2;
            });
    if (numbered.size() == 1) return std::move(numbered.front());
    // A shipment that covers several orders has one copy per order, with a name such as "S-17
    // #SO-1". Try again without that suffix.
    const std::size_t part = name.rfind(" #");
    return part == std::string::npos ? std::nullopt : by_name(name.substr(0, part));
  }

  // Finds the original by the reference that the ERP has stored with the copy. It consists of a
  // prefix and the key of the outbound operation, as in "HUB:shipment/S-17".
  std::optional<Fact> by_reference(const std::string& reference) const {
    const std::string usual = "HUB:" + type_ + "/";
    if (reference.starts_with(usual)) return by_name(reference.substr(usual.size()));
    // The reference has a prefix other than "HUB:". Remove the suffix " #<order>", if any. The
    // operation's key then begins at its type, such as "shipment/", or else after the first colon.
    const std::string whole = reference.substr(0, reference.rfind(" #"));
    const std::size_t at = whole.find(type_ + "/");
    return by_operation(whole.substr(at != std::string::npos ? at : whole.find(':') + 1));
  }

  // Finds the original of an order in the ERP, using the order's `customer_reference` as the
  // original's order number. The hub must have sent the original to this ERP successfully, and the
  // customer must be the same. The field "trace" of an operation holds the number of the document.
  std::optional<Fact> by_customer_reference(const Value& order) const {
    return sent_order(order, [&](const Value& operation, const Fact& sent) {
      const std::string number = text_of(order, "order");
      const bool is_symmetric = text_of(sent.value, "order") == number ||
                                text_of(sent.value, "customer_reference") == number;
      if (!is_symmetric) return true;
      // The numbers do not show which record is the copy, and the operation may be the ERP's
      // confirmation of a customer's order. Two records must never be copies of each other.
      const auto is_reverse = [this](const Value& other, const Fact& source) {
        return source.key == key_ && is_declared(other);
      };
      const bool has_reverse = OriginalSearch{view_, collection_, sent.key}
                                   .sent_order(sent.value, is_reverse)
                                   .has_value();
      return is_declared(operation) == has_reverse ? is_older_than_copy(sent) : !has_reverse;
    });
  }

 private:
  // Returns whether the operation's type says that it creates such a document.
  bool is_declared(const Value& operation) const { return text_of(operation, "type") == type_; }

  // Returns the first order that was sent to this system, agrees with the customer and the
  // `customer_reference` of `order`, and satisfies `fits` together with its operation.
  std::optional<Fact> sent_order(const Value& order,
                                 const std::function<bool(const Value&, const Fact&)>& fits) const {
    const std::string number = text_of(order, "customer_reference");
    std::optional<Fact> found;
    if (number.empty() || system_.empty()) return found;
    scan_by(view_, copying_operations, "trace", number, system_,
            [&](std::string_view key, const Value& row, const record::Record&) {
              if (!key.starts_with(system_) || text_of(row, "state") != "acknowledged") return true;
              if (auto sent = source_of(row);
                  sent && text_of(sent->value, "order") == number &&
                  text_of(sent->value, "customer") == text_of(order, "customer") &&
                  fits(row, *sent))
                found = std::move(sent);
              return !found;
            });
    return found;
  }

  bool is_older_than_copy(const Fact& candidate) const {
    const auto copy = view_.find_record(collection_, key_);
    return !copy || copy->tombstone ||
           view_.find_record(collection_, candidate.key)->created_revision < copy->created_revision;
  }

  // Returns the live record with this key if it comes from another system and is not itself a copy.
  std::optional<Fact> original_candidate(const std::string& key) const {
    if (key.empty() || key.size() > limits::record_key_bytes_max || system_prefix(key) == system_)
      return std::nullopt;
    const auto stored = view_.find_record(collection_, key);
    if (!stored || stored->tombstone) return std::nullopt;
    Fact fact{key, json::parse(stored->value.view()).value_or(Value{})};
    // A copy cannot be an original. Otherwise two records could refer to each other, and neither
    // would count.
    if (json::find(fact.value, "/extension/copy_of") != nullptr) return std::nullopt;
    fact.at = fact_time(fact.value, *stored);
    return fact;
  }

  // Returns the record from which an outbound operation was created. The operation's field "source"
  // has the record's key and collection. The collection's name is normally in "source.collection".
  // It is in "source.in" if the hub's purge of old data has shrunk the operation's row to save
  // space. Only one of the two is set, so they are concatenated.
  std::optional<Fact> source_of(const Value& operation) const {
    const Value* source = operation.find("source");
    if (source == nullptr || text_of(*source, "collection") + text_of(*source, "in") != collection_)
      return std::nullopt;
    return original_candidate(text_of(*source, "key"));
  }

  std::optional<Fact> by_operation(const std::string& key) const {
    const auto row = record::find_value(view_, copying_operations, system_ + key_part(key));
    return row ? source_of(*row) : std::nullopt;
  }

  const record::StateReader& view_;
  const std::string collection_;
  // The collection's name in the singular, such as "shipment". It is the type of the operation, and
  // also the name of the field with the document's number.
  const std::string type_;
  const std::string key_;
  // The key prefix of the copy's system, such as "erp/".
  const std::string system_;
};

// The original's quantities minus the copy's, by item and lot.
using CopyDifferences = std::map<std::pair<std::string, std::string>, DatedAmounts>;

CopyDifferences copy_differences(const Fact& original, const Fact& copy, bool are_orders) {
  // If either record omits the lot of an item, that item is compared without lots.
  std::set<std::string> without_lots, orders;
  for (const Fact* one : {&original, &copy})
    for (const Value& line : json::items_at(one->value, "lines")) {
      if (const std::string lot = text_of(line, "lot"); lot.empty() || lot == "-")
        without_lots.insert(text_of(line, "item"));
      if (one == &copy) orders.insert(order_of_line(copy.value, line));
    }
  // A shipment for several orders has one copy per order, so only the lines of this copy's orders
  // are compared.
  const auto is_copied = [&](const Value& line) {
    return orders.contains(order_of_line(original.value, line));
  };
  const bool is_part = std::ranges::any_of(json::items_at(original.value, "lines"), is_copied);
  CopyDifferences differences;
  for (const Fact* one : {&original, &copy})
    for (const Value& line : json::items_at(one->value, "lines")) {
      if (one == &original && is_part && !is_copied(line)) continue;
      const std::string item = text_of(line, "item");
      const Decimal amount =
          Decimal::parse(text_of(line, are_orders ? "quantity" : "shipped")).value_or(Decimal{});
      differences[{item, without_lots.contains(item) ? "" : text_of(line, "lot")}].push_back(
          {one == &copy ? amount.negated() : amount, text_of(line, "unit"), original.at});
    }
  return differences;
}

// Returns whether, for each item and lot, the original's amounts and the copy's negated amounts sum
// to zero.
bool has_same_amounts(const Fact& original, const Fact& copy, bool are_orders, ItemUnits& units) {
  return std::ranges::all_of(copy_differences(original, copy, are_orders), [&](const auto& one) {
    const auto& [item_and_lot, amounts] = one;
    const auto rest = units.total(item_and_lot.first, amounts, amounts.back().unit);
    return rest && rest->is_zero();
  });
}

// Calls `visit` for each copy that has the order's number as its `customer_reference`, until
// `visit` returns false.
void visit_copies(const record::StateReader& view, std::string_view key, const Value& order,
                  const std::function<bool(Fact)>& visit) {
  scan_by(view, "orders", "customer_reference", text_of(order, "order"), "",
          [&](std::string_view at, const Value& other, const record::Record&) {
            const auto original = at == key ? std::nullopt : original_of(view, "orders", at, other);
            return !original || original->key != key || visit(Fact{std::string{at}, other});
          });
}

// Returns one order with the lines of all `orders`, less the quantities that will not be delivered.
Fact net_order(const Facts& orders) {
  json::Array lines;
  for (const Fact& order : orders) {
    const std::string status = text_of(order.value, "status");
    if (status == "cancelled") continue;
    for (Value line : json::items_at(order.value, "lines")) {
      if (!line.is(json::Type::object)) continue;
      Decimal net = net_ordered(line);
      if (const Value* extension = line.find("extension"); extension && status == "closed")
        net = std::min(net, stated_amount(*extension, "shipped").value_or(net));
      line.set("quantity", Value::string(net.to_string()));
      lines.push_back(std::move(line));
    }
  }
  Fact sum = orders.front();
  sum.value.set("lines", Value::array(std::move(lines)));
  return sum;
}

// The ERP may keep a cancelled quantity that the customer has removed, and may split the order.
bool has_same_net_amounts(const Fact& original, const Fact& copy, ItemUnits& units,
                          bool may_be_part) {
  Facts copies{copy};
  if (may_be_part)
    visit_copies(units.view(), original.key, original.value, [&](Fact other) {
      if (other.key != copy.key && system_prefix(other.key) == system_prefix(copy.key))
        copies.push_back(std::move(other));
      return true;
    });
  return has_same_amounts(net_order({original}), net_order(copies), true, units);
}

// Returns whether the copy and another one in its system each cover the whole original. A closed
// copy that does not state its deliveries may have been replaced, and proves nothing.
bool is_entered_twice(const Fact& original, const Fact& copy, ItemUnits& units) {
  const auto covers = [&](const Facts& copies) {
    return has_same_amounts(net_order({original}), net_order(copies), true, units);
  };
  const auto states_delivery = [](const Value& line) {
    return json::find(line, "/extension/shipped") != nullptr;
  };
  const auto is_whole = [&](const Fact& one) {
    return covers({one}) &&
           (text_of(one.value, "status") != "closed" ||
            std::ranges::all_of(json::items_at(one.value, "lines"), states_delivery));
  };
  bool is_twice = false;
  visit_copies(units.view(), original.key, original.value, [&](const Fact& other) {
    // Two whole copies together cover the original only if nothing is left of it.
    is_twice = other.key != copy.key && system_prefix(other.key) == system_prefix(copy.key) &&
               is_whole(copy) && is_whole(other) && !covers({copy, other});
    return !is_twice;
  });
  return is_twice;
}

Fact without_additions(const record::StateReader& view, const Fact& shipment) {
  std::map<std::string, RelatedOrder> orders;
  json::Array goods;
  for (const Value& line : json::items_at(shipment.value, "lines")) {
    const std::string number = order_of_line(shipment.value, line);
    const RelatedOrder& order =
        orders.try_emplace(number, view, "shipments", shipment, number, "").first->second;
    if (!order.is_extra(shipment.value, line)) goods.push_back(line);
  }
  Fact reduced = shipment;
  reduced.value.set("lines", Value::array(std::move(goods)));
  return reduced;
}

}  // namespace

std::optional<Fact> original_of(const record::StateReader& view, std::string_view collection,
                                std::string_view key, const Value& value) {
  // This is a planted bug for mutation testing. MUTANT() is false in a normal build.
  if (MUTANT(rule_copy_counted)) return std::nullopt;
  const Value* extension = value.find("extension");
  const auto stated = [extension](const char* name) {
    return extension == nullptr ? "" : text_of(*extension, name);
  };
  const OriginalSearch search{view, collection, key};
  if (const std::string name = stated("copy_of"); !name.empty())
    return name.size() > limits::record_key_bytes_max ? std::nullopt : search.by_name(name);
  if (collection == "orders") return search.by_customer_reference(value);
  const std::string reference = stated("reference");
  if (reference.empty() || reference.size() > limits::record_key_bytes_max) return std::nullopt;
  return search.by_reference(reference);
}

bool may_be_copy(std::string_view stored) {
  // A copy of a shipment has the field `copy_of` or `reference` inside its field `extension`. The
  // code finds that field by the end of its name ("xtension" and the closing quote), and searches
  // for both names from there. If it is missing, `at` is npos and both searches fail.
  const std::size_t at = stored.find("xtension\"");
  return stored.find("copy_of\"", at) != stored.npos ||
         stored.find("\"reference\"", at) != stored.npos;
}

std::optional<Fact> copy_of_order(const record::StateReader& view, std::string_view key,
                                  const Value& order) {
  std::optional<Fact> copy;
  visit_copies(view, key, order, [&copy](Fact first) {
    copy = std::move(first);
    return false;
  });
  return copy;
}

void rename_order(json::Value& shipment, const std::string& original, const std::string& copy) {
  const auto rename = [&](json::Value& part) {
    if (text_of(part, "order") == original) part.set("order", json::string_value(copy));
  };
  if (original.empty()) return;
  rename(shipment);
  if (!json::items_at(shipment, "lines").empty())
    std::ranges::for_each(shipment.find("lines")->items(), rename);
}

bool copy_agrees(std::string_view collection, const Fact& original, const Fact& copy,
                 ItemUnits& units, bool may_be_part) {
  const bool are_orders = collection == "orders";
  const std::string original_status = text_of(original.value, "status"),
                    copy_status = text_of(copy.value, "status");
  // The ERP may cancel an order at any time, but cannot cancel a shipment whose goods have left.
  if (copy_status == "cancelled") return are_orders || !has_left(original.value);
  if (!are_orders && !has_left(copy.value)) return true;
  // The copy is an active order or a shipment whose goods have left. It agrees only if the same is
  // true of the original.
  if (are_orders ? original_status == "cancelled" : !has_left(original.value)) return false;
  if (are_orders && is_entered_twice(original, copy, units)) return false;
  if (has_same_amounts(original, copy, are_orders, units)) return true;
  if (are_orders) return has_same_net_amounts(original, copy, units, may_be_part);
  // An export may leave out additions, such as pallets, so the ERP's copy need not have them.
  return has_same_amounts(without_additions(units.view(), original), copy, are_orders, units);
}

}  // namespace mainstay::integration
