#include "runtime/base/json_fields.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/time_text.hpp"

namespace mainstay::json {

namespace {

// Reads the digits of a number or a string, depending on `type`. A failure leaves `number` as it
// is.
template <class Integer>
bool read_digits(const Value& value, Type type, Integer& number) {
  if (!value.is(type)) return false;
  const char* const end = value.text().data() + value.text().size();
  Integer parsed = 0;
  const auto [stop, error] = std::from_chars(value.text().data(), end, parsed);
  if (error != std::errc{} || stop != end) return false;
  number = parsed;
  return true;
}

std::optional<WallTime> time_in_string(const Value& value) {
  return value.is(Type::string) ? time_of(value.text()) : std::nullopt;
}

std::int64_t millis_since_1970(WallTime time) {
  return std::chrono::floor<Millis>(time.time_since_epoch()).count();
}

}  // namespace

constinit const Form<std::uint64_t> as_text{
    [](const std::uint64_t& number) { return Value::string(std::to_string(number)); },
    [](const Value& value, std::uint64_t& number) {
      return read_digits(value, Type::string, number);
    },
    "a string of digits"};

constinit const Form<std::uint64_t> as_time{
    [](const std::uint64_t& millis) { return Value::string(time_text(WallTime{Millis{millis}})); },
    [](const Value& value, std::uint64_t& millis) {
      const auto time = time_in_string(value);
      if (time)
        millis = static_cast<std::uint64_t>(std::max<std::int64_t>(0, millis_since_1970(*time)));
      return time.has_value();
    },
    "a time"};

constinit const Form<WallTime> as_millis{
    [](const WallTime& time) { return Value::number(millis_since_1970(time)); },
    [](const Value& value, WallTime& time) {
      const std::int64_t limit = millis_since_1970(WallTime::max());
      std::int64_t millis = 0;
      if (!read_digits(value, Type::number, millis) || millis > limit || millis < -limit)
        return false;
      time = WallTime{Millis{millis}};
      return true;
    },
    "a time in milliseconds"};

Value Named::name_at(std::size_t index) const {
  ASSERT(index < names.size());
  return Value::string(std::string{names[index]});
}

std::optional<std::size_t> Named::index_of(const Value& value) const {
  if (!value.is(Type::string)) return std::nullopt;
  const auto found = std::ranges::find(names, value.text());
  if (found == names.end()) return std::nullopt;
  return static_cast<std::size_t>(found - names.begin());
}

const Value* Fields::find(std::string_view name) const {
  return is_reading() ? source_->find(name) : nullptr;
}

bool Fields::has(std::string_view name) const {
  const Value* value = find(name);
  return value != nullptr && !value->is(Type::null);
}

void Fields::set(std::string_view name, Value&& value) {
  target_->set(std::string{name}, std::move(value));
}

void Fields::wrong(std::string_view name, std::string_view wanted) {
  if (!is_reading() || !problem_->empty()) return;
  // The outermost value has no name.
  if (name.empty())
    problem_->append("is not ").append(wanted);
  else
    problem_->append("needs '").append(name).append("': ").append(wanted);
}

bool Fields::check(bool is_valid, std::string_view name, std::string_view wanted) {
  if (!is_valid) wrong(name, wanted);
  return is_valid;
}

bool Fields::check_type(std::string_view name, const Value& value, Type type) {
  return !value.is(Type::null) &&
         check(value.is(type), name, type == Type::array ? "a JSON array" : "a JSON object");
}

Value Fields::plain_value(bool member) {
  return Value::boolean(member);
}

Value Fields::plain_value(std::int64_t member) {
  return Value::number(member);
}

Value Fields::plain_value(std::uint64_t member) {
  return Value::number(member);
}

Value Fields::plain_value(WallTime member) {
  return Value::string(time_text(member));
}

Value Fields::text_value(std::string_view member) {
  return Value::string(std::string{member});
}

bool Fields::read_plain(std::string_view name, const Value& value, bool& member) {
  if (value.is(Type::boolean)) member = value.as_boolean();
  return check(value.is(Type::boolean), name, "true or false");
}

bool Fields::read_plain(std::string_view name, const Value& value, std::int64_t& member) {
  return check(read_digits(value, Type::number, member), name, "a whole number");
}

bool Fields::read_plain(std::string_view name, const Value& value, std::uint64_t& member) {
  return check(read_digits(value, Type::number, member), name, "a whole number");
}

bool Fields::read_plain(std::string_view name, const Value& value, std::string& member) {
  if (value.is(Type::string)) member = value.text();
  return check(value.is(Type::string), name, "a string");
}

bool Fields::read_plain(std::string_view name, const Value& value, WallTime& member) {
  const auto time = time_in_string(value);
  if (time) member = *time;
  return check(time.has_value(), name, "a time");
}

bool Fields::read_plain(std::string_view, const Value& value, Value& member) {
  member = value;
  return true;
}

}  // namespace mainstay::json
