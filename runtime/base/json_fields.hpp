// Converts structs to and from JSON objects. One function, the field list, names each field once,
// and serves both reading and writing:
//
//   void fields(json::Fields& f, Row& row) {
//     f.required("name", row.name);
//     f("count", row.count);
//     f.optional("note", row.note);
//   }
//
//   const json::Value value = json::write(row);
//   const Result<Row> same = json::read_strictly<Row>(value, "a row");
//
// The function `fields` must be in the struct's own namespace, and not in an unnamed one. A list
// with another name or place is passed as a form.
//
// A form says how a member is represented. Without a form, the member's type decides:
//
//   bool, integer, std::string, Value   as it is
//   duration                            a number in the duration's own unit
//   WallTime                            RFC 3339 text
//   struct with a field list            an object
//   std::optional                       its value, or null
//   vector, deque, set                  an array
//   map with string or integer keys     an object
//
// A form that does not fit a container or an optional applies to its elements. The forms are:
//
//   a function (Fields&, T&)            an object with these fields
//   a function (Fields&, Key&, T&)      a map as an array of objects
//   Named, as_text, as_time, as_millis  see below
//   Form<T>                             any other conversion
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::json {

// The form that follows from the member's type.
struct ByType {};

// A custom conversion. `read` returns false if it cannot convert the value. `wanted` then describes
// a valid value in the error message.
template <class T>
struct Form {
  Value (*write)(const T& member);
  bool (*read)(const Value& value, T& member);
  const char* wanted = "a valid value";
};

// Represents an enumeration by name. `names` has the names of the values 0, 1, 2 and so on.
struct Named {
  std::span<const std::string_view> names;
  const char* wanted = "a known name";

  template <class Enum>
  requires std::is_enum_v<Enum> Value write(Enum member)
  const { return name_at(static_cast<std::size_t>(member)); }
  template <class Enum>
  requires std::is_enum_v<Enum>
  bool read(const Value& value, Enum& member) const {
    const auto index = index_of(value);
    if (index) member = static_cast<Enum>(*index);
    return index.has_value();
  }

  Value name_at(std::size_t index) const;
  std::optional<std::size_t> index_of(const Value& value) const;
};

extern const Form<std::uint64_t> as_text;  // An integer as a string of digits.
extern const Form<std::uint64_t> as_time;  // Milliseconds since 1970 as RFC 3339 text.
extern const Form<WallTime> as_millis;     // A time as a number of milliseconds since 1970.

// The visitor of a field list. It either writes the members to an object or reads them from one.
// Fields are written in the order of the list. A field that is missing or invalid leaves its member
// unchanged. An invalid element of a container is skipped.
class Fields {
 public:
  // A field that is always written, and may be missing.
  template <class T, class F = ByType>
  void operator()(std::string_view name, T& member, const F& form = {}) {
    if (is_reading())
      read_only(name, member, form);
    else
      write_only(name, member, form);
  }
  // A field that is always written, and that read_strictly() requires.
  template <class T, class F = ByType>
  void required(std::string_view name, T& member, const F& form = {}) {
    (*this)(name, member, form);
    if (!has(name)) wrong(name, std::is_same_v<T, std::string> ? "a string" : "a value");
  }
  // A field that is omitted if the member is empty, zero, false or null.
  template <class T, class F = ByType>
  void optional(std::string_view name, T& member, const F& form = {}) {
    when(!is_empty(member), name, member, form);
  }
  // A field that is written only if `is_written`. It is always read.
  template <class T, class F = ByType>
  void when(bool is_written, std::string_view name, T& member, const F& form = {}) {
    if (is_written || is_reading()) (*this)(name, member, form);
  }
  // A field that is null if the member is empty, zero or false.
  template <class T, class F = ByType>
  void or_null(std::string_view name, T& member, const F& form = {}) {
    if (!is_reading() && is_empty(member))
      set(name, Value{});
    else if (!is_reading() || has(name))
      (*this)(name, member, form);
  }
  // A field that is computed from other members. `value` may also be a string_view or a literal.
  template <class T, class F = ByType>
  void write_only(std::string_view name, const T& value, const F& form = {}) {
    if (!is_reading()) set(name, value_of(value, form));
  }
  // A field that only other programs or earlier releases write.
  template <class T, class F = ByType>
  void read_only(std::string_view name, T& member, const F& form = {}) {
    if (const Value* value = find(name)) read_value(name, *value, member, form);
  }
  // A nested object whose fields are members of the enclosing struct. `list` takes a Fields&.
  template <class List>
  void object(std::string_view name, const List& list) {
    (*this)(name, *this, [&list](Fields& inner, Fields&) { list(inner); });
  }

  bool is_reading() const { return source_ != nullptr; }
  // Whether the object that is being read has this field, with a value other than null.
  bool has(std::string_view name) const;
  // Makes read_strictly() fail. `wanted` describes a valid value. It has no effect on writing.
  void wrong(std::string_view name, std::string_view wanted);

  // These implement the functions below the class.
  template <class T, class F>
  static Value value_of(const T& member, const F& form);
  template <class T, class F>
  static void write_object(Value& object, const T& member, const F& form);
  template <class T, class F>
  static std::string read_root(const Value& value, T& member, const F& form) {
    std::string problem;
    Fields{&value, nullptr, &problem}.read_value({}, value, member, form);
    return value.is(Type::null) ? "is not a JSON object" : problem;
  }

 private:
  Fields(const Value* source, Value* target, std::string* problem)
      : source_{source}, target_{target}, problem_{problem} {}

  template <class T, class F>
  static constexpr bool is_converted = requires(const F& form, const Value& value, T& member) {
    form.read(value, member);
  };
  template <class T, class F>
  static constexpr bool is_object = std::is_invocable_v<const F&, Fields&, T&> ||
                                    (std::is_same_v<F, ByType> &&
                                     requires(Fields & f, T& member) { fields(f, member); });
  template <class T>
  static constexpr bool is_optional = requires(T& member) {
    member.has_value();
  };
  template <class T>
  static constexpr bool is_map = requires {
    typename T::mapped_type;
  };

  template <class T>
  static bool is_empty(const T& member) {
    if constexpr (std::is_same_v<T, Value>)
      return member.is(Type::null);
    else if constexpr (is_optional<T>)
      return !member.has_value();
    else if constexpr (requires { member.empty(); })
      return member.empty();
    else
      return member == T{};
  }
  template <class T, class F>
  void visit(T& member, const F& form) {
    if constexpr (std::is_same_v<F, ByType>)
      fields(*this, member);
    else
      form(*this, member);
  }
  template <class T, class F>
  static Value map_value(const T& map, const F& form);
  template <class T, class F>
  bool read_value(std::string_view name, const Value& value, T& member, const F& form);
  template <class T, class F>
  bool read_map(std::string_view name, const Value& value, T& map, const F& form);

  static Value plain_value(bool member);
  static Value plain_value(std::int64_t member);
  static Value plain_value(std::uint64_t member);
  static Value plain_value(WallTime member);
  static Value plain_value(const Value& member) { return member; }
  static Value text_value(std::string_view member);
  bool read_plain(std::string_view name, const Value& value, bool& member);
  bool read_plain(std::string_view name, const Value& value, std::int64_t& member);
  bool read_plain(std::string_view name, const Value& value, std::uint64_t& member);
  bool read_plain(std::string_view name, const Value& value, std::string& member);
  bool read_plain(std::string_view name, const Value& value, WallTime& member);
  bool read_plain(std::string_view name, const Value& value, Value& member);

  const Value* find(std::string_view name) const;
  void set(std::string_view name, Value&& value);
  // Returns `is_valid`, and calls wrong() if it is false.
  bool check(bool is_valid, std::string_view name, std::string_view wanted);
  // Checks for an array or an object. Null counts as missing, so it gives false without an error.
  bool check_type(std::string_view name, const Value& value, Type type);

  const Value* source_;   // Null while writing.
  Value* target_;         // Null while reading.
  std::string* problem_;  // The first error of the whole reading, or null while writing.
};

// Converts a struct, or any other type that a field can have, to JSON.
template <class T, class F = ByType>
Value write(const T& row, const F& form = {}) {
  return Fields::value_of(row, form);
}

// Adds a struct's fields to an existing object.
template <class T, class F = ByType>
void write_into(Value& object, const T& row, const F& form = {}) {
  Fields::write_object(object, row, form);
}

// Overwrites those members of `row` for which `value` has a valid field.
template <class T, class F = ByType>
void read_into(const Value& value, T& row, const F& form = {}) {
  Fields::read_root(value, row, form);
}

// Reads a struct. A member whose field is missing or invalid has its default value.
template <class T, class F = ByType>
T read(const Value& value, const F& form = {}) {
  T row{};
  Fields::read_root(value, row, form);
  return row;
}

// Reads a struct. `what` names it in the error message. Errors: corrupt, with the first field that
// is invalid, or is required and missing.
template <class T, class F = ByType>
Result<T> read_strictly(const Value& value, std::string_view what, const F& form = {}) {
  T row{};
  const std::string problem = Fields::read_root(value, row, form);
  if (problem.empty()) return row;
  return fail(Errc::corrupt, std::string{what} + " " + problem);
}

template <class T, class F>
void Fields::write_object(Value& object, const T& member, const F& form) {
  // A field list changes nothing while it writes.
  Fields{nullptr, &object, nullptr}.visit(const_cast<T&>(member), form);
}

template <class T, class F>
Value Fields::value_of(const T& member, const F& form) {
  if constexpr (is_converted<T, F>) {
    return form.write(member);
  } else if constexpr (is_object<T, F>) {
    Value object = Value::object();
    write_object(object, member, form);
    return object;
  } else if constexpr (is_optional<T>) {
    return member ? value_of(*member, form) : Value{};
  } else if constexpr (is_map<T>) {
    return map_value(member, form);
  } else if constexpr (!std::is_convertible_v<T, std::string_view> && requires { member.end(); }) {
    Value array = Value::array();
    for (const auto& item : member) array.items().push_back(value_of(item, form));
    return array;
  } else {
    static_assert(std::is_same_v<F, ByType>, "the form does not fit the member's type");
    if constexpr (std::is_convertible_v<T, std::string_view>)
      return text_value(member);
    else if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>)
      return plain_value(
          std::conditional_t<std::is_signed_v<T>, std::int64_t, std::uint64_t>{member});
    else if constexpr (requires { member.count(); })
      return value_of(member.count(), form);
    else
      return plain_value(member);
  }
}

