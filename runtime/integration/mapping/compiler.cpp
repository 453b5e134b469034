#include "runtime/integration/mapping/compiler.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/ranges.h>

namespace mainstay::integration::rules {

namespace {

using json::Type;

constexpr std::string_view common_options[] = {"when", "default", "required", "keep_null"};

const Operator* find_operator(std::string_view name) {
  for (const auto* table :
       {&shape_operators(), &text_operators(), &number_operators(), &cell_operators()})
    for (const Operator& one : *table)
      if (one.name == name) return &one;
  return nullptr;
}

std::string operator_names() {
  std::vector<std::string_view> names;
  for (const auto* table :
       {&shape_operators(), &text_operators(), &number_operators(), &cell_operators()})
    for (const Operator& one : *table) names.push_back(one.name);
  std::sort(names.begin(), names.end());
  return fmt::to_string(fmt::join(names, " "));
}

std::string known_options(const Operator& one) {
  std::string all{one.name};
  for (const std::string_view option : one.options) all += ", " + std::string{option};
  for (const std::string_view option : common_options) all += ", " + std::string{option};
  return all;
}

// Returns whether the object has an operator, which is a field whose name starts with '$'.
bool is_rule(const Value& text) {
  return std::ranges::any_of(text.members(),
                             [](const json::Member& one) { return one.first.starts_with('$'); });
}

}  // namespace

Failure wrong(const std::string& location, std::string_view what) {
  return fail(Errc::invalid_argument, location + ": " + std::string{what});
}

Result<void> Compiler::read_tables(const Value& tables) {
  if (!tables.is(Type::object))
    return wrong("tables",
                 "expected an object of lookup tables, such as {\"units\": {\"u\": \"C62\"}}");
  std::size_t rows = 0;
  for (const auto& [name, rows_text] : tables.members()) {
    const std::string location = "tables." + name.substr(0, 64);
    if (!rows_text.is(Type::object))
      return wrong(location, "expected an object that maps keys to values");
    Table table;
    for (const auto& [key, value] : rows_text.members()) table.emplace(key, value);
    rows += table.size();
    if (rows > limits::mapping_table_rows_max)
      return wrong(location, "the lookup tables have more than " +
                                 std::to_string(limits::mapping_table_rows_max) + " rows");
    tables_.emplace(name, std::make_shared<const Table>(std::move(table)));
  }
  return {};
}

void Compiler::extend_table(const std::string& name, const Value& rows) {
  const auto own = table(name);
  Table all = own != nullptr ? *own : Table{};
  for (const auto& [key, value] : rows.members()) all.insert_or_assign(key, value);
  tables_[name] = std::make_shared<const Table>(std::move(all));
}

std::shared_ptr<const Table> Compiler::table(std::string_view name) const {
  const auto at = tables_.find(name);
  return at == tables_.end() ? nullptr : at->second;
}

Result<void> Compiler::enter(const std::string& location) {
  if (++rules_ > limits::mapping_rules_max)
    return wrong(location, "a mapping can have at most " +
                               std::to_string(limits::mapping_rules_max) + " rules");
  if (depth_ >= limits::mapping_depth_max)
    return wrong(location, "rules can be nested at most " +
                               std::to_string(limits::mapping_depth_max) + " levels deep");
  ++depth_;
  return {};
}

Result<RulePtr> Compiler::rule(const Value& text, const std::string& location) {
  TRY(enter(location));
  auto made =
      text.is(Type::object) && is_rule(text) ? operation(text, location) : plain(text, location);
  --depth_;
  return made;
}

Result<RulePtr> Compiler::rule_at(const Value& text, std::string_view name,
                                  const std::string& location) {
  const Value* field = text.find(name);
  return field == nullptr ? RulePtr{} : rule(*field, fmt::format("{}.{}", location, name));
}

Result<ConditionPtr> Compiler::condition_at(const Value& text, std::string_view name,
                                            const std::string& location) {
  const Value* field = text.find(name);
  return field == nullptr ? ConditionPtr{}
                          : condition(*field, fmt::format("{}.{}", location, name));
}

Result<RulePtr> Compiler::plain(const Value& text, const std::string& location) {
  Result<RulePtr> made = [&]() -> Result<RulePtr> {
    if (text.is(Type::object)) return make_object(*this, text, location);
    if (text.is(Type::array)) return make_array(*this, text, location);
    if (text.is(Type::string)) return make_path(text, location);
    return make_constant(text);
  }();
  if (!made) return made;
  Rule::Common common;
  common.location = location;
  // A null from the document counts as missing, but a literal null in the mapping is kept.
  common.keep_null = text.is(Type::null);
  (*made)->set(std::move(common));
  return made;
}

Result<RulePtr> Compiler::operation(const Value& text, const std::string& location) {
  const Operator* chosen = nullptr;
  for (const auto& [name, member] : text.members()) {
    if (name.empty() || name.front() != '$') continue;
    const Operator* one = find_operator(name);
    if (one == nullptr)
      return wrong(location, "unknown rule '" + name.substr(0, 64) +
                                 "'. Available rules: " + operator_names());
    if (chosen != nullptr)
      return wrong(location,
                   "a rule cannot have both " + std::string{chosen->name} + " and " + name);
    chosen = one;
  }
  for (const auto& [name, member] : text.members()) {
    const bool known = name == chosen->name || std::ranges::contains(chosen->options, name) ||
                       std::ranges::contains(common_options, name);
    if (!known)
      return wrong(location, "unknown field '" + name.substr(0, 64) +
                                 "'. Allowed fields: " + known_options(*chosen));
  }
  TRY_ASSIGN(Rule::Common options, common(text, location));
  if (chosen->name == "$const") options.keep_null = true;
  TRY_ASSIGN(RulePtr made, chosen->build(*this, text, location));
  made->set(std::move(options));
  return made;
}

Result<Rule::Common> Compiler::common(const Value& text, const std::string& location) {
  Rule::Common common;
  common.location = location;
  TRY_ASSIGN(common.when, condition_at(text, "when", location));
  TRY_ASSIGN(common.fallback, rule_at(text, "default", location));
  TRY_ASSIGN(common.required, flag(text, "required", location));
  TRY_ASSIGN(common.keep_null, flag(text, "keep_null", location));
  return common;
}

Result<std::vector<EachPath>> Compiler::lists(const Value& text, const std::string& location) {
  std::vector<EachPath> lists;
  const json::Array several = text.is(Type::array) ? text.items() : json::Array{text};
  for (const Value& one : several) {
    TRY_ASSIGN(EachPath path, list(one, location));
    lists.push_back(std::move(path));
  }
  if (lists.empty())
    return wrong(location,
                 "the list is empty. Give the path of at least one array, such as \"/lines\"");
  return lists;
}

Result<EachPath> Compiler::list(const Value& text, const std::string& location) {
  EachPath each;
  const Value* path = &text;
  if (text.is(Type::object)) {
    TRY(check_members(text, location, {"path", "single"}));
    TRY_ASSIGN(each.single, flag(text, "single", location));
    path = text.find("path");
  }
  if (path == nullptr || !path->is(Type::string))
    return wrong(location,
                 "expected the path of an array, such as \"/lines\" or "
                 "{\"path\":\"/line\",\"single\":true}");
  auto parsed = Path::parse(path->text());
  if (!parsed) return wrong(location, parsed.error().message);
  each.path = *std::move(parsed);
  return each;
}

Result<std::vector<RulePtr>> Compiler::rules(const Value& text, const std::string& location) {
  if (!text.is(Type::array) || text.items().empty())
    return wrong(location, "expected a non-empty array of rules");
  std::vector<RulePtr> rules;
  for (const Value& item : text.items()) {
    TRY_ASSIGN(RulePtr made, rule(item, location + "[" + std::to_string(rules.size()) + "]"));
    rules.push_back(std::move(made));
  }
  return rules;
}

Result<bool> Compiler::flag(const Value& text, std::string_view option,
                            const std::string& location) {
  const Value* value = text.find(option);
  if (value == nullptr) return false;
  if (!value->is(Type::boolean))
    return wrong(location + "." + std::string{option}, "expected true or false");
  return value->as_boolean();
}

Result<std::string> Compiler::word(const Value& text, std::string_view option,
                                   const std::string& location) {
  const Value* value = text.find(option);
  if (value == nullptr) return std::string{};
  if (!value->is(Type::string) || value->text().empty())
    return wrong(location + "." + std::string{option}, "expected a non-empty string");
  return value->text();
}

Result<std::optional<std::uint64_t>> Compiler::count(const Value& text, std::string_view option,
                                                     std::uint64_t most,
                                                     const std::string& location) {
  const Value* value = text.find(option);
  if (value == nullptr) return std::nullopt;
  std::uint64_t number = 0;
  bool good = value->is(Type::number);
  if (good) {
    const char* end = value->text().data() + value->text().size();
    const auto [rest, error] = std::from_chars(value->text().data(), end, number);
    good = error == std::errc{} && rest == end && number <= most;
  }
  if (!good)
    return wrong(location + "." + std::string{option},
                 "expected a whole number from 0 to " + std::to_string(most));
  return number;
}

}  // namespace mainstay::integration::rules
