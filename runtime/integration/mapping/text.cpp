// The mapping language's text rules: $concat, $date, $format, $hash, $key, $lookup, $split, $text
// and $uuid. A mapping is a JSON template that converts an input document into an output value. It
// is compiled into a tree of Rule objects.
//
// A rule's make() computes its output, or returns nullopt for "no value". cover_parts() marks the
// input values that the rule could read, so that the remaining values can be reported as unmapped.
// where() returns the JSON pointer to the rule's input, and refuse() returns an error that rejects
// the document.
#include <algorithm>

#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/time_zone.hpp"
#include "runtime/integration/mapping/compiler.hpp"
#include "runtime/integration/mapping/dates.hpp"
#include "runtime/integration/mapping/name_id.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/integration/mapping/signs.hpp"

namespace mainstay::integration::rules {

namespace {

using json::Type;

// Evaluates a rule and converts its value to text. Returns nullopt if the rule produces no value.
Result<std::optional<std::string>> evaluate_as_text(const Rule& rule, const Scope& scope) {
  TRY_ASSIGN(const std::optional<Value> value, rule.eval(scope));
  if (!value) return std::nullopt;
  auto text = text_of(*value);
  if (!text)
    return rule.refuse(scope, "a value of type " + std::string{json::to_string(value->type())} +
                                  " cannot be converted to text");
  return text;
}

// Returns `text` as a JSON string, and subtracts its size from the output bytes that the document
// may still produce. Fails if too few bytes are left.
Outcome budgeted_string(const Rule& rule, const Scope& scope, std::string text) {
  const std::size_t bytes = text.size();
  return budgeted(rule, scope, Value::string(std::move(text)), bytes);
}

// The base class of rules that transform the text of one input rule.
class OfText : public Rule {
 public:
  explicit OfText(RulePtr value) : value_{std::move(value)} {}
  std::string where(const Scope& scope) const override { return value_->where(scope); }

 protected:
  // Computes the rule's output from the text of the input rule.
  virtual Outcome of(const Scope& scope, std::string text) const = 0;

 private:
  Outcome make(const Scope& scope) const final {
    TRY_ASSIGN(std::optional<std::string> text, evaluate_as_text(*value_, scope));
    if (!text) return std::nullopt;
    return of(scope, *std::move(text));
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const final {
    value_->cover(reach, coverage);
  }

  const RulePtr value_;
};

enum class Case { as_it_is, upper, lower };

// Implements $text, which trims a text, changes its case and pads it with zeros.
class TextOf final : public OfText {
 public:
  TextOf(RulePtr value, bool trim, Case letters, std::size_t width)
      : OfText{std::move(value)}, trim_{trim}, letters_{letters}, width_{width} {}

