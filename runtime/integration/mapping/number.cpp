// The mapping language's exact numeric rules: $decimal, $sum, $product and $unit. A mapping is a
// JSON template that converts an input document into an output value. It is compiled into a tree of
// Rule objects (rule.hpp).
//
// A rule's make() computes its output at a position in the document (Scope), or returns nullopt for
// "no value". cover_parts() marks the input values that the rule could read, so that the remaining
// values can be reported as unmapped. where() returns the JSON pointer to the rule's input, and
// refuse() returns an error that rejects the document.
#include <algorithm>

#include "runtime/base/decimal.hpp"
#include "runtime/integration/mapping/compiler.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/integration/mapping/own_units.hpp"
#include "runtime/integration/mapping/signs.hpp"

namespace mainstay::integration::rules {

namespace {

using json::Type;

// The output format of a numeric rule.
struct Form {
  DecimalForm digits;
  bool as_number = false;
  char point = '.';
  bool negate = false;
  bool absolute = false;

  // Applies the options to a number in JSON syntax. Zero is never negated.
  Value value(std::string text) const {
    const bool negative = text.front() == '-';
    if (absolute && negative) text.erase(0, 1);
    const bool zero = text.find_first_of("123456789") == std::string::npos;
    if (negate && !zero) {
      if (text.front() == '-')
        text.erase(0, 1);
      else
        text.insert(0, "-");
    }
    std::replace(text.begin(), text.end(), '.', point);
    return as_number ? Value::number(std::move(text)) : Value::string(std::move(text));
  }
};

// Converts a JSON string or number to the text of a number in JSON syntax.
Result<std::string> number_text(const Value& value, const NumberStyle& style = {}) {
  if (value.is(Type::number)) return value.text();
  auto number = plain_number(value.is(Type::string) ? value.text() : "", style);
  if (!number) return fail(Errc::invalid_argument, shown(value) + " " + number.error().message);
  return number;
}

// Implements $decimal, which parses a number with the separators in `style`, and formats it as
// `form` specifies.
class DecimalOf final : public Rule {
 public:
  DecimalOf(RulePtr value, NumberStyle style, Form form)
      : value_{std::move(value)}, style_{style}, form_{form} {}
  std::string where(const Scope& scope) const override { return value_->where(scope); }

 private:
  Outcome make(const Scope& scope) const override {
    TRY_ASSIGN(const std::optional<Value> value, value_->eval(scope));
    if (!value) return std::nullopt;
    const auto number = number_text(*value, style_);
    if (!number) return refuse(scope, number.error().message);
    auto text = decimal_text(*number, form_.digits);
    if (!text) return refuse(scope, text.error().message);
    return form_.value(*std::move(text));
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    value_->cover(reach, coverage);
    if (coverage.points == nullptr) return;
    // `coverage.points` collects the decimal mark that the mapping expects in each document value.
    // A value is added only if it reaches this rule unchanged.
    for (const Scope& scope : reach.scopes) {
      Coverage own;
      value_->cover({{scope}, reach.outer}, own);
      const std::optional<Value> input = value_->eval(scope).value_or(std::nullopt);
      for (const Value* read : own.all())
        if (input == *read) coverage.points->emplace(read, style_.point);
    }
  }

  const RulePtr value_;
  const NumberStyle style_;
  const Form form_;
};

// Implements $sum and $product over the array that `parts` produces. A nested array contributes
// each of its items.
class Total final : public Rule {
 public:
  // `factors` is the number of operands that a product requires. It is 0 if any number will do.
  Total(bool sum, RulePtr parts, std::size_t factors, Form form)
      : sum_{sum}, parts_{std::move(parts)}, factors_{factors}, form_{form} {}

 private:
  Outcome make(const Scope& scope) const override {
    TRY_ASSIGN(const std::optional<Value> parts, parts_->eval(scope));
    if (!parts) return std::nullopt;
    std::vector<std::string> numbers;
    if (!parts->is(Type::array)) return refuse(scope, "the rule requires an array as its input");
    // If a factor such as a price is missing, the product has no value. Skipping the factor would
    // treat it as 1.
    if (parts->items().size() < factors_) return std::nullopt;
    for (const Value& part : parts->items()) {
      const auto& list = part.is(Type::array) ? part.items() : json::Array{part};
      for (const Value& value : list) {
        auto number = number_text(value);
        if (!number) return refuse(scope, number.error().message);
        numbers.push_back(*std::move(number));
      }
    }
    auto text = sum_ ? sum_of(numbers, form_.digits) : product_of(numbers, form_.digits);
    if (!text) return refuse(scope, text.error().message);
    return form_.value(*std::move(text));
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    parts_->cover(reach, coverage);
  }

  const bool sum_;
  const RulePtr parts_;
  const std::size_t factors_;
  const Form form_;
};

// Implements $unit, which converts the amount `value` from the unit `from` to the unit `to`.
class UnitOf final : public Rule {
 public:
  // `item` is a rule that produces the record of a stock item, which lists item-specific units such
  // as boxes. If `item` is null, only the standard unit table is used.
  UnitOf(RulePtr value, RulePtr from, RulePtr to, RulePtr item, Form form)
      : value_{std::move(value)},
        from_{std::move(from)},
        to_{std::move(to)},
        item_{std::move(item)},
        form_{form} {}
  std::string where(const Scope& scope) const override { return value_->where(scope); }

 private:
  Result<std::string> code(const Rule& rule, const Scope& scope) const {
    TRY_ASSIGN(const std::optional<Value> code, rule.eval(scope));
    auto text = code ? text_of(*code) : std::nullopt;
    if (!text)
      return refuse(scope, "cannot convert the quantity, because its unit of measure is missing");
    return *std::move(text);
  }

