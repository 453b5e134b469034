// Compiles and evaluates the conditions of the mapping language. A condition has one of these
// forms:
//
//   {"value": rule, "equals" | "in" | "same" | "exists" | "above" | "below": …}
//   {"all": […]}, {"any": […]}, {"not": …}
//
// "equals" and "in" compare with constants, and "same" compares with another rule's result. holds()
// evaluates a condition. cover() collects the document values that it could read.
//
// The Compiler methods at the end are declared in compiler.hpp. `text` is the condition's JSON, and
// `location` is its place in the mapping, for error messages. enter() checks the size limits and
// increments the nesting depth `depth_`.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/integration/mapping/compiler.hpp"
#include "runtime/integration/mapping/exact.hpp"

namespace mainstay::integration::rules {

namespace {

using json::Type;

class Group final : public Condition {
 public:
  Group(bool all, std::vector<ConditionPtr> parts) : all_{all}, parts_{std::move(parts)} {}

  Result<bool> holds(const Scope& scope) const override {
    for (const ConditionPtr& part : parts_) {
      TRY_ASSIGN(const bool good, part->holds(scope));
      // The first false part decides an "all" group, and the first true part decides an "any"
      // group.
      if (good != all_) return good;
    }
    return all_;
  }
  void cover(const Reach& reach, Coverage& coverage) const override {
    for (const ConditionPtr& part : parts_) part->cover(reach, coverage);
  }

 private:
  const bool all_;  // True for an "all" group, and false for an "any" group.
  const std::vector<ConditionPtr> parts_;
};

class Not final : public Condition {
 public:
  explicit Not(ConditionPtr part) : part_{std::move(part)} {}
  Result<bool> holds(const Scope& scope) const override {
    TRY_ASSIGN(const bool good, part_->holds(scope));
    return !good;
  }
  void cover(const Reach& reach, Coverage& coverage) const override {
    part_->cover(reach, coverage);
  }

 private:
  const ConditionPtr part_;
};

// The tests that a value must pass. A missing value fails every test except "exists": false.
struct Test {
  std::vector<Value> among;  // The constants of "equals" or "in".
  bool has_among = false;
  RulePtr same;  // Null if the condition has no "same" test.
  std::optional<bool> exists;
  std::optional<json::Number> above;
  std::optional<json::Number> below;
};

class Comparison final : public Condition {
 public:
  Comparison(RulePtr value, Test test) : value_{std::move(value)}, test_{std::move(test)} {}

  Result<bool> holds(const Scope& scope) const override {
    TRY_ASSIGN(const std::optional<Value> value, value_->eval(scope));
    if (test_.exists && *test_.exists != value.has_value()) return false;
    if (test_.has_among &&
        (!value || std::find(test_.among.begin(), test_.among.end(), *value) == test_.among.end()))
      return false;
    if (test_.same) {
      TRY_ASSIGN(const std::optional<Value> other, test_.same->eval(scope));
      if (!value || !other || *value != *other) return false;
    }
    if (!test_.above && !test_.below) return true;
    if (!value) return false;
    const auto text = text_of(*value);
    const auto number = plain_number(text.value_or(""));
    if (!number)
      return value_->refuse(
          scope, "the operators \"above\" and \"below\" require a number, but the value " +
                     number.error().message);
    const json::Number size = json::number_of(*number);
    return (!test_.above || size > *test_.above) && (!test_.below || size < *test_.below);
  }
  void cover(const Reach& reach, Coverage& coverage) const override {
    value_->cover(reach, coverage);
    if (test_.same) test_.same->cover(reach, coverage);
  }

 private:
  const RulePtr value_;
  const Test test_;
};

Result<std::optional<json::Number>> bound_of(const Value& text, std::string_view name,
                                             const std::string& location) {
  const Value* bound = text.find(name);
  if (bound == nullptr) return std::nullopt;
  const bool good =
      (bound->is(Type::number) || bound->is(Type::string)) && json::is_number(bound->text());
  if (!good) return wrong(location + "." + std::string{name}, "expected a number");
  return json::number_of(bound->text());
}

}  // namespace

Result<ConditionPtr> Compiler::condition(const Value& text, const std::string& location) {
  TRY(enter(location));
  auto made = condition_parts(text, location);
  --depth_;
  return made;
}

Result<ConditionPtr> Compiler::condition_parts(const Value& text, const std::string& location) {
  if (text.find("value") != nullptr) return comparison(text, location);
  TRY(check_members(text, location, {"value", "all", "any", "not"}));
  if (text.members().size() != 1)
    return wrong(location,
                 "expected one of {\"value\": …, \"equals\": …}, {\"all\": […]}, {\"any\": […]}, "
                 "{\"not\": …}");
  const auto& [name, parts_text] = text.members().front();
  if (name == "not") {
    TRY_ASSIGN(ConditionPtr part, condition(parts_text, location + ".not"));
    return std::make_unique<const Not>(std::move(part));
  }
  if (!parts_text.is(Type::array) || parts_text.items().empty())
    return wrong(location + "." + name, "expected a non-empty array of conditions");
  std::vector<ConditionPtr> parts;
  for (const Value& item : parts_text.items()) {
    TRY_ASSIGN(ConditionPtr part,
               condition(item, fmt::format("{}.{}[{}]", location, name, parts.size())));
    parts.push_back(std::move(part));
  }
  return std::make_unique<const Group>(name == "all", std::move(parts));
}

Result<ConditionPtr> Compiler::comparison(const Value& text, const std::string& location) {
  TRY(check_members(text, location, {"value", "equals", "in", "same", "exists", "above", "below"}));
  if (text.members().size() < 2)
    return wrong(location,
                 "a condition needs \"value\" and one of these operators: equals, in, same, "
                 "exists, above, below");
  TRY_ASSIGN(RulePtr value, rule(*text.find("value"), location + ".value"));
  Test test;
  if (const Value* equals = text.find("equals"); equals != nullptr) test.among = {*equals};
  if (const Value* in = text.find("in"); in != nullptr) {
    if (!in->is(Type::array)) return wrong(location + ".in", "expected an array of constants");
    if (!test.among.empty()) return wrong(location, "use either \"equals\" or \"in\", not both");
    test.among = in->items();
  }
  TRY_ASSIGN(test.same, rule_at(text, "same", location));
  test.has_among = text.find("equals") != nullptr || text.find("in") != nullptr;
  if (text.find("exists") != nullptr) {
    TRY_ASSIGN(test.exists, flag(text, "exists", location));
  }
  TRY_ASSIGN(test.above, bound_of(text, "above", location));
  TRY_ASSIGN(test.below, bound_of(text, "below", location));
  return std::make_unique<const Comparison>(std::move(value), std::move(test));
}

}  // namespace mainstay::integration::rules
