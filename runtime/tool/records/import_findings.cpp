#include "runtime/tool/records/import_findings.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

constexpr std::size_t rejection_causes_max = 100;

// Returns the part of a message that is the same for all lines with this cause. That is its first
// sentence without numbers, cell addresses and quoted values. The names of fields stay.
std::string cause_in(std::string_view message) {
  std::string cause;
  for (std::size_t at = 0; at < message.size() && message.substr(at, 2) != ". "; ++at) {
    if (!is_digit(message[at]) && lower(message[at]) == message[at]) cause += message[at];
    if (message[at] != '\'') continue;
    // An apostrophe before a letter belongs to the value, as in 'O'Neil'.
    std::size_t end = message.find('\'', at + 1);
    while (end < message.size() - 1 && is_alphanumeric(message[end + 1]))
      end = message.find('\'', end + 1);
    if (cause.ends_with("column '") || cause.ends_with("member '") || cause.ends_with("at '"))
      cause += message.substr(at, end - at);
    at = std::min(end, message.size());
  }
  return cause;
}

}  // namespace

std::string at_import_line(std::uint64_t line, const std::string& key, const std::string& message) {
  if (message.starts_with(fmt::format("line {}", line))) return message;
  return fmt::format("line {} ({}): {}", line, on_one_line(key), message);
}

std::string ImportFindings::Group::summary() const {
  return count < 2 ? text : fmt::format("{}. This applies to {} lines: {}", text, count, lines);
}

ImportFindings::Group& ImportFindings::add(const std::string& topic, std::string text,
                                           std::uint64_t line) {
  auto group = std::ranges::find(groups, topic, &Group::topic);
  if (group == groups.end()) group = groups.insert(group, {topic, std::move(text)});
  if (group->count < lines_named_max)
    group->lines += (group->count == 0 ? "" : ", ") + std::to_string(line);
  if (group->count++ == lines_named_max) group->lines += " and more";
  return *group;
}

void ImportFindings::reject(std::uint64_t line, const std::string& key, const Error& why) {
  ++rejected;
  const std::string cause = cause_in(why.message), text = at_import_line(line, key, why.message);
  if (groups.size() < rejection_causes_max || std::ranges::count(groups, cause, &Group::topic) != 0)
    add(cause, text, line).code = why.code;
  else
    add("", "there are further causes, such as " + text, line);
}

}  // namespace mainstay::tool
