// The mapping language's structural rules: objects, arrays, paths and constants, and the operators
// $const, $context, $each, $first, $if, $index, $path and $pick. A mapping is a JSON template that
// converts an input document into an output value. It is compiled into a tree of Rule objects.
//
// Each rule class has up to three functions:
// - make() computes the rule's output. It returns nullopt for "no value", and an enclosing object
//   or array then omits the field or item.
// - cover_parts() marks the input values that the rule could read. Unmarked values are reported as
//   unmapped.
// - where() returns the JSON pointer to the rule's input, for error messages.
//
// A Scope is the current position in the input. Its `budget` limits the work and the output size
// for one document.
#include <algorithm>
#include <array>

#include "runtime/integration/mapping/compiler.hpp"

namespace mainstay::integration::rules {

namespace {

using json::Type;

class Constant final : public Rule {
 public:
  explicit Constant(Value value) : value_{std::move(value)}, bytes_{bytes_of(value_)} {}

 private:
  Outcome make(const Scope& scope) const override { return budgeted(*this, scope, value_, bytes_); }
  void cover_parts(const Reach&, Coverage&) const override {}

  const Value value_;
  const std::size_t bytes_;
};

// Implements $path, which copies the input value at a path.
class Copy final : public Rule {
 public:
  explicit Copy(Path path) : path_{std::move(path)} {}
  std::string where(const Scope& scope) const override { return path_.pointer(scope); }

 private:
  Outcome make(const Scope& scope) const override {
    const Value* value = path_.find(scope);
    if (value == nullptr) return std::nullopt;
    return budgeted(*this, scope, *value, bytes_of(*value));
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    const auto found = path_.find_all(reach);
    for (const auto& [value, from] : found) coverage.add(value);
    // `coverage.paths` records for each path of the mapping whether it has matched any input value
    // so far. A rule that has a default value is left out.
    if (coverage.paths != nullptr && !has_default())
      (*coverage.paths)[path_.text()] |= !found.empty();
  }

  const Path path_;
};

class ObjectOf final : public Rule {
 public:
  using Members = std::vector<std::pair<std::string, RulePtr>>;
  explicit ObjectOf(Members members) : members_{std::move(members)} {}

 private:
  Outcome make(const Scope& scope) const override {
    Value object = Value::object();
    for (const auto& [name, rule] : members_) {
      TRY_ASSIGN(std::optional<Value> value, rule->eval(scope));
      if (value) object.members().emplace_back(name, *std::move(value));
    }
    return object;
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    for (const auto& [name, rule] : members_) rule->cover(reach, coverage);
  }

  const Members members_;
};

class ArrayOf final : public Rule {
 public:
  explicit ArrayOf(std::vector<RulePtr> items) : items_{std::move(items)} {}

 private:
  Outcome make(const Scope& scope) const override {
    Value array = Value::array();
    for (const RulePtr& rule : items_) {
      TRY_ASSIGN(std::optional<Value> value, rule->eval(scope));
      if (value) array.items().push_back(*std::move(value));
    }
    return array;
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    for (const RulePtr& rule : items_) rule->cover(reach, coverage);
  }

  const std::vector<RulePtr> items_;
};

// Implements $each, which builds an array by applying the rule `value` to each list item that
// satisfies the optional condition `where`. Several `lists` are nested, outermost first.
class Loop final : public Rule {
 public:
  Loop(std::vector<EachPath> lists, ConditionPtr where, RulePtr value)
      : lists_{std::move(lists)}, where_{std::move(where)}, value_{std::move(value)} {}
  std::string where(const Scope& scope) const override { return lists_[0].path.pointer(scope); }

 private:
  // Visits the items of the innermost lists. The item index keeps counting across these lists, as
  // if they were one list.
  Result<void> visit(const Scope& scope, const Visit& each) const {
    std::size_t index = 0;
    return go_through(lists_, scope, [&](const Scope& at) {
      // Passes a copy of the scope `at` in which only the item index is replaced.
      return each({at.root, at.context, at.budget, at.item, index++, at.outer});
    });
  }

  Outcome make(const Scope& scope) const override {
    if (lists_[0].path.find(scope) == nullptr) return std::nullopt;
    Value array = Value::array();
    TRY(visit(scope, [&](const Scope& at) -> Result<void> {
      if (where_) {
        TRY_ASSIGN(const bool wanted, where_->holds(at));
        if (!wanted) return {};
      }
      TRY_ASSIGN(std::optional<Value> value, value_->eval(at));
      if (value) array.items().push_back(*std::move(value));
      return {};
    }));
    return array;
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    reach_into(lists_, reach, [&](const Reach& items) {
      if (where_) where_->cover(items, coverage);
      value_->cover(items, coverage);
    });
  }

