#include "runtime/integration/edi/levels.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace mainstay::edi {

using json::Type;
using json::Value;

namespace {

constexpr std::size_t levels_deep_max = 12;
constexpr const char* inner_levels = "levels";
constexpr const char* inner_lines = "lines";  // A CPS level contains its lines directly.
constexpr const char* above_member = "above";

bool has_element(const SegmentRule& rule, std::string_view name) {
  return std::any_of(rule.elements.begin(), rule.elements.end(),
                     [name](const ElementRule& element) { return element.name == name; });
}

// Returns the rule of the repeating segment that has the elements `id` and `parent`, or null.
const SegmentRule* levels_of(const Guide& guide) {
  const auto at =
      std::find_if(guide.segments.begin(), guide.segments.end(), [](const SegmentRule& rule) {
        return rule.many && has_element(rule, "id") && has_element(rule, "parent");
      });
  return at == guide.segments.end() ? nullptr : &*at;
}

std::string word_of(const Value& object, std::string_view name) {
  const Value* found = object.is(Type::object) ? object.find(name) : nullptr;
  const bool text = found != nullptr && (found->is(Type::string) || found->is(Type::number));
  return text ? found->text() : std::string{};
}

// Finds the index of each level's parent. of() must be called for the levels in order.
//
// If the sender omits the parent number, the level code decides. If the previous level or one of
// its ancestors has the same code, the level becomes its sibling. Otherwise it becomes the child of
// the previous level. For the codes S, O, I, O, the second O is thus a sibling of the first.
class Parents {
 public:
  explicit Parents(const json::Array& levels) : levels_{levels} {}

  std::optional<std::size_t> of(std::size_t at) {
    const Value& level = levels_[at];
    const std::string parent = word_of(level, "parent");
    std::optional<std::size_t> found;
    if (const auto named = ids_.find(parent); named != ids_.end() && !parent.empty())
      found = named->second;
    else if (at > 0 && parent.empty())
      found = by_code(word_of(level, "level"), at - 1);
    ids_.insert_or_assign(word_of(level, "id"), at);
    parents_.push_back(found);
    return found;
  }
  // Returns the index of the parent of the level `at`, for which of() must already have been
  // called.
  std::optional<std::size_t> known(std::size_t at) const { return parents_[at]; }

 private:
  // Infers the parent of a level that has `code` and follows the level `last`.
  std::optional<std::size_t> by_code(const std::string& code, std::size_t last) const {
    std::optional<std::size_t> at = last;
    for (std::size_t depth = 0; at && depth < levels_deep_max; ++depth, at = parents_[*at])
      if (word_of(levels_[*at], "level") == code) return parents_[*at];
    return last;
  }

  const json::Array& levels_;
  // Maps the `id` of each level seen so far to its index in `levels_`.
  std::map<std::string, std::size_t> ids_;
  std::vector<std::optional<std::size_t>> parents_;
};

// Returns whether the list is already flat and numbered.
bool has_numbers(const Value& levels) {
  return levels.is(Type::array) &&
         std::all_of(levels.items().begin(), levels.items().end(), [](const Value& level) {
           return !level.is(Type::object) ||
                  (level.find("id") != nullptr && level.find(inner_levels) == nullptr);
         });
}

// Flattens nested levels depth-first, and gives each level an `id` and a `parent`.
class Numbering {
 public:
  explicit Numbering(const SegmentRule& rule) : rule_{rule} {}

  // Adds one level or an array of sibling levels. `parent` is the ID of their parent, or "".
  Result<void> add(const Value& levels, const std::string& parent, std::size_t depth) {
    if (depth > levels_deep_max)
      return fail(Errc::invalid_argument,
                  "the document's hierarchical levels (HL or CPS segments) are nested more than " +
                      std::to_string(levels_deep_max) + " levels deep");
    const json::Array one{levels};
    json::Array merged;
    std::map<std::string, std::size_t> known;
    for (const Value& level : levels.is(Type::array) ? levels.items() : one) {
      if (!level.is(Type::object))
        return fail(Errc::invalid_argument, "/" + rule_.name + ": expected objects");
      merge(level, merged, known);
    }
    for (Value& level : merged) TRY(number(std::move(level), parent, depth));
    return {};
  }
  json::Array take() { return std::move(out_); }