template <class T, class F>
Value Fields::map_value(const T& map, const F& form) {
  using Key = T::key_type;
  using Item = T::mapped_type;
  if constexpr (std::is_invocable_v<const F&, Fields&, Key&, Item&>) {
    Value array = Value::array();
    for (const auto& [key, item] : map) {
      Fields inner{nullptr, &array.items().emplace_back(Value::object()), nullptr};
      form(inner, const_cast<Key&>(key), const_cast<Item&>(item));
    }
    return array;
  } else {
    Value object = Value::object();
    for (const auto& [key, item] : map)
      object.members().emplace_back(value_of(key, ByType{}).text(), value_of(item, form));
    return object;
  }
}

template <class T, class F>
bool Fields::read_value(std::string_view name, const Value& value, T& member, const F& form) {
  if constexpr (is_converted<T, F>) {
    return check(form.read(value, member), name, form.wanted);
  } else if constexpr (is_object<T, F>) {
    if (!check_type(name, value, Type::object)) return false;
    Fields{&value, nullptr, problem_}.visit(member, form);
    return true;
  } else if constexpr (is_optional<T>) {
    if (value.is(Type::null)) {
      member.reset();
      return true;
    }
    typename T::value_type item{};
    if (!read_value(name, value, item, form)) return false;
    member = std::move(item);
    return true;
  } else if constexpr (is_map<T>) {
    return read_map(name, value, member, form);
  } else if constexpr (!std::is_same_v<T, std::string> && requires { member.end(); }) {
    if (!check_type(name, value, Type::array)) return false;
    member.clear();
    for (const Value& each : value.items()) {
      typename T::value_type item{};
      if (read_value(name, each, item, form)) member.insert(member.end(), std::move(item));
    }
    return true;
  } else if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>) {
    std::conditional_t<std::is_signed_v<T>, std::int64_t, std::uint64_t> wide = 0;
    if (!read_plain(name, value, wide)) return false;
    if (!check(std::in_range<T>(wide), name, "a smaller number")) return false;
    member = static_cast<T>(wide);
    return true;
  } else if constexpr (requires { member.count(); }) {
    typename T::rep count = 0;
    if (!read_value(name, value, count, form)) return false;
    member = T{count};
    return true;
  } else {
    return read_plain(name, value, member);
  }
}

template <class T, class F>
bool Fields::read_map(std::string_view name, const Value& value, T& map, const F& form) {
  using Key = T::key_type;
  using Item = T::mapped_type;
  constexpr bool is_array = std::is_invocable_v<const F&, Fields&, Key&, Item&>;
  if (!check_type(name, value, is_array ? Type::array : Type::object)) return false;
  map.clear();
  if constexpr (is_array) {
    for (const Value& each : value.items()) {
      if (!check_type(name, each, Type::object)) continue;
      Fields inner{&each, nullptr, problem_};
      Key key{};
      Item item{};
      form(inner, key, item);
      map.insert_or_assign(std::move(key), std::move(item));
    }
  } else {
    for (const auto& [text, each] : value.members()) {
      const bool is_numeric = std::is_integral_v<Key> && is_number(text);
      Key key{};
      Item item{};
      if (read_value(name, is_numeric ? Value::number(text) : Value::string(text), key, ByType{}) &&
          read_value(name, each, item, form))
        map.insert_or_assign(std::move(key), std::move(item));
    }
  }
  return true;
}

}  // namespace mainstay::json