  const std::vector<EachPath> lists_;
  const ConditionPtr where_;
  const RulePtr value_;
};

// Implements $pick, which selects a list item by the values of its fields. For example, it selects
// the ship-to address from a list of parties.
class Pick final : public Rule {
 public:
  // A field of the item and its accepted values, in order of preference. A JSON null in `wanted`
  // accepts an item that lacks the field.
  struct Qualifier {
    Path member;
    std::vector<Value> wanted;
  };

  Pick(std::vector<EachPath> lists, std::vector<Qualifier> by, RulePtr value, bool first)
      : lists_{std::move(lists)}, by_{std::move(by)}, value_{std::move(value)}, first_{first} {}
  std::string where(const Scope& scope) const override { return lists_[0].path.pointer(scope); }

 private:
  // For each qualifier, the index of the item's value in `wanted`. Ranks are compared
  // lexicographically, and the item with the lowest rank is selected. With `wanted` = ["ST", "BY"],
  // an item with "ST" has the rank {0} and is preferred to an item with "BY".
  using Rank = std::vector<std::size_t>;

  // Scalars are also compared as text, so 2 equals "2". EDI, XML and CSV documents contain only
  // text, but the mapping's author may write a number.
  static bool is_same(const Value& given, const Value& wanted) {
    const auto text = text_of(given);
    return given == wanted || (text && text == text_of(wanted));
  }

  // Returns nullopt if the item does not match all qualifiers.
  std::optional<Rank> rank_of(const Scope& item) const {
    Rank rank;
    for (const Qualifier& one : by_) {
      item.budget.spend(one.wanted.size());
      const Value* found = one.member.find(item);
      const Value given = found == nullptr ? Value{} : *found;
      const auto at =
          std::find_if(one.wanted.begin(), one.wanted.end(),
                       [&given](const Value& wanted) { return is_same(given, wanted); });
      if (at == one.wanted.end()) return std::nullopt;
      rank.push_back(static_cast<std::size_t>(at - one.wanted.begin()));
    }
    return rank;
  }

  // The first pass finds the lowest rank. The second pass evaluates the items with that rank. They
  // must all produce the same value, unless the option "first" is set.
  Outcome make(const Scope& scope) const override {
    std::optional<Rank> best;
    TRY(go_through(lists_, scope, [&](const Scope& at) -> Result<void> {
      const auto rank = rank_of(at);
      if (rank && (!best || *rank < *best)) best = rank;
      return {};
    }));
    std::optional<Value> chosen;
    if (!best) return chosen;
    TRY(go_through(lists_, scope, [&](const Scope& at) -> Result<void> {
      if ((chosen && first_) || rank_of(at) != best) return {};
      TRY_ASSIGN(std::optional<Value> value, value_->eval(at));
      if (chosen && value && *value != *chosen)
        return refuse(
            scope,
            "the rule must select one array item, but several items match and have different "
            "values: " +
                shown(*chosen) + " and " + shown(*value) +
                ". Add more fields to \"by\", or set \"first\": true to use the first match");
      if (!chosen) chosen = std::move(value);
      return {};
    }));
    return chosen;
  }

  // The values of items that do not match the qualifiers count as unread, so that they are reported
  // as unmapped.
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    reach_into(lists_, reach, [&](const Reach& items) {
      for (const Qualifier& one : by_)
        for (const auto& [value, from] : one.member.find_all(items)) coverage.add(value);
      Reach matching{{}, items.outer, items.is_shared};
      for (const Scope& item : items.scopes)
        if (rank_of(item)) matching.scopes.push_back(item);
      if (!matching.scopes.empty()) value_->cover(matching, coverage);
    });
  }

  const std::vector<EachPath> lists_;
  const std::vector<Qualifier> by_;
  const RulePtr value_;
  const bool first_;
};

// Implements $first, which returns the output of the first rule that produces a value.
class FirstOf final : public Rule {
 public:
  explicit FirstOf(std::vector<RulePtr> rules) : rules_{std::move(rules)} {}

 private:
  Outcome make(const Scope& scope) const override {
    for (const RulePtr& rule : rules_) {
      TRY_ASSIGN(std::optional<Value> value, rule->eval(scope));
      if (value) return value;
    }
    return std::nullopt;
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    for (const RulePtr& rule : rules_) rule->cover(reach, coverage);
  }

