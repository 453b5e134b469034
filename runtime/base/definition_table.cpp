#include "runtime/base/definition_table.hpp"

#include <algorithm>
#include <charconv>
#include <span>

#include <fmt/format.h>

namespace mainstay {

using json::Type;
using json::Value;

DefinitionTable::DefinitionTable(std::string where, const Value& value)
    : where_{std::move(where)}, value_{value} {
  if (!value.is(Type::object)) problem("", "expected a table");
}

const Value* DefinitionTable::find(const std::string& name) {
  known_.push_back(name);
  return value_.is(Type::object) ? value_.find(name) : nullptr;
}

std::string DefinitionTable::text(const std::string& name, std::string otherwise, bool must) {
  const Value* found = find(name);
  if (found == nullptr) {
    if (must) problem(name, "is required");
    return otherwise;
  }
  if (found->is(Type::string) && !found->text().empty()) return found->text();
  problem(name, "expected a non-empty string");
  return otherwise;
}

std::uint64_t DefinitionTable::number(const std::string& name, std::uint64_t otherwise,
                                      std::uint64_t low, std::uint64_t high) {
  const Value* found = find(name);
  if (found == nullptr) return otherwise;
  std::uint64_t result = 0;
  if (found->is(Type::number)) {
    const std::string& digits = found->text();
    const auto end = digits.data() + digits.size();
    const auto read = std::from_chars(digits.data(), end, result);
    if (read.ec == std::errc{} && read.ptr == end && result >= low && result <= high) return result;
  }
  problem(name, fmt::format("expected a whole number from {} to {}", low, high));
  return otherwise;
}

bool DefinitionTable::boolean(const std::string& name, bool otherwise) {
  const Value* found = find(name);
  if (found == nullptr) return otherwise;
  if (found->is(Type::boolean)) return found->as_boolean();
  problem(name, "expected true or false");
  return otherwise;
}

Millis DefinitionTable::duration(const std::string& name, Millis otherwise, Millis low,
                                 Millis high) {
  const Value* found = find(name);
  if (found == nullptr) return otherwise;
  if (found->is(Type::string)) {
    const std::string& text = found->text();
    std::int64_t count = 0;
    const auto end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, count);
    const std::string_view unit{read.ptr, static_cast<std::size_t>(end - read.ptr)};
    const std::pair<std::string_view, std::int64_t> units[] = {
        {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}};
    for (const auto& [known, millis] : units)
      if (read.ec == std::errc{} && unit == known && count >= 0 && count <= high.count() / millis &&
          count * millis >= low.count())
        return Millis{count * millis};
  }
  problem(
      name,
      fmt::format("expected a duration from {} to {} ms, written like \"200ms\", \"5s\" or \"1m\"",
                  low.count(), high.count()));
  return otherwise;
}

std::vector<std::string> DefinitionTable::texts(const std::string& name) {
  const Value* found = find(name);
  std::vector<std::string> result;
  if (found == nullptr) return result;
  const bool good = found->is(Type::array) &&
                    std::all_of(found->items().begin(), found->items().end(),
                                [](const Value& item) { return item.is(Type::string); });
  if (!good) {
    problem(name, "expected a list of strings");
    return result;
  }
  for (const Value& item : found->items()) result.push_back(item.text());
  return result;
}

std::vector<std::pair<std::string, std::string>> DefinitionTable::filter(const std::string& name) {
  const Value* found = find(name);
  std::vector<std::pair<std::string, std::string>> result;
  if (found == nullptr) return result;
  const char* wanted =
      "expected a table whose keys are JSON pointers and whose values are strings or lists of "
      "strings, such as { \"/status\" = \"open\" }";
  if (!found->is(Type::object)) {
    problem(name, wanted);
    return result;
  }
  for (const auto& [pointer, texts] : found->members()) {
    const bool several = texts.is(Type::array) && !texts.items().empty();
    for (const Value& one : several ? std::span{texts.items()} : std::span{&texts, 1}) {
      if (one.is(Type::string))
        result.emplace_back(pointer, one.text());
      else
        problem(name, wanted);
    }
  }
  return result;
}

void DefinitionTable::problem(const std::string& name, const std::string& what) {
  if (!problem_.empty()) return;
  problem_ = where_;
  if (!name.empty()) problem_ += (where_.ends_with(": ") ? "" : ".") + name;
  problem_ += ": " + what;
}

void DefinitionTable::adopt(Error error) {
  if (problem_.empty()) problem_ = where_ + ": " + error.message;
}

Result<void> DefinitionTable::finish() {
  if (value_.is(Type::object))
    for (const auto& [name, member] : value_.members())
      if (std::find(known_.begin(), known_.end(), name) == known_.end()) {
        std::string names;
        for (const std::string& one : known_) names += (names.empty() ? "" : ", ") + one;
        problem(name, "unknown field. The valid fields are: " + names);
      }
  if (problem_.empty()) return {};
  return fail(Errc::invalid_argument, problem_);
}

}  // namespace mainstay
