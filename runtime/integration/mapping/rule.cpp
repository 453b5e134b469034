#include "runtime/integration/mapping/rule.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/json_pointer.hpp"

namespace mainstay::integration::rules {

namespace {

using json::Type;

// Looking up a field in an object costs one budget step per `members_a_step` fields.
constexpr std::size_t members_a_step = 16;

bool search(const Value& at, const Value* wanted, std::string& pointer) {
  if (&at == wanted) return true;
  const std::size_t length = pointer.size();
  if (at.is(Type::array)) {
    for (std::size_t i = 0; i < at.items().size(); ++i) {
      pointer += "/" + std::to_string(i);
      if (search(at.items()[i], wanted, pointer)) return true;
      pointer.resize(length);
    }
  } else if (at.is(Type::object)) {
    for (const auto& [name, member] : at.members()) {
      pointer += json::step_to(name);
      if (search(member, wanted, pointer)) return true;
      pointer.resize(length);
    }
  }
  return false;
}

std::vector<const Scope*> addresses_of(const Reach& reach) {
  std::vector<const Scope*> addresses;
  addresses.reserve(reach.scopes.size());
  for (const Scope& scope : reach.scopes) addresses.push_back(&scope);
  return addresses;
}

}  // namespace

std::string pointer_of(const Value& root, const Value* wanted) {
  std::string pointer;
  search(root, wanted, pointer);
  return pointer;
}

std::optional<std::string> text_of(const Value& value) {
  if (value.is(Type::string) || value.is(Type::number)) return value.text();
  if (value.is(Type::boolean)) return value.as_boolean() ? "true" : "false";
  return std::nullopt;
}

std::string shown(const Value& value) {
  return json::to_text(value).substr(0, 48);
}

std::size_t bytes_of(const Value& value) {
  std::size_t bytes = 8;
  if (value.is(Type::string) || value.is(Type::number)) bytes += value.text().size();
  if (value.is(Type::array))
    for (const Value& item : value.items()) bytes += bytes_of(item);
  if (value.is(Type::object))
    for (const auto& [name, member] : value.members()) bytes += name.size() + bytes_of(member);
  return bytes;
}

std::vector<std::string> steps_of(std::string_view pointer) {
  std::vector<std::string> steps;
  while (!pointer.empty()) steps.push_back(json::next_step(pointer));
  return steps;
}

// --- Rule ---

Outcome Rule::eval(const Scope& scope) const {
  if (scope.budget.steps == 0)
    return refuse(
        scope,
        "the mapping exceeds the limit of " + std::to_string(limits::mapping_steps_max) +
            " evaluation steps for this document. Split the document or simplify the mapping");
  --scope.budget.steps;
  if (common_.when) {
    TRY_ASSIGN(const bool wanted, common_.when->holds(scope));
    if (!wanted) return std::nullopt;
  }
  TRY_ASSIGN(std::optional<Value> value, make(scope));
  if (value && value->is(Type::null) && !common_.keep_null) value.reset();
  if (!value && common_.fallback) return common_.fallback->eval(scope);
  if (!value && common_.required) return refuse(scope, "a required value is missing");
  return value;
}

void Rule::cover(const Reach& reach, Coverage& coverage) const {
  if (common_.when) common_.when->cover(reach, coverage);
  cover_parts(reach, coverage);
  if (common_.fallback) common_.fallback->cover(reach, coverage);
}

std::string Rule::where(const Scope& scope) const {
  return pointer_of(scope.root, scope.item);
}

Failure Rule::refuse(const Scope& scope, std::string_view what) const {
  return fail(Errc::invalid_argument,
              "at '" + where(scope) + "': " + common_.location + ": " + std::string{what});
}

// --- Path ---

Result<Path> Path::parse(std::string_view text) {
  Path path;
  if (text.size() > limits::pointer_bytes_max)
    return fail(Errc::invalid_argument,
                "a path can have at most " + std::to_string(limits::pointer_bytes_max) + " bytes");
  path.text_ = text;
  if (text == ".") return path;
  while (text.substr(0, 3) == "../") {
    ++path.up_;
    text.remove_prefix(3);
  }
  if (text == ".." || text == ".") {
    if (text == "..") ++path.up_;
    return path;
  }
  path.absolute_ = !text.empty() && text.front() == '/';
  if (text.empty() || text == "/" || (path.absolute_ && path.up_ > 0))
    return fail(Errc::invalid_argument,
                "expected a path such as \"/a/b\" (from the document root), \"a/b\" (from the "
                "current item), \"../a\" (from the parent item) or \".\" (the current item)");
  path.pointer_ = path.absolute_ ? std::string{text} : "/" + std::string{text};
  TRY(json::check_pointer(path.pointer_));
  for (std::string& name : steps_of(path.pointer_)) {
    Step step;
    const char* end = name.data() + name.size();
    std::size_t index = 0;
    const auto [rest, error] = std::from_chars(name.data(), end, index);
    // A step can be an array index only if it is a number without leading zeros.
    const bool plain = name.size() == 1 || !name.starts_with('0');
    if (error == std::errc{} && rest == end && plain) step.index = index;
    step.name = std::move(name);
    path.steps_.push_back(std::move(step));
  }
  return path;
}

const Value* Path::find(const Scope& scope) const {
  const Scope* at = &scope;
  for (unsigned i = 0; i < up_; ++i) {
    at = at->outer;
    if (at == nullptr) return nullptr;
  }
  return follow(*at);
}

std::vector<std::pair<const Value*, const Scope*>> Path::find_all(const Reach& reach) const {
  if (absolute_) {
    const Value* value = follow(reach.scopes.front());
    if (value == nullptr) return {};
    return {{value, &reach.scopes.front()}};
  }
  std::vector<const Scope*> starts = addresses_of(reach);
  const Reach* at = &reach;
  for (unsigned i = 0; i < up_; ++i, at = at->outer) {
    if (at->outer == nullptr) return {};
    if (at->is_shared) {
      starts = addresses_of(*at->outer);
      continue;
    }
    for (const Scope*& start : starts) start = start->outer;
    starts.erase(std::unique(starts.begin(), starts.end()), starts.end());
  }
  std::vector<std::pair<const Value*, const Scope*>> found;
  for (const Scope* start : starts)
    if (const Value* value = follow(*start))
      found.emplace_back(value, up_ == 0 ? start : &reach.scopes.front());
  return found;
}

const Value* Path::follow(const Scope& start) const {
  const Value* value = absolute_ ? &start.root : start.item;
  for (const Step& step : steps_) {
    if (value == nullptr) return nullptr;
    if (value->is(Type::array)) {
      const bool there = step.index && *step.index < value->items().size();
      value = there ? &value->items()[*step.index] : nullptr;
      continue;
    }
    // The lookup is a linear search, so its cost grows with the number of fields.
    if (value->is(Type::object)) start.budget.spend(value->members().size() / members_a_step);
    value = value->find(step.name);
  }
  return value;
}

std::string Path::pointer(const Scope& scope) const {
  if (absolute_) return pointer_;
  const Scope* at = &scope;
  for (unsigned i = 0; i < up_ && at->outer != nullptr; ++i) at = at->outer;
  return pointer_of(scope.root, at->item) + pointer_;
}

Result<std::vector<const Value*>> EachPath::items(const Scope& scope) const {
  std::vector<const Value*> items;
  const Value* list = path.find(scope);
  if (list == nullptr || list->is(Type::null)) return items;
  if (list->is(Type::array)) {
    for (const Value& item : list->items()) items.push_back(&item);
    return items;
  }
  if (!single)
    return fail(Errc::invalid_argument,
                "at '" + path.pointer(scope) + "': expected an array, but the value is of type " +
                    std::string{json::to_string(list->type())} +
                    ". Set \"single\": true to treat a single value as an array with one item");
  items.push_back(list);
  return items;
}

Result<void> go_through(const std::vector<EachPath>& lists, const Scope& scope, const Visit& visit,
                        std::size_t level) {
  if (level == lists.size()) return visit(scope);
  TRY_ASSIGN(const std::vector<const Value*> items, lists[level].items(scope));
  for (std::size_t i = 0; i < items.size(); ++i)
    TRY(go_through(lists, {scope.root, scope.context, scope.budget, items[i], i, &scope}, visit,
                   level + 1));
  return {};
}

void reach_into(std::span<const EachPath> lists, const Reach& reach,
                const std::function<void(const Reach&)>& visit) {
  if (lists.empty()) return visit(reach);
  Reach inner{{}, &reach, !lists.front().path.starts_at_item()};
  for (const auto& [list, from] : lists.front().path.find_all(reach)) {
    std::span<const Value> items;
    if (list->is(Type::array))
      items = list->items();
    else if (lists.front().single && !list->is(Type::null))
      items = {list, 1};
    for (std::size_t i = 0; i < items.size(); ++i)
      inner.scopes.push_back({from->root, from->context, from->budget, &items[i], i, from});
  }
  if (!inner.scopes.empty()) reach_into(lists.subspan(1), inner, visit);
}

}  // namespace mainstay::integration::rules
