// Conversions of an external system's values that several adapters need.
#pragma once

#include <charconv>
#include <string>
#include <string_view>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::adapters {

// Returns the number at the front of `text`, or `otherwise` if there is none.
template <class Number>
Number leading_number(std::string_view text, Number otherwise = 0) {
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

// Returns the text of the string or number at a JSON pointer. Returns "" if there is neither, or if
// the pointer is empty.
inline std::string text_at(const json::Value& value, std::string_view pointer) {
  const json::Value* found = pointer.empty() ? nullptr : json::find(value, pointer);
  if (found == nullptr) return {};
  return found->is(json::Type::string) || found->is(json::Type::number) ? found->text() : "";
}

// Rounds a number to `digits` decimal places, and a tie to the even neighbour. It suits a system
// that computes with floating point: 0.30000000000000004 becomes 0.3. Errors: invalid_argument if
// the result does not fit a Decimal. REQUIRES: json::is_number(number).
Result<Decimal> rounded(std::string_view number, unsigned digits);

}  // namespace mainstay::adapters
