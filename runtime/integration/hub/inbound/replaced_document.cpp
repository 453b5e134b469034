#include "runtime/integration/hub/inbound/replaced_document.hpp"

#include <map>
#include <set>

#include <fmt/format.h>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/instruction.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

// The total quantity by the description of its goods, such as "KGM of GLUE in lot L1".
using GoodsTotals = std::map<std::string, Decimal>;

bool has_final_status(const std::string& collection, const Value& document) {
  const std::string status = text_of(document, "status");
  if (collection == "shipments") return has_left(status);
  if (collection == "receipts") return status == "received" || status == "put_away";
  const bool is_order = collection == "orders" || collection == "purchase_orders" ||
                        collection == "production_orders";
  return is_order && (status == "closed" || status == "completed");
}

std::string goods_of_line(const Value& line, const Value& document) {
  std::string goods = text_of(line, "unit") + " of " + text_of(line, "item");
  if (const std::string lot = text_of(line, "lot"); !lot.empty()) goods += " in lot " + lot;
  const std::string order = text_of(line, "order");
  if (!order.empty() && order != text_of(document, "order")) goods += " for " + order;
  return goods;
}

GoodsTotals goods_totals(const std::string& collection, const Value& document) {
  const char* moved = moved_field(collection);
  GoodsTotals totals;
  const auto add = [&](const Value& line) {
    const auto quantity = Decimal::parse(text_of(line, moved != nullptr ? moved : "quantity"));
    if (!quantity || quantity->is_zero()) return;
    Decimal& total = totals[goods_of_line(line, document)];
    total = total.plus(*quantity).value_or(total);
  };
  if (collection == "production_orders") add(document);
  for (const Value& line : json::items_at(document, "lines")) add(line);
  return totals;
}

// Lists the totals that `other` does not have.
std::string differing_totals(const GoodsTotals& totals, const GoodsTotals& other) {
  constexpr std::size_t listed_max = 5;
  std::vector<std::string> parts;
  for (const auto& [goods, total] : totals) {
    const auto same = other.find(goods);
    if (same != other.end() && same->second == total) continue;
    parts.push_back(parts.size() < listed_max ? total.to_string() + " " + goods : "more");
    if (parts.size() > listed_max) break;
  }
  return parts.empty() ? "nothing" : fmt::to_string(fmt::join(parts, ", "));
}

}  // namespace

std::optional<Notice> notice_of_replacement(const MappedRecord& mapped, const Value& stored,
                                            const Value& result) {
  const std::string& collection = mapped.collection;
  if (!has_final_status(collection, stored)) return std::nullopt;
  // An order that is reopened may change like any open order.
  if (moved_field(collection) == nullptr && !has_final_status(collection, result))
    return std::nullopt;
  std::vector<std::string> changes;
  const std::string order = text_of(stored, "order");
  if (!order.empty() && order != text_of(result, "order"))
    changes.push_back(fmt::format("the order '{}' with '{}'", order, text_of(result, "order")));
  const GoodsTotals before = goods_totals(collection, stored);
  const GoodsTotals after = goods_totals(collection, result);
  if (!before.empty() && before != after)
    changes.push_back(differing_totals(before, after) + " with " + differing_totals(after, before));
  if (changes.empty()) return std::nullopt;
  return Notice{"replaced_document", collection + "/" + mapped.key,
                fmt::format("in this finished document, a message has replaced {}. If it was a "
                            "second document, enter the first again under another number",
                            fmt::join(changes, ", and "))};
}

}  // namespace mainstay::integration
