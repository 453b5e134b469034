// Parses and builds the steps of JSON pointers (RFC 6901 calls them reference tokens). The pointer
// "/lines/0" has the steps "lines" and "0". Within a step, "~0" stands for '~' and "~1" for '/'.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace mainstay::json {

// Removes the first step from `rest` and returns it unescaped. `rest` must start with '/'.
inline std::string next_step(std::string_view& rest) {
  const std::size_t end = std::min(rest.find('/', 1), rest.size());
  std::string step;
  for (std::size_t at = 1; at < end; ++at) {
    if (rest[at] == '~' && at + 1 < end) {
      ++at;
      step += rest[at] == '1' ? '/' : '~';
    } else {
      step += rest[at];
    }
  }
  rest.remove_prefix(end);
  return step;
}

// Returns the escaped step for a field name, including the leading '/'.
inline std::string step_to(std::string_view name) {
  std::string step = "/";
  for (const char c : name) {
    if (c == '~')
      step += "~0";
    else if (c == '/')
      step += "~1";
    else
      step += c;
  }
  return step;
}

}  // namespace mainstay::json
