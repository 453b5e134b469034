#include "runtime/actor/json.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "runtime/actor/json_parts.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::actor {

namespace {

// Returns the converted field, or the default `value` if the field is missing or null. `convert`
// returns nullopt for a value of the wrong type.
template <class T, class Convert>
T field_of(const Json& object, std::string_view field, std::optional<T> value, const char* expected,
           const Convert& convert) {
  if (const json::Value* found = object.find(field); found && !found->is(json::Type::null))
    value = convert(*found);
  if (value) return *std::move(value);
  throw FieldError{object, "the field '" + std::string{field} + "' must be " + expected};
}

bool has_part(const json::Value& whole, const json::Value& part) {
  if (whole == part) return true;
  const auto is_in = [&part](const json::Value& inner) { return has_part(inner, part); };
  if (whole.is(json::Type::array)) return std::ranges::any_of(whole.items(), is_in);
  return whole.is(json::Type::object) &&
         std::ranges::any_of(whole.members(), is_in, &json::Member::second);
}

}  // namespace

std::optional<Decimal> decimal_in(const json::Value& value) {
  if (!value.is(json::Type::number) && !value.is(json::Type::string)) return std::nullopt;
  const auto parsed = Decimal::parse(value.text());
  return parsed ? std::optional{*parsed} : std::nullopt;
}

std::optional<Decimal::Units> whole_number_in(const json::Value& value) {
  const auto exact = decimal_in(value);
  if (!exact) return std::nullopt;
  const auto whole = exact->rescaled(0);
  return whole ? std::optional{whole->units()} : std::nullopt;
}

KeptValues*& KeptValues::newest() {
  thread_local KeptValues* kept = nullptr;
  return kept;
}

KeptValues& KeptValues::current() {
  if (newest() != nullptr) return *newest();
  thread_local KeptValues outside_turns;
  return outside_turns;
}

Json::Json(WallTime value) : json::Value{string(time_text(value))} {}

Json::Json(double value) {
  if (!std::isfinite(value)) throw std::domain_error{"JSON cannot hold an infinity or NaN"};
  std::array<char, 32> digits{};
  char* end = std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr;
  Value::operator=(number(std::string(digits.data(), end)));
}

Json::Json(std::initializer_list<std::pair<std::string, Json>> fields) : json::Value{object()} {
  for (const auto& [name, value] : fields) set(name, value);
}

Json Json::parse(std::string_view source) {
  auto value = json::parse(source);
  if (!value) throw std::runtime_error{value.error().message};
  Json parsed = *std::move(value);
  parsed.origin_ = Origin::elsewhere;
  return parsed;
}

Json& Json::operator=(Json other) & noexcept {
  origin_ = other.origin_;
  Value::operator=(std::move(other));
  return *this;
}

std::string Json::text(std::string_view field, std::optional<std::string> otherwise) const {
  return field_of(*this, field, std::move(otherwise), "a string", [](const json::Value& value) {
    return value.is(json::Type::string) ? std::optional{value.text()} : std::nullopt;
  });
}

std::int64_t Json::integer(std::string_view field, std::optional<std::int64_t> otherwise) const {
  const auto convert = [](const json::Value& value) -> std::optional<std::int64_t> {
    const auto whole = whole_number_in(value);
    if (!whole || *whole != static_cast<std::int64_t>(*whole)) return std::nullopt;
    return static_cast<std::int64_t>(*whole);
  };
  return field_of(*this, field, otherwise, "a whole number", convert);
}

Decimal Json::decimal(std::string_view field, std::optional<Decimal> otherwise) const {
  return field_of(*this, field, otherwise, "a number", decimal_in);
}

bool Json::flag(std::string_view field, std::optional<bool> otherwise) const {
  return field_of(*this, field, otherwise, "true or false", [](const json::Value& value) {
    return value.is(json::Type::boolean) ? std::optional{value.as_boolean()} : std::nullopt;
  });
}

WallTime Json::time(std::string_view field, std::optional<WallTime> otherwise) const {
  return field_of(*this, field, otherwise, "an RFC 3339 time", [](const json::Value& value) {
    return value.is(json::Type::string) ? time_of(value.text()) : std::nullopt;
  });
}

Json Json::copy_of(const json::Value& part) const {
  Json copy = part;
  copy.origin_ = origin_;
  return copy;
}

Json Json::at(std::string_view field) const {
  const json::Value* found = find(field);
  return found == nullptr ? copy_of({}) : copy_of(*found);
}

void Json::set(std::string field, Json value) & {
  if (is_null()) Value::operator=(object());
  Value::set(std::move(field), std::move(value));
}

// Equal values share a copy, so that a loop needs no new one in each round.
const json::Value& Json::kept() const {
  return KeptValues::current().copies.try_emplace(dump(), *this).first->second;
}

JsonField* Json::find(std::string_view field) & {
  return KeptValues::current().roots.try_emplace(this, *this).first->second.find(field);
}

json::Value& JsonField::current() const {
  if (parent_ == nullptr) return root_;
  if (json::Value* found = parent_->current().find(name_)) return *found;
  throw std::logic_error{"the field '" + name_ + "' was removed after find() had returned it"};
}

JsonField& JsonField::operator=(const Json& other) {
  current() = json::Value(other);
  return *this;
}

JsonField& JsonField::operator=(const JsonField& other) {
  if (this != &other) current() = json::Value(other.value());
  return *this;
}

JsonField* JsonField::find(std::string_view name) {
  if (value().find(name) == nullptr) return nullptr;
  std::unique_ptr<JsonField>& field = found_[std::string{name}];
  if (!field) field.reset(new JsonField{*this, std::string{name}});
  return field.get();
}

void JsonField::set(std::string name, const Json& field) {
  current().set(std::move(name), field);
}

// The items of an array are json::Values, which have no origin. Such a value comes from the body if
// the body contains it and the stored state does not. Null or an empty object could come from
// anywhere.
bool Json::comes_from(const Json& body, const Json& stored) const {
  if (origin_ != Origin::unknown) return origin_ == Origin::body;
  const bool is_empty = is_null() || (is(json::Type::object) && members().empty());
  return !is_empty && has_part(body, *this) && !has_part(stored, *this);
}

}  // namespace mainstay::actor
