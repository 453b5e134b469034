#include "runtime/base/config/toml.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>
#include <toml++/toml.h>

#include "runtime/base/config/options.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::config {

namespace {

std::string position(const std::string& file, const toml::source_region& source) {
  return file + ":" + std::to_string(source.begin.line) + ":" + std::to_string(source.begin.column);
}

// Returns the position of the last character of the string that starts at `at`. The string has
// single or triple quotes. Only a double-quoted string has backslash escapes.
std::size_t end_of_toml_string(std::string_view text, std::size_t at) {
  const char quote = text[at];
  const std::string quotes(text.substr(at, 3) == std::string(3, quote) ? 3 : 1, quote);
  for (at += quotes.size(); at < text.size() && !text.substr(at).starts_with(quotes); ++at)
    if (quote == '"' && text[at] == '\\') ++at;
  return std::min(text.find_first_not_of(quote, at), text.size()) - 1;
}

// Rejects deep nesting before parsing, so that a file cannot overflow the stack. toml++ recurses
// once for each part of a dotted key, and does not limit the number of parts. Here, each dot and
// each opening bracket outside strings and comments adds one level. A comma or a line break returns
// to the level of the enclosing bracket.
Result<void> check_nesting(const std::string& file_name, std::string_view text) {
  constexpr int depth_max = 512;  // Twice the limit that toml++ has for brackets.
  std::vector<int> open{0};       // The depth inside each open bracket.
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"' || c == '\'') at = end_of_toml_string(text, at);
    if (c == '#') at = std::min(text.find('\n', at), text.size()) - 1;
    if (c == '.') ++depth;
    if (c == '[' || c == '{') open.push_back(++depth);
    if ((c == ']' || c == '}') && open.size() > 1) open.pop_back();
    if (c == '\n' || c == ',') depth = open.back();
    if (depth > depth_max)
      return fail(Errc::invalid_argument,
                  file_name + ":" +
                      std::to_string(std::ranges::count(text.substr(0, at), '\n') + 1) +
                      ": invalid TOML: tables or lists are nested too deeply");
  }
  return {};
}

Result<toml::table> parse(const std::string& file_name, const std::string& bytes) {
  const std::string text = editor_text(bytes);
  TRY(check_nesting(file_name, text));
  try {
    return toml::parse(text, file_name);
  } catch (const toml::parse_error& error) {
    return fail(Errc::invalid_argument, position(file_name, error.source()) +
                                            ": invalid TOML: " + std::string{error.description()});
  }
}

// Converts one [[cluster.peers]] table, with the keys "id", "peer" and "api", to the text form of a
// peer. Sets `problem` if a key is missing or misspelled.
std::string peer_text(const toml::table& table, std::string& problem) {
  for (auto&& [key, value] : table) {
    const std::string_view name = key.str();
    const bool known =
        name == "id" ? value.is_integer() : (name == "peer" || name == "api") && value.is_string();
    if (!known)
      problem =
          "a [[cluster.peers]] table allows only these fields: id = <number>, peer = \"host:port\" "
          "and api = \"host:port\"";
  }
  const auto id = table["id"].value<std::int64_t>();
  const auto peer = table["peer"].value<std::string>();
  const auto api = table["api"].value<std::string>();
  if (!id || !peer || *id < 0) {
    problem =
        "each [[cluster.peers]] table requires the fields id = <number> and peer = \"host:port\"";
    return {};
  }
  return std::to_string(*id) + "@" + *peer + (api ? "/api=" + *api : "");
}

std::string peers_text(const toml::array& array, std::string& problem) {
  std::string text;
  for (const toml::node& node : array) {
    if (!text.empty()) text += ",";
    if (const toml::table* table = node.as_table())
      text += peer_text(*table, problem);
    else if (const auto word = node.value<std::string>(); word && node.is_string())
      text += *word;
    else
      problem = "expected a list of [[cluster.peers]] tables";
  }
  return text;
}

void read_value(FileSetting& setting, const toml::node& node, Kind kind) {
  auto expect = [&](bool right, std::string_view what) {
    if (!right) setting.problem = std::string{what} + " is expected";
  };
  switch (kind) {
    case Kind::integer:
      expect(node.is_integer(), "a whole number without quotes");
      if (node.is_integer()) setting.text = std::to_string(node.as_integer()->get());
      return;
    case Kind::boolean:
      expect(node.is_boolean(), "true or false without quotes");
      if (node.is_boolean()) setting.text = node.as_boolean()->get() ? "true" : "false";
      return;
    case Kind::peers:
      expect(node.is_array(), "a list of [[cluster.peers]] tables");
      if (node.is_array()) setting.text = peers_text(*node.as_array(), setting.problem);
      return;
    default:
      expect(node.is_string(), "a string in double quotes");
      if (node.is_string()) setting.text = node.as_string()->get();
  }
}

bool is_section(std::string_view name) {
  for (const Option& option : options())
    if (option.name.substr(0, option.name.find('.')) == name) return true;
  return false;
}

}  // namespace

