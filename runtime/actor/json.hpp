// The JSON value in which the handlers of durable actors read and write untyped data. It is a plain
// value type. actor.hpp includes this header.
#pragma once

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"

#define MAINSTAY_LOST_WRITE                                                      \
  [[deprecated(                                                                  \
      "this changes a temporary copy, so the write is lost. Use find(), or set " \
      "the changed copy")]]

namespace mainstay::actor {

// A JSON value with exact numbers. Json{{"item", "bolt"}, {"quantity", 4}} is an object, and Json{}
// is null.
class Json : public json::Value {
 public:
  class Items;

  Json() = default;
  Json(json::Value value) : json::Value{std::move(value)}, origin_{Origin::unknown} {}
  Json(std::nullptr_t) {}
  Json(std::string value) : json::Value{string(std::move(value))} {}
  Json(const char* value) : json::Value{string(value)} {}
  Json(const Decimal& value) : json::Value{number(value.to_string())} {}
  Json(WallTime value);  // Stores the time as an RFC 3339 string.
  Json(double value);
  template <std::integral Integer>
  Json(Integer value)
      : json::Value{std::same_as<Integer, bool> ? boolean(value != 0) : number(+value)} {}
  Json(std::initializer_list<std::pair<std::string, Json>> fields);
  // Throws std::runtime_error unless the text is JSON.
  static Json parse(std::string_view source);

  Json(const Json&) = default;
  Json(Json&&) noexcept = default;
  Json& operator=(Json other) & noexcept;
  ~Json() = default;

  // These return a field of an object, or `otherwise` if the field is missing or null. They throw
  // FieldError if the field has the wrong type, or if it is missing and there is no default.
  std::string text(std::string_view field, std::optional<std::string> otherwise = {}) const;
  std::int64_t integer(std::string_view field, std::optional<std::int64_t> otherwise = {}) const;
  Decimal decimal(std::string_view field, std::optional<Decimal> otherwise = {}) const;
  bool flag(std::string_view field, std::optional<bool> otherwise = {}) const;
  WallTime time(std::string_view field, std::optional<WallTime> otherwise = {}) const;
  // Returns a copy of the field, or null if the field is missing. To change the field, use find().
  Json at(std::string_view field) const;
  // Sets a field. If this value is null, it first becomes an empty object.
  void set(std::string field, Json value) &;
  bool erase(std::string_view field) & { return Value::erase(field); }

  bool is_null() const { return is(json::Type::null); }
  std::string dump() const { return json::to_text(*this); }

  // The accessors of json::Value.
  const std::string& text() const& { return Value::text(); }
  const json::Array& items() const& { return Value::items(); }
  json::Array& items() & { return Value::items(); }
  const json::Object& members() const& { return Value::members(); }
  json::Object& members() & { return Value::members(); }
  const json::Value* find(std::string_view field) const& { return Value::find(field); }
  json::Value* find(std::string_view field) & { return Value::find(field); }

  // The same for a temporary, such as the result of at(). The results are read-only. They stay
  // valid until the turn ends, or outside a turn until the thread ends.
  const std::string& text() const&& { return kept().text(); }
  const Items& items() const&&;
  const json::Object& members() const&& { return kept().members(); }
  const json::Value* find(std::string_view field) const&& { return kept().find(field); }
  const json::Value& kept() const;

  MAINSTAY_LOST_WRITE Json& operator=(Json other) && noexcept { return *this = std::move(other); }
  MAINSTAY_LOST_WRITE void set(std::string field, Json value) && {
    set(std::move(field), std::move(value));
  }
  MAINSTAY_LOST_WRITE bool erase(std::string_view field) && { return erase(field); }

 private:
  friend class Kind;
  // Copies and at() pass the origin on. A conversion from json::Value cannot know it.
  enum class Origin : std::uint8_t { elsewhere, body, unknown };

  // Returns whether this value is the turn's body or a part of it.
  bool comes_from(const Json& body, const Json& state) const;

  Origin origin_ = Origin::elsewhere;
};

// The items of a temporary. A copy of them is an ordinary array.
class Json::Items : public json::Array {
 public:
  explicit Items(const json::Array& items) : json::Array(items) {}

  using json::Array::clear, json::Array::emplace_back, json::Array::erase, json::Array::insert,
      json::Array::pop_back, json::Array::push_back;
  MAINSTAY_LOST_WRITE void clear() const {}
  MAINSTAY_LOST_WRITE void emplace_back(const json::Value&) const {}
  MAINSTAY_LOST_WRITE void erase(const_iterator, const_iterator = {}) const {}
  MAINSTAY_LOST_WRITE void insert(const_iterator, const json::Value&) const {}
  MAINSTAY_LOST_WRITE void pop_back() const {}
  MAINSTAY_LOST_WRITE void push_back(const json::Value&) const {}
};

// A value lacks a field, or has one of the wrong type. If the value comes from the turn's body, the
// message is rejected with the error invalid_argument. Otherwise the turn fails, because the
// message is not at fault.
class FieldError : public std::runtime_error {
 public:
  FieldError(Json value, const std::string& problem)
      : std::runtime_error{problem}, value_(std::move(value)) {}
  const Json& value() const { return value_; }

 private:
  Json value_;
};

}  // namespace mainstay::actor

namespace mainstay::json {

// Looks up a JSON pointer in a temporary. The result lasts as long as that of Json::find().
inline const Value* find(const actor::Json&& root, std::string_view pointer) {
  return find(root.kept(), pointer);
}

}  // namespace mainstay::json

#undef MAINSTAY_LOST_WRITE