 private:
  Outcome of(const Scope& scope, std::string text) const override {
    if (trim_) text = std::string{trimmed(text, " \t\r\n")};
    if (trim_ && text.empty()) return std::nullopt;
    for (char& c : text) {  // Only ASCII letters change case.
      if (letters_ == Case::upper && c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
      if (letters_ == Case::lower && c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    if (width_ > 0 && !text.empty() && all_digits(text)) {
      text.erase(0, std::min(text.find_first_not_of('0'), text.size()));
      text.insert(0, width_ - std::min(width_, text.size()), '0');
    }
    return budgeted_string(*this, scope, std::move(text));
  }

  const bool trim_;
  const Case letters_;
  // The width to which an all-digit text is padded with leading zeros, after its own leading zeros
  // are removed. With a width of 4, both "42" and "000042" become "0042". 0 disables this.
  const std::size_t width_;
};

// Implements $lookup, which returns the value that a lookup table has for the text.
class Lookup final : public OfText {
 public:
  Lookup(RulePtr value, std::string name, std::shared_ptr<const Table> table)
      : OfText{std::move(value)}, name_{std::move(name)}, table_{std::move(table)} {}

 private:
  Outcome of(const Scope& scope, std::string text) const override {
    const auto row = table_->find(text);
    if (row != table_->end()) return budgeted(*this, scope, row->second, bytes_of(row->second));
    // If the rule has a default, returning no value makes the caller use that default.
    if (has_default()) return std::nullopt;
    return refuse(scope, "the value '" + text.substr(0, 64) +
                             "' is not in the mapping's lookup table " + name_);
  }

  const std::string name_;
  const std::shared_ptr<const Table> table_;
};

// Implements $split, which splits the text at the separator `by` and returns the part with the
// index `part`.
class Split final : public OfText {
 public:
  Split(RulePtr value, std::string by, std::size_t part)
      : OfText{std::move(value)}, by_{std::move(by)}, part_{part} {}

 private:
  Outcome of(const Scope& scope, std::string text) const override {
    std::size_t at = 0;
    for (std::size_t i = 0; i < part_; ++i) {
      at = text.find(by_, at);
      if (at == std::string::npos) return std::nullopt;
      at += by_.size();
    }
    return budgeted_string(*this, scope, text.substr(at, text.find(by_, at) - at));
  }

  const std::string by_;
  const std::size_t part_;
};

// Implements $date, which parses a date or time and formats it as `form` specifies.
class DateOf final : public OfText {
 public:
  DateOf(RulePtr value, DateForm form, bool assumes_old_offset)
      : OfText{std::move(value)}, form_{std::move(form)}, assumes_old_offset_{assumes_old_offset} {}

 private:
  Outcome of(const Scope& scope, std::string text) const override {
    bool is_guess = false;
    auto date = date_text(text, form_, assumes_old_offset_ ? nullptr : &is_guess);
    if (!date) return refuse(scope, date.error().message);
    if (is_guess) scope.budget.guesses.push_back(*date);
    return budgeted_string(*this, scope, *std::move(date));
  }

  const DateForm form_;
  const bool assumes_old_offset_;
};

// Implements $hash, which returns a hash of the value's canonical JSON.
class Hash final : public Rule {
 public:
  explicit Hash(RulePtr value) : value_{std::move(value)} {}

 private:
  Outcome make(const Scope& scope) const override {
    TRY_ASSIGN(const std::optional<Value> value, value_->eval(scope));
    if (!value) return std::nullopt;
    return budgeted_string(*this, scope, hex_of(xxh3_128(json::canonical_text(*value))));
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    value_->cover(reach, coverage);
  }

  const RulePtr value_;
};

// Combines the texts of several rules into one. It produces no value if any part is missing.
class Joined final : public Rule {
 public:
  // `concat` joins the texts with the separator ($concat, $format). `key` first escapes each text
  // for use in a record key ($key). `id` derives a UUID from the texts ($uuid).
  enum class How { concat, key, id };
  Joined(How how, std::string separator, std::vector<RulePtr> parts)
      : how_{how}, separator_{std::move(separator)}, parts_{std::move(parts)} {}

 private:
  Outcome make(const Scope& scope) const override {
    std::vector<std::string> texts;
    for (const RulePtr& part : parts_) {
      TRY_ASSIGN(std::optional<std::string> text, evaluate_as_text(*part, scope));
      if (!text) return std::nullopt;
      texts.push_back(how_ == How::key ? key_part(*text) : *std::move(text));
    }
    if (how_ == How::id) return budgeted_string(*this, scope, name_id(texts));
    return budgeted_string(*this, scope, fmt::to_string(fmt::join(texts, separator_)));
  }
  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    for (const RulePtr& part : parts_) part->cover(reach, coverage);
  }

  const How how_;
  const std::string separator_;
  const std::vector<RulePtr> parts_;
};

// --- Compiling the rules ---
//
// Below, `text` is the rule's JSON in the mapping, and `location` is its path there. wrong()
// returns a configuration error for a location. The Compiler compiles nested rules, and reads a
// rule's options: flag() reads a boolean, word() a string, and count() an integer with an upper
// limit.

Result<RulePtr> build_text(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(RulePtr value, compiler.rule_at(text, "$text", location));
  TRY_ASSIGN(const bool trim, compiler.flag(text, "trim", location));
  TRY_ASSIGN(const std::string letters, compiler.word(text, "case", location));
  if (!letters.empty() && letters != "upper" && letters != "lower")
    return wrong(location + ".case", "expected \"upper\" or \"lower\"");
  const Case how = letters.empty()      ? Case::as_it_is
                   : letters == "upper" ? Case::upper
                                        : Case::lower;
  constexpr std::uint64_t width_max = 100;
  TRY_ASSIGN(const auto width, compiler.count(text, "width", width_max, location));
  return std::make_unique<TextOf>(std::move(value), trim, how, width.value_or(0));
}

Result<RulePtr> build_lookup(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(RulePtr value, compiler.rule_at(text, "$lookup", location));
  TRY_ASSIGN(std::string name, compiler.word(text, "table", location));
  auto table = compiler.table(name);
  // The tables "symbols" and "units" can come from an adapter's definition. `is_alone` means that
  // the mapping is compiled without such a definition. A lookup in the missing table "symbols" then
  // returns its text unchanged.
  if (table == nullptr && name == "symbols" && compiler.is_alone)
    return std::make_unique<TextOf>(std::move(value), false, Case::as_it_is, 0);
  if (table == nullptr && (name == "symbols" || name == "units"))
    return wrong(location + ".table",
                 "expected the name of a lookup table defined in \"tables\". This one can also "
                 "come from [units] in the adapter's definition");
  if (table == nullptr)
    return wrong(location + ".table", "expected the name of a lookup table defined in \"tables\"");
  return std::make_unique<Lookup>(std::move(value), std::move(name), std::move(table));
}

Result<RulePtr> build_split(Compiler& compiler, const Value& text, const std::string& location) {
  constexpr std::uint64_t parts_max = 1000;
  TRY_ASSIGN(RulePtr value, compiler.rule_at(text, "$split", location));
  TRY_ASSIGN(std::string by, compiler.word(text, "by", location));
  TRY_ASSIGN(const auto part, compiler.count(text, "part", parts_max, location));
  if (by.empty() || !part)
    return wrong(location,
                 "splitting a text requires the options \"by\" (the separator) and \"part\" (which "
                 "part to return, where 0 is the first)");
  return std::make_unique<Split>(std::move(value), std::move(by), *part);
}

// Returns the time zone that `option` names, or null if the option is absent.
Result<ZonePtr> zone_of(Compiler& compiler, const Value& text, std::string_view option,
                        const std::string& location) {
  TRY_ASSIGN(const std::string name, compiler.word(text, option, location));
  if (name.empty()) return ZonePtr{};
  if (option == "offset") {
    if (const auto offset = offset_of(name); !offset)
      return wrong(location + ".offset", offset.error().message);
  }
  auto zone = find_zone(name);
  if (!zone) return wrong(location + "." + std::string{option}, zone.error().message);
  return zone;
}

Result<std::optional<DatePattern>> pattern_of(const std::string& text,
                                              const std::string& location) {
  if (text.empty()) return std::nullopt;
  auto pattern = DatePattern::parse(text);
  if (!pattern) return wrong(location, pattern.error().message);
  return *std::move(pattern);
}

Result<RulePtr> build_date(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(RulePtr value, compiler.rule_at(text, "$date", location));
  TRY_ASSIGN(const std::string pattern, compiler.word(text, "pattern", location));
  TRY_ASSIGN(std::string as, compiler.word(text, "as", location));
  TRY_ASSIGN(const ZonePtr zone, zone_of(compiler, text, "zone", location));
  TRY_ASSIGN(const ZonePtr offset, zone_of(compiler, text, "offset", location));
  if (zone && offset) return wrong(location, "use either \"zone\" or \"offset\", not both");
  const bool by_pattern = as.find('%') != std::string::npos;
  if (!as.empty() && as != "time" && as != "date" && !by_pattern)
    return wrong(location + ".as", "expected \"time\", \"date\" or a pattern such as \"%Y%m%d\"");
  if (by_pattern && offset)
    return wrong(location + ".offset",
                 "cannot be combined with a date pattern in the option \"as\". Use the option "
                 "\"zone\" instead, for example \"zone\": \"+01:00\"");
  if (as == "time") as.clear();
  if (as == "date") as = "%Y-%m-%d";
  // The fields are the input pattern, the input's time zone, the output pattern and the output's
  // time zone. The option "zone" thus applies to both input and output, but "offset" applies only
  // to the input.
  DateForm form{{}, zone ? zone : offset, {}, zone};
  TRY_ASSIGN(form.pattern,
             pattern_of(std::string{trimmed(plain_signs(pattern))}, location + ".pattern"));
  TRY_ASSIGN(form.as, pattern_of(as, location + ".as"));
  if (const auto good = check_form(form); !good)
    return wrong(location + ".pattern", good.error().message);
  TRY_ASSIGN(const bool assumes_old_offset, compiler.flag(text, "assume_old_offset", location));
  return std::make_unique<DateOf>(std::move(value), std::move(form), assumes_old_offset);
}

Result<RulePtr> build_hash(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(RulePtr value, compiler.rule_at(text, "$hash", location));
  return std::make_unique<Hash>(std::move(value));
}

Result<RulePtr> build_concat(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(auto parts, compiler.rules(*text.find("$concat"), location + ".$concat"));
  TRY_ASSIGN(std::string separator, compiler.word(text, "separator", location));
  return std::make_unique<Joined>(Joined::How::concat, std::move(separator), std::move(parts));
}

Result<RulePtr> build_key(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(auto parts, compiler.rules(*text.find("$key"), location + ".$key"));
  return std::make_unique<Joined>(Joined::How::key, "/", std::move(parts));
}

Result<RulePtr> build_id(Compiler& compiler, const Value& text, const std::string& location) {
  TRY_ASSIGN(auto parts, compiler.rules(*text.find("$uuid"), location + ".$uuid"));
  return std::make_unique<Joined>(Joined::How::id, "", std::move(parts));
}

// Compiles a template such as "SO-{/number}-{line}" into a concatenation of literal texts and
// paths.
Result<RulePtr> build_format(Compiler& compiler, const Value& text, const std::string& location) {
  const std::string at = location + ".$format";
  const Value& form = *text.find("$format");
  if (!form.is(Type::string)) return wrong(at, "expected a string such as \"SO-{/number}\"");
  std::string_view rest = form.text();
  Value parts = Value::array();
  std::string literal;
  while (!rest.empty()) {
    const char c = rest.front();
    if ((c == '{' || c == '}') && rest.size() > 1 && rest[1] == c) {
      literal += c;
      rest.remove_prefix(2);
    } else if (c == '{') {
      const std::size_t end = rest.find('}');
      if (end == std::string_view::npos)
        return wrong(at, "a '{' has no closing '}'. Write {{ for a literal {");
      parts.items().push_back(Value::object({{"$const", Value::string(std::move(literal))}}));
      literal.clear();
      parts.items().push_back(Value::string(std::string{rest.substr(1, end - 1)}));
      rest.remove_prefix(end + 1);
    } else if (c == '}') {
      return wrong(at, "a '}' has no opening '{'. Write }} for a literal }");
    } else {
      literal += c;
      rest.remove_prefix(1);
    }
  }
  parts.items().push_back(Value::object({{"$const", Value::string(std::move(literal))}}));
  TRY_ASSIGN(auto rules, compiler.rules(parts, at));
  return std::make_unique<Joined>(Joined::How::concat, "", std::move(rules));
}

}  // namespace

// Each row has an operator's name, the options that it accepts and the function that compiles it.
const std::vector<Operator>& text_operators() {
  static const std::vector<Operator> table = {
      {"$concat", {"separator"}, build_concat},
      {"$date", {"pattern", "zone", "offset", "as", "assume_old_offset"}, build_date},
      {"$format", {}, build_format},
      {"$hash", {}, build_hash},
      {"$key", {}, build_key},
      {"$lookup", {"table"}, build_lookup},
      {"$split", {"by", "part"}, build_split},
      {"$text", {"trim", "case", "width"}, build_text},
      {"$uuid", {}, build_id},
  };
  return table;
}

}  // namespace mainstay::integration::rules
