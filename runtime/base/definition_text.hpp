// Builds the canonical text that is hashed to identify a TOML definition. Nodes of different
// releases compare that hash. Each floating-point number is therefore written with 17 significant
// digits, as release 0.7.0 reads it.
#pragma once

#include <charconv>
#include <string>

#include <fmt/format.h>

#include "runtime/base/json.hpp"

namespace mainstay {

// Rewrites every number that has a fraction or an exponent with 17 significant digits. For example,
// 0.1 becomes 0.10000000000000001.
inline void widen_fractions(json::Value& value) {
  if (value.is(json::Type::array))
    for (json::Value& item : value.items()) widen_fractions(item);
  if (value.is(json::Type::object))
    for (json::Member& member : value.members()) widen_fractions(member.second);
  if (!value.is(json::Type::number) || value.text().find_first_of(".e") == std::string::npos)
    return;
  double number = 0;
  std::from_chars(value.text().data(), value.text().data() + value.text().size(), number);
  value = json::Value::number(fmt::format("{:.17g}", number));
}

inline std::string hashed_definition_text(json::Value definition) {
  widen_fractions(definition);
  return json::canonical_text(definition);
}

}  // namespace mainstay
