#include "runtime/base/json_items.hpp"

#include <algorithm>
#include <cstdint>
#include <string>

#include "runtime/base/json.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/base/json_reading.hpp"

namespace mainstay::json {

namespace {

// A parser listener that counts the values.
class Counter : public Listener {
 public:
  explicit Counter(std::size_t values_max) : left_{values_max} {}
  bool had_too_many() const { return had_too_many_; }

  bool on_object_begin(Code& code) { return count(code); }
  bool on_object_end(std::size_t, Code&) { return true; }
  bool on_array_begin(Code& code) { return count(code); }
  bool on_array_end(std::size_t, Code&) { return true; }
  bool on_key_part(Text, std::size_t, Code&) { return true; }
  bool on_key(Text, std::size_t, Code&) { return true; }
  bool on_string_part(Text, std::size_t, Code&) { return true; }
  bool on_string(Text, std::size_t, Code& code) { return count(code); }
  bool on_number_part(Text, Code&) { return true; }
  bool on_int64(std::int64_t, Text, Code& code) { return count(code); }
  bool on_uint64(std::uint64_t, Text, Code& code) { return count(code); }
  bool on_double(double, Text, Code& code) { return count(code); }
  bool on_bool(bool, Code& code) { return count(code); }
  bool on_null(Code& code) { return count(code); }

 private:
  bool count(Code& code) {
    had_too_many_ = left_ == 0;
    if (had_too_many_) code = boost::json::error::incomplete;  // Any error code stops the parser.
    --left_;
    return !had_too_many_;
  }

  std::size_t left_;
  bool had_too_many_ = false;
};

// The following functions assume that the text passed check(), so every string, array and object is
// terminated.

// Returns the first position at or after `at` that is not white space, a comma or a colon.
std::size_t next_value(std::string_view text, std::size_t at) {
  return std::min(text.find_first_not_of(" \t\r\n,:", at), text.size());
}

std::size_t end_of_string(std::string_view text, std::size_t at) {
  for (++at; text[at] != '"'; ++at)
    if (text[at] == '\\') ++at;
  return at + 1;
}

// Returns the position just after the value that begins at `at`.
std::size_t end_of_value(std::string_view text, std::size_t at) {
  if (text[at] == '"') return end_of_string(text, at);
  if (text[at] != '{' && text[at] != '[')
    return std::min(text.find_first_of(" \t\r\n,]}", at), text.size());
  std::size_t depth = 0;
  for (;;) {
    at = text.find_first_of("\"{}[]", at);
    if (text[at] == '"') {
      at = end_of_string(text, at);
      continue;
    }
    // Adding size_t(-1) subtracts one, for a closing bracket.
    depth += text[at] == '{' || text[at] == '[' ? 1 : std::size_t(-1);
    ++at;
    if (depth == 0) return at;
  }
}

// Returns true if the quoted JSON string equals `name` once its escapes are decoded.
bool is_name(std::string_view quoted, std::string_view name) {
  if (quoted.find('\\') == std::string_view::npos)
    return quoted.substr(1, quoted.size() - 2) == name;
  return parse(quoted)->text() == name;
}

// Returns the text of the field `name`. The whole object is scanned, to detect a duplicate.
Result<std::optional<std::string_view>> member(std::string_view object, std::string_view name) {
  std::optional<std::string_view> found;
  for (std::size_t at = next_value(object, 1); object[at] != '}'; at = next_value(object, at)) {
    const std::size_t named = end_of_string(object, at);
    const std::size_t begin = next_value(object, named);
    const std::size_t end = end_of_value(object, begin);
    if (is_name(object.substr(at, named - at), name)) {
      if (found)
        return fail(Errc::invalid_argument,
                    "not JSON: the name '" + std::string{name} + "' stands twice in one object");
      found = object.substr(begin, end - begin);
    }
    at = end;
  }
  return found;
}

// Returns the text of the array item whose index is the pointer step `step`, such as "3".
std::optional<std::string_view> item(std::string_view array, const std::string& step) {
  const bool is_index = !step.empty() && (step == "0" || step.front() != '0') &&
                        step.find_first_not_of("0123456789") == std::string::npos;
  if (!is_index) return std::nullopt;
  Items items{array};
  std::size_t index = 0;
  auto found = items.next();
  while (found && std::to_string(index) != step) {
    found = items.next();
    ++index;
  }
  return found;
}

}  // namespace

Result<void> check(std::string_view text, std::size_t values_max) {
  Reading<Counter> reading{text, values_max};
  if (reading.succeeded()) return {};
  if (reading.handler().had_too_many())
    return fail(Errc::too_large, "more than " + std::to_string(values_max) + " values");
  return reading.failure();
}

Result<std::optional<std::string_view>> part(std::string_view text, std::string_view pointer) {
  const std::size_t begin = next_value(text, 0);
  std::optional<std::string_view> at = text.substr(begin, end_of_value(text, begin) - begin);
  while (at && !pointer.empty()) {
    const std::string step = next_step(pointer);
    if (at->front() == '{') {
      TRY_ASSIGN(at, member(*at, step));
    } else {
      at = at->front() == '[' ? item(*at, step) : std::nullopt;
    }
  }
  return at;
}

std::optional<std::string_view> Items::next() {
  const std::size_t begin = next_value(array_, at_);
  if (array_[begin] == ']') return std::nullopt;
  at_ = end_of_value(array_, begin);
  return array_.substr(begin, at_ - begin);
}

}  // namespace mainstay::json