  const std::vector<RulePtr> rules_;
};

// Implements $if. `otherwise` is null if the rule has no "else".
class Choice final : public Rule {
 public:
  Choice(ConditionPtr test, RulePtr then, RulePtr otherwise)
      : test_{std::move(test)}, then_{std::move(then)}, otherwise_{std::move(otherwise)} {}

 private:
  Outcome make(const Scope& scope) const override {
    TRY_ASSIGN(const bool good, test_->holds(scope));
    const RulePtr& chosen = good ? then_ : otherwise_;
    if (!chosen) return std::nullopt;
    return chosen->eval(scope);
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    test_->cover(reach, coverage);
    if (then_) then_->cover(reach, coverage);
    if (otherwise_) otherwise_->cover(reach, coverage);
  }

  const ConditionPtr test_;
  const RulePtr then_;
  const RulePtr otherwise_;
};

// Implements $index, which returns the index of the current list item plus `start`.
class Index final : public Rule {
 public:
  explicit Index(std::size_t start) : start_{start} {}

 private:
  Outcome make(const Scope& scope) const override { return Value::number(start_ + scope.index); }
  void cover_parts(const Reach&, Coverage&) const override {}

  const std::size_t start_;
};

// Implements $context, which returns a fact about the message being mapped, such as its ID.
class FromContext final : public Rule {
 public:
  explicit FromContext(std::string MapContext::*member) : member_{member} {}

 private:
  Outcome make(const Scope& scope) const override {
    const std::string& text = scope.context.*member_;
    if (text.empty()) return std::nullopt;
    return member_ == &MapContext::revision ? Value::number(text) : Value::string(text);
  }
  void cover_parts(const Reach&, Coverage&) const override {}

  std::string MapContext::*const member_;
};

// --- Compiling the rules ---
//
// Below, `text` is the rule's JSON in the mapping, and `location` is its path there. wrong()
// returns a configuration error for a location. The Compiler compiles nested rules and conditions,
// and reads a rule's options: flag() reads a boolean, and count() an integer with an upper limit.

Result<RulePtr> build_const(Compiler&, const Value& text, const std::string&) {
  return make_constant(*text.find("$const"));
}

Result<RulePtr> build_context(Compiler&, const Value& text, const std::string& location) {
  constexpr std::array<std::pair<std::string_view, std::string MapContext::*>, 6> members = {
      {{"adapter", &MapContext::adapter},
       {"id", &MapContext::message_id},
       {"version", &MapContext::version},
       {"time", &MapContext::time},
       {"topic", &MapContext::topic},
       {"revision", &MapContext::revision}}};
  const Value& name = *text.find("$context");
  for (const auto& [known, member] : members)
    if (name.is(Type::string) && name.text() == known) return std::make_unique<FromContext>(member);
  return wrong(location + ".$context",
               "expected \"adapter\", \"id\", \"version\", \"time\", \"topic\" or \"revision\"");
}

// Compiles the list paths of the operator `name`, which is $each or $pick. With the option
// "single", a value that is not an array counts as a list with one item. The option applies to all
// of these lists.
Result<std::vector<EachPath>> lists_of(Compiler& compiler, const Value& text, std::string_view name,
                                       const std::string& location) {
  TRY_ASSIGN(std::vector<EachPath> lists,
             compiler.lists(*text.find(name), location + "." + std::string{name}));
  TRY_ASSIGN(const bool single, compiler.flag(text, "single", location));
  for (EachPath& list : lists) list.single = list.single || single;
  return lists;
}

Result<RulePtr> build_each(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(std::vector<EachPath> lists, lists_of(compiler, text, "$each", location));
  TRY_ASSIGN(ConditionPtr where, compiler.condition_at(text, "where", location));
  TRY_ASSIGN(RulePtr rule, compiler.rule_at(text, "value", location));
  if (!rule)
    return wrong(location,
                 "the option \"value\" is missing. Set it to the rule to apply to each array item");
  return std::make_unique<Loop>(std::move(lists), std::move(where), std::move(rule));
}

Result<RulePtr> build_first(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(std::vector<RulePtr> rules,
             compiler.rules(*text.find("$first"), location + ".$first"));
  return std::make_unique<FirstOf>(std::move(rules));
}

Result<RulePtr> build_if(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(ConditionPtr test, compiler.condition(*text.find("$if"), location + ".$if"));
  TRY_ASSIGN(RulePtr then, compiler.rule_at(text, "then", location));
  if (!then) return wrong(location, "requires \"then\" (\"else\" is optional)");
  TRY_ASSIGN(RulePtr otherwise, compiler.rule_at(text, "else", location));
  return std::make_unique<Choice>(std::move(test), std::move(then), std::move(otherwise));
}

Result<RulePtr> build_index(Compiler& compiler, const Value& text, const std::string& location) {
  constexpr std::uint64_t start_max = 1'000'000'000;
  TRY_ASSIGN(const auto start, compiler.count(text, "$index", start_max, location));
  return std::make_unique<Index>(*start);
}

Result<RulePtr> build_path(Compiler&, const Value& text, const std::string& location) {
  return make_path(*text.find("$path"), location + ".$path");
}

Result<Pick::Qualifier> qualifier_of(const std::string& member, const Value& wanted,
                                     const std::string& location) {
  auto path = Path::parse(member);
  if (!path) return wrong(location, path.error().message);
  const bool several = wanted.is(Type::array);
  if (wanted.is(Type::object) || (several && wanted.items().empty()))
    return wrong(location,
                 "expected the value to match, such as \"ST\", or a list of values in order of "
                 "preference, such as [\"ST\", \"BY\"]");
  return Pick::Qualifier{*std::move(path), several ? wanted.items() : json::Array{wanted}};
}

Result<RulePtr> build_pick(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(std::vector<EachPath> lists, lists_of(compiler, text, "$pick", location));
  const Value* by = text.find("by");
  if (by == nullptr || !by->is(Type::object) || by->members().empty())
    return wrong(
        location + ".by",
        "expected the field values that select the item, such as {\"entity\": \"ST\"}. To accept "
        "several values, list them in order of preference, such as {\"entity\": [\"ST\", \"BY\"]}");
  std::vector<Pick::Qualifier> qualifiers;
  for (const auto& [member, wanted] : by->members()) {
    TRY_ASSIGN(auto one, qualifier_of(member, wanted, location + ".by." + member.substr(0, 64)));
    qualifiers.push_back(std::move(one));
  }
  // Without the option "value", the rule returns the selected item itself, whose path is ".".
  const Value itself = Value::string(".");
  const Value* value = text.find("value");
  TRY_ASSIGN(RulePtr rule, compiler.rule(value == nullptr ? itself : *value, location + ".value"));
  TRY_ASSIGN(const bool first, compiler.flag(text, "first", location));
  return std::make_unique<Pick>(std::move(lists), std::move(qualifiers), std::move(rule), first);
}

}  // namespace

