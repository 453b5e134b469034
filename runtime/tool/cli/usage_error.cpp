#include "runtime/tool/cli/usage_error.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <CLI/CLI.hpp>

#include "runtime/tool/cli/command_text.hpp"
#include "runtime/tool/cli/spelling.hpp"

namespace mainstay::tool {

namespace {

// Phrases of CLI11 and their replacements, applied in this order.
constexpr std::pair<std::string_view, std::string_view> phrases[] = {
    {"A subcommand is", "a command is"},
    {"The following argument was not expected", "unexpected argument"},
    {"The following arguments were not expected", "unexpected arguments"},
    {"Could not convert: ", "invalid value: "},
    {": Value ", ": "},
    {" not in range 1 to 18446744073709551615", " is not a whole number of 1 or more"},
    {" not in range 1 to 9223372036854775807", " is not a whole number of 1 or more"},
    {" not in range ", " is not a number from "},
    {" not in {", " is not one of {"},
    {" excludes ", " cannot be used with "},
    {": At Most 1 required but received", " takes one value but received"},
};

// Rewrites a range such as "[1 - 1000]", which newer versions of CLI11 print, as "1 to 1000".
std::string with_range_in_words(std::string text) {
  constexpr std::string_view start = " not in range [", dash = " - ";
  const std::size_t at = text.rfind(start), middle = text.find(dash, at);
  if (middle == std::string::npos || !text.ends_with(']')) return text;
  text.pop_back();
  return text.replace(middle, dash.size(), " to ").erase(at + start.size() - 1, 1);
}

// Removes trailing zeros from the numbers in `text`, because CLI11 prints the limits of a range
// with six decimals, as in "0.100000 to 20.000000".
std::string without_trailing_zeros(std::string text) {
  for (std::size_t point = text.find('.'); point != std::string::npos;
       point = text.find('.', point + 1)) {
    const std::size_t end = std::min(text.find(' ', point), text.size());
    const std::size_t last = text.find_last_not_of('0', end - 1);
    const std::size_t from = last == point ? point : last + 1;
    text.erase(from, end - from);
  }
  return text;
}

}  // namespace

std::string usage_error(const CLI::App& app, const std::vector<std::string>& arguments,
                        std::string reported) {
  if (std::string unknown = unknown_word(app, arguments); !unknown.empty()) return unknown;
  // Shorten a message such as "--limit: 1 required UINT:UINT in [1 - 1000] missing".
  if (const std::size_t at = reported.find(": 1 required ");
      at != std::string::npos && reported.ends_with(" missing"))
    reported = reported.substr(0, at) + " needs a value";
  reported = with_range_in_words(std::move(reported));
  for (const auto& [from, to] : phrases)
    if (const std::size_t at = reported.find(from); at != std::string::npos)
      reported.replace(at, from.size(), to);
  if (const std::size_t at = reported.rfind(" is not a number from "); at != std::string::npos)
    reported = reported.substr(0, at) + without_trailing_zeros(reported.substr(at));
  const CLI::App& command = chosen_in(app);
  for (const CLI::Option* option : options_of(command))
    if (option->get_positional() && reported == option->get_single_name() + " is required")
      reported = "the argument " + label_of(command, *option) + " is required";
  return reported + ". Run `" + name_of(command) + " --help` for usage";
}

}  // namespace mainstay::tool
