#include "runtime/actor/inspect.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <cstdio>

#include "runtime/actor/json_parts.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::actor::inspection {

namespace {

namespace chrono = std::chrono;

constexpr unsigned nanosecond_digits = 9;

std::string date_text(chrono::year_month_day date) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%04d-%02u-%02u", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()));
  return text.data();
}

}  // namespace

json::Value Writer::real_form(double number) {
  if (!std::isfinite(number))
    return invalid("a number must be finite. Use std::optional for one that is not set");
  return Json(number);
}

// A conversion to double would add digits, as in -18.299999237060547.
json::Value Writer::real_form(float number) {
  if (!std::isfinite(number)) return real_form(static_cast<double>(number));
  std::array<char, 32> digits{};
  char* end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
  return json::Value::number(std::string(digits.data(), end));
}

json::Value Writer::date_form(chrono::year_month_day date) {
  const int year = static_cast<int>(date.year());
  if (!date.ok() || year < 0 || year > 9999)
    return invalid("a date must be valid. Use std::optional for one that is not set");
  return json::Value::string(date_text(date));
}

json::Value Writer::time_form(chrono::sys_time<Millis> time) {
  if (time < chrono::sys_days{chrono::year{1678} / 1 / 1} ||
      time >= chrono::sys_days{chrono::year{2262} / 1 / 1})
    return invalid("a time must be between the years 1678 and 2261");
  return Json(WallTime{time});
}

json::Value Writer::duration_form(chrono::seconds whole, chrono::nanoseconds fraction) {
  if (chrono::abs(whole) >= chrono::floor<chrono::seconds>(chrono::nanoseconds::max()))
    return invalid("a duration must be shorter than 292 years");
  Decimal seconds{(whole + fraction).count(), nanosecond_digits};
  while (seconds.scale() != 0 && seconds.units() % 10 == 0)
    seconds = Decimal{seconds.units() / 10, seconds.scale() - 1};
  return Json(seconds);
}

json::Value Writer::invalid(std::string problem) {
  problem_ = std::move(problem);
  return {};
}

const json::Array& Reader::items() const {
  if (!value_.is(json::Type::array)) expected("an array");
  return value_.items();
}

const json::Object& Reader::members() const {
  if (!value_.is(json::Type::object)) expected("an object");
  return value_.members();
}

bool Reader::flag() const {
  if (!value_.is(json::Type::boolean)) expected("true or false");
  return value_.as_boolean();
}

Decimal::Units Reader::integer(Decimal::Units min, Decimal::Units max) const {
  const auto whole = whole_number_in(value_);
  if (!whole) expected("a whole number");
  if (*whole < min || *whole > max)
    expected("a whole number from " + Decimal{min, 0}.to_string() + " to " +
             Decimal{max, 0}.to_string());
  return *whole;
}

double Reader::real() const {
  const bool has_digits = value_.is(json::Type::number) || value_.is(json::Type::string);
  const std::string_view digits = has_digits ? std::string_view{value_.text()} : "";
  double number = 0;
  if (!json::is_number(digits) ||
      std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc{})
    expected("a number");
  return number;
}

const std::string& Reader::text() const {
  if (!value_.is(json::Type::string)) expected("a string");
  return value_.text();
}

Decimal Reader::decimal() const {
  const auto number = decimal_in(value_);
  if (!number && value_.is(json::Type::number))
    expected("a number with at most 38 digits and 18 decimal places");
  if (!number) expected("a number");
  return *number;
}

chrono::year_month_day Reader::date() const {
  const std::string digits = value_.is(json::Type::string) ? value_.text() : "";
  // Returns 0 unless the part is a number.
  const auto part = [&digits](std::size_t begin, std::size_t end) {
    unsigned number = 0;
    const char* last = digits.data() + end;
    return std::from_chars(digits.data() + begin, last, number).ptr == last ? number : 0;
  };
  if (digits.size() == std::string_view{"YYYY-MM-DD"}.size()) {
    const chrono::year_month_day day{chrono::year{static_cast<int>(part(0, 4))},
                                     chrono::month{part(5, 7)}, chrono::day{part(8, 10)}};
    if (day.ok() && date_text(day) == digits) return day;
  }
  expected("a date such as 2030-01-31");
}

WallTime Reader::time() const {
  const auto parsed = value_.is(json::Type::string) ? time_of(value_.text()) : std::nullopt;
  if (!parsed) expected("an RFC 3339 time");
  return *parsed;
}

chrono::nanoseconds Reader::duration() const {
  const auto seconds = decimal().rescaled(nanosecond_digits);
  if (!seconds || seconds->units() != static_cast<std::int64_t>(seconds->units()))
    expected("a number of seconds");
  return chrono::nanoseconds{static_cast<std::int64_t>(seconds->units())};
}

void Reader::expected(const std::string& what) const {
  reject("must be " + what);
}

std::vector<std::string> Reader::path() const {
  if (parent_ == nullptr) return {};
  std::vector<std::string> steps = parent_->path();
  steps.push_back(step_);
  return steps;
}

void Reader::reject(const std::string& problem) const {
  if (parent_ == nullptr) throw FieldError{document_, subject_ + (" " + problem)};
  std::string field = step_;
  for (const Reader* outer = parent_; outer->parent_ != nullptr; outer = outer->parent_)
    field.insert(0, outer->step_ + "/");
  throw FieldError{document_, "the field '" + field + "' of " + subject_ + " " + problem};
}

}  // namespace mainstay::actor::inspection
