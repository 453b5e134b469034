// Reads single fields of stored JSON text without parsing the whole value. Building a json::Value
// for each record would be too slow in a scan of a million records. This code does no I/O.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"

namespace mainstay::json {

// A non-owning view of valid JSON text, or of a missing value. Each accessor treats a value of the
// wrong type as missing.
class Raw {
 public:
  Raw() = default;
  explicit Raw(std::string_view source) : source_{source} { source_.remove_prefix(skip(0)); }

  std::string_view source() const { return source_; }
  bool is_string() const { return source_.starts_with('"'); }
  bool is_array() const { return source_.starts_with('['); }
  bool is_true() const { return source_.starts_with("true"); }
  bool is_object() const { return source_.starts_with('{'); }

  // Returns the unescaped content of a string, or "" for any other value.
  std::string text() const {
    if (!is_string()) return {};
    if (source_.find('\\') == std::string_view::npos)
      return std::string{source_.substr(1, source_.rfind('"') - 1)};
    return parse(source_).value_or(Value::string({})).text();
  }

  // Calls `visit(name, value)` for each field.
  template <class Visit>
  void fields(const Visit& visit) const {
    if (!is_object()) return;
    for (std::size_t at = 1; has_more(at);) {
      const Raw name = take(at);
      const Raw value = take(at);
      if (name.source_.find('\\') == std::string_view::npos)
        visit(name.source_.substr(1, name.source_.size() - 2), value);
      else
        visit(name.text(), value);
    }
  }

  template <class Visit>
  void items(const Visit& visit) const {
    if (!is_array()) return;
    for (std::size_t at = 1; has_more(at);) visit(take(at));
  }

  Raw operator[](std::string_view wanted) const {
    Raw found;
    fields([&](std::string_view name, Raw value) {
      if (name == wanted) found = value;
    });
    return found;
  }

 private:
  // Returns true for the characters between values: a comma, a colon or white space.
  static bool separates(char c) {
    return c == ',' || c == ':' || static_cast<unsigned char>(c) <= ' ';
  }
  static bool closes(char c) { return c == '}' || c == ']'; }

  std::size_t skip(std::size_t at) const {
    while (at < source_.size() && separates(source_[at])) ++at;
    return at;
  }
  bool has_more(std::size_t& at) const {
    at = skip(at);
    return at < source_.size() && !closes(source_[at]);
  }
  // Returns the next value, and moves `at` past it.
  Raw take(std::size_t& at) const {
    const char* data = source_.data();
    const std::size_t begin = skip(at), size = source_.size();
    std::size_t end = begin;
    for (std::size_t depth = 0; end < size; ++end) {
      const char c = data[end];
      if (c == '"') {
        for (++end; end < size && data[end] != '"'; ++end)
          if (data[end] == '\\') ++end;
      } else if (c == '{' || c == '[') {
        ++depth;
      } else if (depth == 0 && (closes(c) || separates(c))) {
        break;
      } else if (closes(c)) {
        --depth;
      }
    }
    at = std::min(end, size);
    return Raw{source_.substr(begin, at - begin)};
  }

  std::string_view source_;
};

}  // namespace mainstay::json