Result<RulePtr> make_object(Compiler& compiler, const Value& text, const std::string& location) {
  ObjectOf::Members members;
  for (const auto& [name, member] : text.members()) {
    TRY_ASSIGN(RulePtr rule, compiler.rule(member, location + "." + name.substr(0, 64)));
    members.emplace_back(name, std::move(rule));
  }
  return std::make_unique<ObjectOf>(std::move(members));
}

Result<RulePtr> make_array(Compiler& compiler, const Value& text, const std::string& location) {
  std::vector<RulePtr> items;
  for (const Value& item : text.items()) {
    TRY_ASSIGN(RulePtr rule,
               compiler.rule(item, location + "[" + std::to_string(items.size()) + "]"));
    items.push_back(std::move(rule));
  }
  return std::make_unique<ArrayOf>(std::move(items));
}

Result<RulePtr> make_path(const Value& text, const std::string& location) {
  if (!text.is(Type::string)) return wrong(location, "expected a path as a string");
  auto path = Path::parse(text.text());
  if (!path) return wrong(location, path.error().message);
  return std::make_unique<Copy>(*std::move(path));
}

RulePtr make_constant(Value value) {
  return std::make_unique<Constant>(std::move(value));
}

// Each row has an operator's name, the options that it accepts and the function that compiles it.
Outcome budgeted(const Rule& rule, const Scope& scope, Value value, std::size_t bytes) {
  if (scope.budget.bytes < bytes)
    return rule.refuse(scope, "the output of the mapping exceeds the size limit of " +
                                  std::to_string(limits::mapping_output_bytes_max) + " bytes");
  scope.budget.bytes -= bytes;
  return value;
}

const std::vector<Operator>& shape_operators() {
  static const std::vector<Operator> table = {
      {"$const", {}, build_const},
      {"$context", {}, build_context},
      {"$each", {"single", "where", "value"}, build_each},
      {"$first", {}, build_first},
      {"$if", {"then", "else"}, build_if},
      {"$index", {}, build_index},
      {"$path", {}, build_path},
      {"$pick", {"by", "value", "first", "single"}, build_pick},
  };
  return table;
}

}  // namespace mainstay::integration::rules
