#include "runtime/api/record_filter.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/base/json_raw.hpp"

namespace mainstay::api {

namespace {

constexpr std::size_t filter_conditions_max = 8;

// Compares a stored string with the condition. The string also matches a wanted boolean in any
// letter case, and a wanted number with the same value if neither has an exponent.
RecordFilter::Match match_of_text(const RecordFilter::Condition& condition,
                                  const std::string& text) {
  using enum RecordFilter::Match;
  if (text == condition.text ||
      (condition.value.is(json::Type::boolean) && lower(text) == condition.text))
    return yes;
  if (!condition.value.is(json::Type::number) || !json::is_number(text) ||
      (text + condition.text).find_first_of("eE") != std::string::npos ||
      json::Value::number(text) != condition.value)
    return no;
  // The two values are numerically equal. A whole number such as "10.00" is a clear match. A
  // fraction that is spelled differently, such as "1.10" for 1.1, is doubtful.
  return text.find_first_not_of(".0", text.find('.')) == std::string::npos ? yes : doubtful;
}

// Returns the best match of the condition among the values that `pointer` selects below `at`.
RecordFilter::Match match_below(const RecordFilter::Condition& condition, json::Raw at,
                                std::string_view pointer) {
  using enum RecordFilter::Match;
  if (at.source().empty()) return no;
  if (pointer.empty()) {
    if (at.is_string()) return match_of_text(condition, at.text());
    if (at.is_array() || at.is_object()) return no;
    const auto value = json::parse(at.source());
    return value && *value == condition.value ? yes : no;
  }
  const std::string step = json::next_step(pointer);
  if (!at.is_array()) return match_below(condition, at[step], pointer);
  RecordFilter::Match found = no;
  std::size_t index = 0;
  at.items([&](json::Raw item) {
    if (found != yes && (step == "*" || step == std::to_string(index++)))
      found = std::max(found, match_below(condition, item, pointer));
  });
  return found;
}

// Returns true if the JSON schema `root` proves that no scalar value can exist at `pointer`.
bool rules_out(const json::Value& root, std::string_view pointer) {
  for (const json::Value* schema = &root; schema != nullptr;) {
    if (const std::string target = text_of(*schema, "$ref"); target.starts_with('#'))
      schema = json::find(root, std::string_view{target}.substr(1));
    if (schema == nullptr) break;
    const std::string type = text_of(*schema, "type");
    if (pointer.empty()) return type == "array" || type == "object";
    const std::string step = json::next_step(pointer);
    if (type == "array" && (step == "*" || is_whole_number(step))) {
      schema = schema->find("prefixItems") == nullptr ? schema->find("items") : nullptr;
      continue;
    }
    if (!type.empty() && type != "object") return true;
    // A closed object allows only the properties that it lists.
    const bool is_closed = !flag_at(*schema, "additionalProperties", true) &&
                           schema->find("patternProperties") == nullptr;
    schema = json::find(*schema, "/properties" + json::step_to(step));
    if (schema == nullptr) return is_closed;
  }
  return false;
}

}  // namespace

Result<void> RecordFilter::add(std::string pointer, std::string value) {
  if (pointer.empty() || !json::check_pointer(pointer))
    return fail(Errc::invalid_argument,
                "the filter '" + pointer + "' must be a JSON pointer, as in where[/status]=open");
  if (conditions_.size() == filter_conditions_max)
    return fail(Errc::invalid_argument, "a list can have at most 8 filters");
  if (std::ranges::count(conditions_, pointer, &Condition::pointer) != 0)
    return fail(Errc::invalid_argument, "the filter '" + pointer + "' is given more than once");
  json::Value scalar = json::parse(value).value_or(json::Value::string(value));
  if (scalar.is(json::Type::string)) value = scalar.text();
  conditions_.push_back({std::move(pointer), std::move(value), std::move(scalar)});
  return {};
}

Result<void> RecordFilter::check(const json::Value& declaration) const {
  const json::Value* schema = declaration.find("schema");
  // A ledger's schema describes only the field `data` of its entries.
  const std::string root = declaration.find("ledger") == nullptr ? "" : "/data";
  for (const Condition& condition : conditions_)
    if (schema != nullptr && condition.pointer.starts_with(root + "/") &&
        rules_out(*schema, std::string_view{condition.pointer}.substr(root.size())))
      return fail(Errc::invalid_argument,
                  "the collection's schema allows no single value at '" + condition.pointer +
                      "'. Check the spelling. For the items of an array, write /lines/*/item");
  return {};
}

bool RecordFilter::matches(std::string_view stored) const {
  return match(stored) == Match::yes;
}

RecordFilter::Match RecordFilter::match(std::string_view stored) const {
  Match all = Match::yes;
  for (const Condition& condition : conditions_)
    if (all != Match::no)
      all = std::min(all, match_below(condition, json::Raw{stored}, condition.pointer));
  return all;
}

}  // namespace mainstay::api
