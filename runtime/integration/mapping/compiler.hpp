// Compiles the JSON text of a mapping into rules and conditions. A `location` parameter is a
// location in the mapping, such as "records[0].key", and is used in error messages. This header is
// private to the mapping's sources.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/rule.hpp"

namespace mainstay::integration::rules {

using Table = std::map<std::string, Value, std::less<>>;

class Compiler;

// Describes one kind of rule of the form {"$name": argument, option: …}. `build` receives the
// entire JSON object.
struct Operator {
  std::string_view name;
  std::vector<std::string_view> options;
  Result<RulePtr> (*build)(Compiler& compiler, const Value& text, const std::string& location);
};
// Each function returns the operators of one source file, in alphabetical order.
const std::vector<Operator>& shape_operators();   // Defined in shape.cpp.
const std::vector<Operator>& text_operators();    // Defined in text.cpp.
const std::vector<Operator>& number_operators();  // Defined in number.cpp.
const std::vector<Operator>& cell_operators();    // Defined in cell_rule.cpp.

class Compiler {
 public:
  // All functions of this class that can fail return invalid_argument. The message names the
  // location in the mapping and the expected input.

  Result<void> read_tables(const Value& tables);
  // Adds rows to a lookup table, which is created if necessary. A row replaces an existing row with
  // the same key.
  void extend_table(const std::string& name, const Value& rows);

  Result<RulePtr> rule(const Value& text, const std::string& location);
  Result<ConditionPtr> condition(const Value& text, const std::string& location);
  // These compile the field `name` of the object `text`. They return null if it is absent.
  Result<RulePtr> rule_at(const Value& text, std::string_view name, const std::string& location);
  Result<ConditionPtr> condition_at(const Value& text, std::string_view name,
                                    const std::string& location);
  // Compiles the list paths of an iteration. `text` is a path such as "lines", an object such as
  // {"path":"lines","single":true}, or an array of these for nested lists.
  Result<std::vector<EachPath>> lists(const Value& text, const std::string& location);

  // Helpers for operators. rules() compiles an array of rules. flag(), word() and count() read a
  // boolean, string or integer option by name.
  Result<std::vector<RulePtr>> rules(const Value& text, const std::string& location);
  Result<bool> flag(const Value& text, std::string_view option, const std::string& location);
  // Returns an empty string if the option is absent.
  Result<std::string> word(const Value& text, std::string_view option, const std::string& location);
  Result<std::optional<std::uint64_t>> count(const Value& text, std::string_view option,
                                             std::uint64_t most, const std::string& location);
  // Returns null if there is no lookup table with this name.
  std::shared_ptr<const Table> table(std::string_view name) const;

  // True if the mapping is compiled without an adapter definition, which normally supplies the
  // table "symbols" (unit code to symbol). A lookup in that missing table then returns the unit
  // code unchanged instead of failing.
  bool is_alone = false;

 private:
  Result<EachPath> list(const Value& text, const std::string& location);
  // Compiles a rule with an operator, such as {"$text": …}.
  Result<RulePtr> operation(const Value& text, const std::string& location);
  // Compiles a rule without an operator: an object, an array, a path or a constant.
  Result<RulePtr> plain(const Value& text, const std::string& location);
  // Reads the options that every operator accepts.
  Result<Rule::Common> common(const Value& text, const std::string& location);
  Result<ConditionPtr> condition_parts(const Value& text, const std::string& location);
  Result<ConditionPtr> comparison(const Value& text, const std::string& location);
  // Counts one more rule and one more nesting level, and checks both limits. After a success, the
  // caller must decrement `depth_`.
  Result<void> enter(const std::string& location);

  std::map<std::string, std::shared_ptr<const Table>, std::less<>> tables_;
  std::size_t rules_ = 0;
  std::size_t depth_ = 0;
};

// Returns an invalid_argument error for a location in the mapping.
Failure wrong(const std::string& location, std::string_view what);

// These functions compile the rules that have no operator: an object of rules, an array of rules, a
// path and a constant. They are defined in shape.cpp.
Result<RulePtr> make_object(Compiler& compiler, const Value& text, const std::string& location);
Result<RulePtr> make_array(Compiler& compiler, const Value& text, const std::string& location);
Result<RulePtr> make_path(const Value& text, const std::string& location);
RulePtr make_constant(Value value);

// Returns `value` as the rule's output, if the budget has `bytes` left for it.
Outcome budgeted(const Rule& rule, const Scope& scope, Value value, std::size_t bytes);

}  // namespace mainstay::integration::rules