  Outcome make(const Scope& scope) const override {
    TRY_ASSIGN(const std::optional<Value> value, value_->eval(scope));
    if (!value) return std::nullopt;
    const auto number = number_text(*value);
    if (!number) return refuse(scope, number.error().message);
    TRY_ASSIGN(const std::string from, code(*from_, scope));
    TRY_ASSIGN(const std::string to, code(*to_, scope));
    std::optional<Value> item;
    if (item_) {
      TRY_ASSIGN(item, item_->eval(scope));
    }
    auto text = convert(*number, from, to, own_units(item.value_or(Value{})), form_.digits);
    if (!text) return refuse(scope, text.error().message);
    return form_.value(*std::move(text));
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    for (const RulePtr* rule : {&value_, &from_, &to_, &item_})
      if (*rule) (*rule)->cover(reach, coverage);
  }

  const RulePtr value_;
  const RulePtr from_;
  const RulePtr to_;
  const RulePtr item_;
  const Form form_;
};

// --- Compiling the rules ---
//
// Below, `text` is the rule's JSON in the mapping, and `location` is its path there. wrong()
// returns a configuration error for a location. The Compiler compiles nested rules, and reads a
// rule's options: flag() reads a boolean, word() a string, and count() an integer with an upper
// limit.

Result<Form> form_of(Compiler& compiler, const Value& text, const std::string& location) {
  Form form;
  TRY_ASSIGN(const auto scale, compiler.count(text, "scale", Decimal::scale_max, location));
  if (scale) form.digits.scale = static_cast<unsigned>(*scale);
  TRY_ASSIGN(const std::string round, compiler.word(text, "round", location));
  if (!round.empty()) {
    const auto rounding = rounding_of(round);
    if (!rounding)
      return wrong(location + ".round",
                   "expected the rounding mode \"half_even\", \"half_up\", \"down\" or \"up\"");
    if (!scale) return wrong(location + ".round", "requires \"scale\"");
    form.digits.rounding = *rounding;
  }
  TRY_ASSIGN(const std::string as, compiler.word(text, "as", location));
  if (!as.empty() && as != "text" && as != "number" && as != ",")
    return wrong(location + ".as",
                 "expected \"text\", \"number\", or \",\" (text with a decimal comma)");
  form.as_number = as == "number";
  if (as == ",") form.point = ',';
  TRY_ASSIGN(form.negate, compiler.flag(text, "negate", location));
  TRY_ASSIGN(form.absolute, compiler.flag(text, "absolute", location));
  return form;
}

// Reads an option that names a separator character. plain_signs() converts Unicode variants to
// ASCII.
Result<char> sign_of(Compiler& compiler, const Value& text, std::string_view option, char otherwise,
                     const std::string& location) {
  TRY_ASSIGN(const std::string word, compiler.word(text, option, location));
  if (word.empty()) return otherwise;
  const std::string sign = plain_signs(word);
  if (sign.size() != 1 || std::string_view{"0123456789+-eE"}.find(sign) != std::string_view::npos)
    return wrong(location + "." + std::string{option},
                 "expected one separator character, such as \",\"");
  return sign.front();
}

Result<RulePtr> build_decimal(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(RulePtr value, compiler.rule_at(text, "$decimal", location));
  TRY_ASSIGN(const Form form, form_of(compiler, text, location));
  NumberStyle style;
  TRY_ASSIGN(style.point, sign_of(compiler, text, "point", '.', location));
  TRY_ASSIGN(style.group, sign_of(compiler, text, "group", '\0', location));
  if (style.point == style.group)
    return wrong(location + ".group", "must be different from the decimal separator (\"point\")");
  return std::make_unique<DecimalOf>(std::move(value), style, form);
}

template <bool sum>
Result<RulePtr> build_total(Compiler& compiler, const Value& text, const std::string& location) {
  const std::string name = sum ? "$sum" : "$product";
  const Value& parts_text = *text.find(name);
  TRY_ASSIGN(RulePtr parts, compiler.rule(parts_text, location + "." + name));
  TRY_ASSIGN(const Form form, form_of(compiler, text, location));
  const std::size_t factors = !sum && parts_text.is(Type::array) ? parts_text.items().size() : 0;
  return std::make_unique<Total>(sum, std::move(parts), factors, form);
}

Result<RulePtr> build_unit(Compiler& compiler, const Value& text, const std::string& location) {
  if (text.find("from") == nullptr || text.find("to") == nullptr)
    return wrong(location,
                 "a unit conversion requires the options \"from\" and \"to\". Set each option to a "
                 "rule that produces a unit code, such as {\"$const\": \"KGM\"}");
  TRY_ASSIGN(RulePtr value, compiler.rule_at(text, "$unit", location));
  TRY_ASSIGN(RulePtr from, compiler.rule_at(text, "from", location));
  TRY_ASSIGN(RulePtr to, compiler.rule_at(text, "to", location));
  TRY_ASSIGN(RulePtr item, compiler.rule_at(text, "item", location));
  TRY_ASSIGN(const Form form, form_of(compiler, text, location));
  return std::make_unique<UnitOf>(std::move(value), std::move(from), std::move(to), std::move(item),
                                  form);
}

}  // namespace

const std::vector<Operator>& number_operators() {
  static const std::vector<Operator> table = {
      {"$decimal", {"scale", "round", "as", "negate", "absolute", "point", "group"}, build_decimal},
      {"$product", {"scale", "round", "as", "negate", "absolute"}, build_total<false>},
      {"$sum", {"scale", "round", "as", "negate", "absolute"}, build_total<true>},
      {"$unit", {"from", "to", "item", "scale", "round", "as", "negate", "absolute"}, build_unit},
  };
  return table;
}

}  // namespace mainstay::integration::rules