 private:
  // Appends `level` to `merged`. If an earlier sibling differs only in its children, that sibling
  // gets the children instead. `known` maps the JSON of a level without its children to its index
  // in `merged`.
  static void merge(const Value& level, json::Array& merged,
                    std::map<std::string, std::size_t>& known) {
    const bool has_nested =
        level.find(inner_levels) != nullptr || level.find(inner_lines) != nullptr;
    if (has_nested) {
      Value alone = level;
      alone.erase(inner_levels);
      alone.erase(inner_lines);
      const auto [at, is_new] = known.try_emplace(json::canonical_text(alone), merged.size());
      if (!is_new) {
        for (const char* name : {inner_levels, inner_lines}) join(level, name, merged[at->second]);
        return;
      }
    }
    merged.push_back(level);
  }
  // Appends the children in the field `name` of `from` to those of `to`.
  static void join(const Value& from, const char* name, Value& to) {
    const Value* more = from.find(name);
    if (more == nullptr) return;
    const auto list = [](const Value& value) {
      return value.is(Type::array) ? value.items() : json::Array{value};
    };
    const Value* there = to.find(name);
    json::Array all = there == nullptr ? json::Array{} : list(*there);
    for (const Value& each : list(*more)) all.push_back(each);
    to.set(name, Value::array(std::move(all)));
  }

  // Appends one level with its numbers to the output, followed by its descendants.
  Result<void> number(Value level, const std::string& parent, std::size_t depth) {
    Value inner;
    if (const Value* found = level.find(inner_levels)) inner = *found;
    const bool has_nested = !inner.is(Type::null);
    level.erase(inner_levels);
    level.erase(above_member);
    if (level.find("id") == nullptr)
      level.set("id", Value::string(std::to_string(out_.size() + 1)));
    if (!parent.empty()) level.set("parent", Value::string(parent));
    if (has_element(rule_, "has_children") && level.find("has_children") == nullptr)
      level.set("has_children", Value::string(has_nested ? "1" : "0"));
    const std::string id = word_of(level, "id");
    out_.push_back(std::move(level));
    return has_nested ? add(inner, id, depth + 1) : Result<void>{};
  }

  const SegmentRule& rule_;
  json::Array out_;
};

}  // namespace

void add_parent_levels(const Guide& guide, Value& document) {
  const SegmentRule* rule = levels_of(guide);
  Value* levels = rule == nullptr ? nullptr : document.find(rule->name);
  if (levels == nullptr || !levels->is(Type::array) || !has_element(*rule, "level")) return;
  const json::Array plain = levels->items();
  Parents parents{plain};
  for (std::size_t i = 0; i < plain.size(); ++i) {
    Value above = Value::object();
    std::size_t depth = 0;
    // Walk up the ancestors. The walk stops before the root, which is the shipment and has no
    // parent.
    for (auto at = parents.of(i); at && parents.known(*at) && depth < levels_deep_max;
         at = parents.known(*at), ++depth) {
      const std::string code = word_of(plain[*at], "level");
      if (above.find(code) == nullptr) above.set(code, plain[*at]);
    }
    if (!above.members().empty()) levels->items()[i].set(above_member, std::move(above));
  }
}

Result<void> number_levels(const Guide& guide, Value& document) {
  const SegmentRule* rule = levels_of(guide);
  const Value* levels =
      rule == nullptr || !document.is(Type::object) ? nullptr : document.find(rule->name);
  if (levels == nullptr || has_numbers(*levels)) return {};
  Numbering numbering{*rule};
  TRY(numbering.add(*levels, "", 0));
  document.set(rule->name, Value::array(numbering.take()));
  return {};
}

}  // namespace mainstay::edi