Result<std::vector<FileSetting>> read_toml(const std::string& file_name, const std::string& text) {
  TRY_ASSIGN(const toml::table root, parse(file_name, text));
  std::vector<FileSetting> settings;
  for (auto&& [section, content] : root) {
    const std::string section_name{section.str()};
    const toml::table* table = content.as_table();
    // A key outside any section is passed on by name, so that the caller reports it as unknown.
    if (table == nullptr) {
      settings.push_back({section_name, "", position(file_name, content.source()), ""});
      continue;
    }
    // An empty section with an unknown name is passed on by name, so that the caller reports it. A
    // misspelled section without keys would otherwise go unnoticed.
    if (table->empty() && !is_section(section_name))
      settings.push_back({section_name, "", position(file_name, content.source()), ""});
    for (auto&& [key, node] : *table) {
      FileSetting setting;
      setting.name = section_name + "." + std::string{key.str()};
      setting.where = position(file_name, node.source());
      if (const Option* option = find_option(setting.name)) read_value(setting, node, option->kind);
      settings.push_back(std::move(setting));
    }
  }
  return settings;
}

namespace {

// Converts a string or a list of strings to a setting. A list is joined with commas.
FileSetting text_setting(std::string name, const std::string& file_name, const toml::node& node) {
  FileSetting setting{std::move(name), "", position(file_name, node.source()), ""};
  const auto add = [&setting](const toml::node& item) {
    if (!item.is_string()) setting.problem = "a string in double quotes is expected";
    if (!setting.text.empty()) setting.text += ",";
    setting.text += item.value_or(std::string{});
  };
  if (const toml::array* list = node.as_array())
    for (const toml::node& item : *list) add(item);
  else
    add(node);
  return setting;
}

}  // namespace

Result<std::vector<FileSetting>> read_texts(const std::string& file_name, const std::string& text) {
  TRY_ASSIGN(const toml::table root, parse(file_name, text));
  std::vector<FileSetting> settings;
  for (auto&& [key, node] : root) {
    const std::string name{key.str()};
    const toml::table* table = node.as_table();
    if (table == nullptr) {
      settings.push_back(text_setting(name, file_name, node));
      continue;
    }
    for (auto&& [inner, value] : *table)
      settings.push_back(text_setting(name + "." + std::string{inner.str()}, file_name, value));
  }
  return settings;
}

namespace {

json::Value value_of(const toml::node& node) {
  using json::Value;
  if (const toml::table* table = node.as_table()) {
    Value object = Value::object();
    // The keys of a table are unique. set() would compare each with all earlier ones.
    for (auto&& [key, inner] : *table) object.members().emplace_back(key.str(), value_of(inner));
    return object;
  }
  if (const toml::array* list = node.as_array()) {
    json::Array items;
    for (const toml::node& inner : *list) items.push_back(value_of(inner));
    return Value::array(std::move(items));
  }
  if (const auto* text = node.as_string()) return Value::string(text->get());
  if (const auto* boolean = node.as_boolean()) return Value::boolean(boolean->get());
  if (const auto* number = node.as_integer()) return Value::number(number->get());
  if (const auto* number = node.as_floating_point()) {
    // toml++ would print 0.1 as 0.10000000000000001, and the users of this value treat every digit
    // as exact.
    std::string digits = fmt::format("{}", number->get());
    if (digits.find_first_of(".e") == std::string::npos) digits += ".0";
    if (json::is_number(digits)) return Value::number(digits);
  }
  // Dates, times, inf and nan become strings.
  std::ostringstream text;
  text << toml::node_view<const toml::node>{node};
  return Value::string(text.str());
}

// toml++ sorts the keys of a table. This puts the table `name` of `holder`, and the tables within
// it, back into the order of the file. `value` is the JSON form of `holder`.
void restore_file_order(const toml::table& holder, const std::string& name, json::Value& value) {
  const toml::table* table = holder[name].as_table();
  if (table == nullptr) return;
  json::Value& sorted = *value.find(name);
  std::ranges::sort(sorted.members(), {}, [table](const json::Member& row) {
    const toml::source_position at = table->get(row.first)->source().begin;
    return std::pair{at.line, at.column};
  });
  for (const json::Member& row : sorted.members()) restore_file_order(*table, row.first, sorted);
}

}  // namespace

Result<json::Value> read_table(const std::string& file_name, const std::string& text) {
  TRY_ASSIGN(const toml::table root, parse(file_name, text));
  json::Value value = value_of(root);
  // An adapter uses the first row of [units] that matches, and writes an export's columns in order.
  restore_file_order(root, "units", value);
  const toml::array* exports = root["export"].as_array();
  for (std::size_t at = 0; exports != nullptr && at < exports->size(); ++at)
    if (const toml::table* one = (*exports)[at].as_table())
      for (const char* name : {"columns", "constants"})
        restore_file_order(*one, name, value.find("export")->items()[at]);
  return value;
}

}  // namespace mainstay::config
