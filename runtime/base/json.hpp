// A JSON value type with a parser and a serializer. Numbers keep their original digits and never
// pass through floating point, because records and quantities must be exact.
//
// Use it to inspect or change a value, as patches, pointers, indexes and schemas do. JSON text that
// is only stored is not parsed into this type. All types here are plain values.
#pragma once

#include <compare>
#include <concepts>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/result.hpp"

namespace mainstay::json {

enum class Type : std::uint8_t { null, boolean, number, string, array, object };
std::string_view to_string(Type type);

// Thrown when a value is used as a type that it does not have, such as text() of null.
class TypeError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class Value;
using Array = std::vector<Value>;
using Member = std::pair<std::string, Value>;
// The fields are in their original order, and their names are unique.
using Object = std::vector<Member>;

class Value {
 public:
  Value() = default;
  static Value boolean(bool value);
  static Value number(std::string text);  // REQUIRES: the text is a JSON number
  template <std::integral Integer>
  static Value number(Integer value) {
    return number(std::to_string(value));
  }
  static Value string(std::string text);
  static Value array(Array items = {});
  static Value object(Object members = {});

  Type type() const { return type_; }
  bool is(Type type) const { return type_ == type; }
  // These accessors, set() and erase() throw TypeError if the value has another type.
  bool as_boolean() const;
  const std::string& text() const;  // Returns a string's content or a number's digits.
  const Array& items() const;
  Array& items();
  const Object& members() const;
  Object& members();

  // Returns the field, or nullptr if it is missing or this value is not an object.
  const Value* find(std::string_view name) const;
  Value* find(std::string_view name);
  void set(std::string name, Value value);  // Replaces the field in place, or appends it.
  bool erase(std::string_view name);

  // Compares as JSON. The order of fields is ignored, and numbers are compared by value (1.0 == 1).
  bool operator==(const Value& other) const;

 private:
  Type type_ = Type::null;
  bool boolean_ = false;
  std::string text_;
  Array items_;
  Object members_;
};

inline constexpr std::size_t depth_max = 32;

// Parses exactly one JSON text (RFC 8259). Errors: invalid_argument, with the byte offset, if the
// text is not JSON, has trailing content, nests deeper than depth_max or repeats a field name in an
// object.
Result<Value> parse(std::string_view text);
// Returns compact JSON. Fields keep their order, and numbers keep their original digits.
std::string to_text(const Value& value);
void append_text(std::string& out, const Value& value);
// Appends `text` as a quoted and escaped JSON string.
void append_string(std::string& out, std::string_view text);

// Returns a text that is identical for all equal values. Fields are sorted by name, and numbers
// have their shortest form.
std::string canonical_text(const Value& value);

// A number of any length, in normalised form. Its magnitude is 0.`digits` * 10^`point`. For
// example, 12.50 has the digits "125" and the point 2. For zero, `digits` is empty.
struct Number {
  bool negative = false;
  std::string digits;  // The digits, without leading or trailing zeros.
  std::int64_t point = 0;

  bool is_zero() const { return digits.empty(); }
  bool is_integer() const { return point >= static_cast<std::int64_t>(digits.size()); }
  bool operator==(const Number&) const = default;
  friend std::strong_ordering operator<=>(const Number& a, const Number& b);
};
// Throws TypeError unless the text is a JSON number.
Number number_of(std::string_view text);
bool is_number(std::string_view text);  // Checks the number syntax of RFC 8259.

// Checks the syntax of a JSON pointer (RFC 6901). Errors: invalid_argument.
Result<void> check_pointer(std::string_view pointer);
// Returns the value that the JSON pointer refers to, or nullptr if there is none.
const Value* find(const Value& root, std::string_view pointer);

// Returns a string field of an object, or "" if the field is missing or is not a string.
std::string text_of(const Value& object, std::string_view member);

// Applies a JSON merge patch (RFC 7396) to `target`.
void merge(Value& target, const Value& patch);

}  // namespace mainstay::json
