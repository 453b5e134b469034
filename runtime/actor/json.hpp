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

#include "runtime/actor/json_field.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::actor {

namespace inspection {
class Reader;
}

// A JSON value with exact numbers. Json{{"item", "bolt"}, {"quantity", 4}} is an object, and Json{}
// is null.
class Json : public json::Value {
 public:
  Json() = default;
  Json(json::Value value) : json::Value{std::move(value)}, origin_{Origin::unknown} {}
  Json(const JsonField& field) : Json(field.value()) {}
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

  // Returns a field through which you can write, or nullptr if it is missing. The pointer is valid
  // until the turn ends, as long as this object exists.
  JsonField* find(std::string_view field) &;

  // The accessors of json::Value. As with a std::vector, adding or erasing a field invalidates the
  // pointers and references to that object's fields.
  const std::string& text() const& { return Value::text(); }
  const json::Array& items() const& { return Value::items(); }
  json::Array& items() & { return Value::items(); }
  const json::Object& members() const& { return Value::members(); }
  json::Object& members() & { return Value::members(); }
  const json::Value* find(std::string_view field) const& { return Value::find(field); }

  // The same for a temporary, such as the result of at(). The results refer to a constant copy that
  // lasts until the turn ends, or outside a turn until the thread ends.
  const std::string& text() const&& { return kept().text(); }
  const json::Array& items() const&& { return kept().items(); }
  const json::Object& members() const&& { return kept().members(); }
  const json::Value* find(std::string_view field) const&& { return kept().find(field); }
  const json::Value& kept() const;  // Internal. It returns that copy.

  // A write to a temporary would be lost. Use find() instead of at(), or set the changed copy.
  void operator=(Json) && = delete;
  void set(std::string, Json) && = delete;
  bool erase(std::string_view) && = delete;

 private:
  friend class Kind;
  friend class inspection::Reader;
  // Copies and at() pass the origin on. A conversion from json::Value cannot know it.
  enum class Origin : std::uint8_t { elsewhere, body, unknown };

  Json copy_of(const json::Value& part) const;  // The copy has this value's origin.
  // Returns whether this value is the turn's body or a part of it. `stored` is the state from
  // before the turn.
  bool comes_from(const Json& body, const Json& stored) const;

  Origin origin_ = Origin::elsewhere;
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
