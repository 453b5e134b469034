#include "actors/adapters/tryton/effect_documents.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::adapters::tryton {

using json::Type;
using json::Value;

namespace {

// Pairs an operation type with the Tryton model that it creates.
struct CreatedModel {
  std::string_view type;
  std::string_view model;
};
constexpr std::array made{
    CreatedModel{"shipment", outgoing}, CreatedModel{"stock_move", internal},
    CreatedModel{"count", inventory},   CreatedModel{"receipt", incoming},
    CreatedModel{"order", sale},
};

}  // namespace

std::string_view made_by(std::string_view type) {
  const auto at = std::ranges::find(made, type, &CreatedModel::type);
  return at == made.end() ? std::string_view{} : at->model;
}

bool is_over(std::string_view type, std::string_view state) {
  if (type == "order") return state == "confirmed" || state == "processing" || state == "done";
  return state == "done";
}

Result<std::string> required(const Value& document, std::string_view pointer) {
  std::string found = text_at(document, pointer);
  if (found.empty())
    return fail(Errc::invalid_argument, "the outbound operation is missing the required field " +
                                            std::string{pointer.substr(1)});
  return found;
}

Result<Decimal> amount(const Value& document, std::string_view pointer) {
  TRY_ASSIGN(const std::string digits, required(document, pointer));
  TRY_ASSIGN(const Decimal value, Decimal::parse(digits));
  if (value.is_negative())
    return fail(Errc::invalid_argument, std::string{pointer.substr(1)} + " is negative");
  return value;
}

json::Array lines_in(const Value& document) {
  if (const Value* lines = json::find(document, "lines", Type::array)) return lines->items();
  return {document};
}

Value reference_to(std::string_view model, Id id) {
  return text(std::string{model} + "," + std::to_string(id));
}

Id referred(const std::string& reference) {
  const auto comma = reference.find(',');
  return comma == std::string::npos ? 0 : leading_number<Id>(reference.substr(comma + 1));
}

void set_lot(Value& values, Id lot) {
  if (lot != 0) values.set("lot", integer(lot));
}

std::set<std::string> readings_of(std::string written) {
  // The compact form 20260131 becomes 2026-01-31.
  if (written.size() == 8 && written.find_first_of("-/.") == std::string::npos)
    written.insert(6, "-").insert(4, "-");
  // `head` is the date without any time of day. It must have three parts with the same separator.
  const std::string head = written.substr(0, written.find_first_not_of("0123456789-/."));
  const auto first = head.find_first_of("-/."), last = head.find_last_of("-/.");
  if (first == last || head[first] != head[last]) return {};
  const bool slashes = head[first] == '/';
  std::set<std::string> days;
  const auto add = [&](std::string year, const std::string& month, const std::string& day) {
    if (slashes && year.size() == 2) year.insert(0, "20");
    const std::string iso = fmt::format("{}-{:0>2}-{:0>2}", year, month, day);
    if (year.size() == 4 && iso.size() == 10 && is_iso_time(iso + written.substr(head.size())))
      days.insert(iso);
  };
  const std::string a = head.substr(0, first), b = head.substr(first + 1, last - first - 1),
                    c = head.substr(last + 1);
  // Year-month-day is tried for every separator, day-month-year for "." and "/", and month-day-year
  // only for "/".
  add(a, b, c);
  if (head[first] != '-') add(c, b, a);
  if (slashes) add(c, a, b);
  return days;
}

const std::vector<std::string>& move_fields() {
  static const std::vector<std::string> fields{
      "product.code", "quantity", "uom.digits", "from_location", "to_location",
      "state",        "origin",   "lot",        "currency",      "unit_price"};
  return fields;
}

bool is_open(const Value& move) {
  const std::string state = text_at(move, "/state");
  return state != "done" && state != "cancelled";
}

Result<Decimal> quantity_of(const Value& row) {
  return Decimal::parse(text_at(row, "/quantity"));
}

std::vector<integration::Effect> split_by_order(const integration::Effect& effect) {
  const bool is_by_order =
      effect.type == "receipt" ||
      (effect.type == "shipment" && text_at(effect.document, "/shipment").empty());
  const std::string own = text_at(effect.document, "/order");
  std::map<std::string, json::Array> lines;  // The key "" stands for the document's own order.
  for (const Value& line : lines_in(effect.document)) {
    const std::string order = text_at(line, "/order");
    lines[order == own ? "" : order].push_back(line);
  }
  // No split is needed if all lines belong to the document's own order.
  if (!is_by_order || lines.size() == lines.count("")) return {effect};
  std::vector<integration::Effect> parts;
  for (auto& [order, some] : lines) {
    integration::Effect& part = parts.emplace_back(effect);
    if (parts.size() > 1) part.key += " #" + order;
    part.document.set("order", text(order.empty() ? own : order));
    part.document.set("lines", Value::array(std::move(some)));
  }
  return parts;
}

}  // namespace mainstay::adapters::tryton
