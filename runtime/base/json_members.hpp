// Reads typed fields of JSON objects by name. A field that is missing or has another type gives a
// default value. For string fields, use text_of().
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/json.hpp"

namespace mainstay::json {

// Returns null if the field is missing or has another type.
inline const Value* find(const Value& object, std::string_view name, Type type) {
  const Value* member = object.find(name);
  return member != nullptr && member->is(type) ? member : nullptr;
}

// Returns 0 if the field is missing or is not an unsigned integer.
inline std::uint64_t number_at(const Value& object, std::string_view name) {
  const Value* member = find(object, name, Type::number);
  if (member == nullptr) return 0;
  std::uint64_t number = 0;
  const char* end = member->text().data() + member->text().size();
  return std::from_chars(member->text().data(), end, number).ptr == end ? number : 0;
}

inline bool flag_at(const Value& object, std::string_view name, bool otherwise = false) {
  const Value* member = find(object, name, Type::boolean);
  return member == nullptr ? otherwise : member->as_boolean();
}

inline const Array& items_at(const Value& object, std::string_view name) {
  static const Array none;
  const Value* member = find(object, name, Type::array);
  return member == nullptr ? none : member->items();
}

inline Value string_value(std::string_view text) {
  return Value::string(std::string{text});
}

// Fails with `invalid_argument` if `value` is not an object, or has a field that is not in `known`.
// The message begins with `path`.
inline Result<void> check_members(const Value& value, std::string_view path,
                                  std::initializer_list<std::string_view> known) {
  const std::string where = std::string{path} + ": ";
  if (!value.is(Type::object)) return fail(Errc::invalid_argument, where + "is a JSON object");
  for (const auto& [name, member] : value.members()) {
    if (std::find(known.begin(), known.end(), name) != known.end()) continue;
    std::string message = where;
    message.append("there is no member '").append(name, 0, 64).append("'; known: ");
    for (const std::string_view& each : known)
      message.append(&each == known.begin() ? "" : ", ").append(each);
    return fail(Errc::invalid_argument, std::move(message));
  }
  return {};
}

}  // namespace mainstay::json
