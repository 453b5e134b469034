// Rewords the errors of parse_entry() for a reader. Some of them state a rule as if it were a fact,
// such as "quantity: is greater than 0". The state machine stores these texts in its outcomes, and
// all releases must store the same text, so they are reworded only where they are shown.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace mainstay::record {

// Returns any other message unchanged.
inline std::string worded_as_rule(std::string message) {
  constexpr std::pair<std::string_view, std::string_view> rules[] = {
      {": is a string", ": must be a string"},
      {": is an object of dimensions", ": must be an object of dimensions"},
      {": is a decimal number, best in a string", ": must be a decimal number, best in a string"},
      {": is greater than 0", ": must be greater than 0"},
      {": is the id of an entry", ": must be the ID of an entry"},
      {": an entry does not reverse itself", ": an entry cannot reverse itself"},
      {"an entry is a JSON object", "an entry must be a JSON object"}};
  for (const auto& [stated, rule] : rules)
    if (message.ends_with(stated))
      return message.replace(message.size() - stated.size(), stated.size(), rule);
  return message;
}

}  // namespace mainstay::record
