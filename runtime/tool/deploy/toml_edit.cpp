#include "runtime/tool/deploy/toml_edit.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/config/toml.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/tool/deploy/deployed_site.hpp"

namespace mainstay::tool {

namespace {

// Removes blanks and a comment, so that lines can be compared.
std::string bare_toml_line(std::string line) {
  line.erase(std::min(line.find('#'), line.size()));
  std::erase_if(line, [](char c) { return c == ' ' || c == '\t' || c == '\r'; });
  return line;
}

std::vector<std::string> toml_assignments_of(const json::Value& table);

// Strings, numbers and booleans are written as in JSON.
std::string toml_value_of(const json::Value& value) {
  if (value.is(json::Type::object))
    return fmt::format("{{{}}}", fmt::join(toml_assignments_of(value), ", "));
  if (!value.is(json::Type::array)) return json::to_text(value);
  std::vector<std::string> items;
  for (const json::Value& item : value.items()) items.push_back(toml_value_of(item));
  return fmt::format("[{}]", fmt::join(items, ", "));
}

std::vector<std::string> toml_assignments_of(const json::Value& table) {
  std::vector<std::string> assignments;
  for (const auto& [name, value] : table.members())
    assignments.push_back(json::to_text(json::Value::string(name)) + " = " + toml_value_of(value));
  return assignments;
}

}  // namespace

// Copies the text line by line. The new setting is written directly after the section's header, and
// the lines of the old setting are omitted. A missing section is appended.
std::string with_toml_option(const std::string& toml, const std::string& section,
                             const std::string& key, const std::string& value) {
  const std::string header = "[" + section + "]", setting = key + " = " + value + "\n";
  std::string result;
  bool is_inside = false, is_set = false;
  std::ptrdiff_t open_brackets = 0;  // The old value may be a list of several lines.
  std::istringstream lines{toml};
  for (std::string line; std::getline(lines, line);) {
    const std::string bare = bare_toml_line(line);
    if (open_brackets > 0 || (is_inside && bare.starts_with(key + "="))) {
      open_brackets += std::ranges::count(bare, '[') - std::ranges::count(bare, ']');
      continue;
    }
    result += line + "\n";
    // Every header ends the previous section. ends_with() also matches a header that follows a
    // byte-order mark.
    if (bare.starts_with('[') || bare.ends_with(header)) is_inside = bare.ends_with(header);
    if (is_inside && !std::exchange(is_set, true)) result += setting;
  }
  return is_set ? result : result + "\n" + header + "\n" + setting;
}

Result<std::string> read_optional_text(const sys::Path& file) {
  auto content = sys::read_text_file(file, limits::mib);
  if (!content && content.error().code == Errc::not_found) return std::string{};
  return content;
}

Result<json::Value> read_toml_file(const sys::Path& file) {
  TRY_ASSIGN(const std::string content, read_optional_text(file));
  return config::read_table(file, content);
}

Result<bool> set_toml_options(const sys::Path& file, const std::string& section,
                              const json::Object& options) {
  TRY_ASSIGN(const std::string before, read_optional_text(file));
  TRY_ASSIGN(const json::Value known, config::read_table(file, before));
  std::string after = before, pointer = "/" + section + "/";
  std::ranges::replace(pointer, '.', '/');
  for (const auto& [key, value] : options) {
    if (const json::Value* old = json::find(known, pointer + key); old != nullptr && *old == value)
      continue;
    after = with_toml_option(after, section, key, toml_value_of(value));
    if (!config::read_table(file, after))
      return fail(Errc::conflict,
                  fmt::format("cannot update {} automatically. Set {}.{} = {} there", file.string(),
                              section, key, toml_value_of(value)));
  }
  if (after == before) return false;
  // The file is private because a context file may contain tokens.
  return write_private_file(file, after);
}

std::string toml_text_of(const json::Value& table) {
  return fmt::format("{}\n", fmt::join(toml_assignments_of(table), "\n"));
}

}  // namespace mainstay::tool
