// Each input is converted to an exact Fraction of big integers, and only the final result is
// rounded, in written(). The "scale" of a number is its count of decimal places. A json::Number
// holds the significant `digits` and the position of the decimal `point` relative to them.
#include "runtime/integration/mapping/exact.hpp"

#include <algorithm>
#include <utility>

#include <boost/multiprecision/cpp_int.hpp>

#include "runtime/base/ascii.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/integration/mapping/signs.hpp"
#include "runtime/integration/mapping/units.hpp"

namespace mainstay::integration {

namespace {

// Expression templates are turned off, because they hold references to temporaries.
using Integer = boost::multiprecision::number<boost::multiprecision::cpp_int_backend<>,
                                              boost::multiprecision::et_off>;

// The maximum number of digits of an input. No real quantity is longer, and longer numbers could be
// used to waste CPU time.
constexpr std::int64_t digits_max = 200;

// An exact rational number with the numerator `above` and the denominator `below`.
struct Fraction {
  Integer above = 0;
  Integer below = 1;   // Always positive.
  unsigned scale = 0;  // The number of decimal places of the input.
};

Integer power_of_ten(std::int64_t exponent) {
  return boost::multiprecision::pow(Integer{10}, static_cast<unsigned>(exponent));
}

Failure bad_number(std::string what) {
  return fail(Errc::invalid_argument, std::move(what));
}

// Returns the number of decimal places of `text` after its exponent is applied.
std::int64_t scale_of(std::string_view text) {
  const std::size_t e = std::min(text.find_first_of("eE"), text.size());
  const std::size_t point = text.substr(0, e).find('.');
  const std::size_t behind = point == std::string_view::npos ? 0 : e - point - 1;
  const json::Number number = json::number_of(text);
  if (number.is_zero()) return static_cast<std::int64_t>(behind);
  // How far the exponent moves the point to the right. For example, 1.250e2 has scale 3 - 2 = 1.
  const std::int64_t moved = number.point - json::number_of(text.substr(0, e)).point;
  return std::max<std::int64_t>(0, static_cast<std::int64_t>(behind) - moved);
}

Result<Fraction> fraction_of(std::string_view text) {
  ASSERT(json::is_number(text));
  const json::Number number = json::number_of(text);
  const auto count = static_cast<std::int64_t>(number.digits.size());
  const bool small = text.size() <= 2 * digits_max && count <= digits_max &&
                     number.point <= digits_max && number.point >= -digits_max;
  if (!small)
    return bad_number("the number " + std::string{text.substr(0, 32)} + "… has more than " +
                      std::to_string(digits_max) + " digits");
  Fraction fraction;
  fraction.scale = static_cast<unsigned>(scale_of(text));
  if (number.is_zero()) return fraction;
  fraction.above = Integer{number.digits};
  if (number.negative) fraction.above = -fraction.above;
  const std::int64_t exponent = number.point - count;
  if (exponent >= 0)
    fraction.above *= power_of_ten(exponent);
  else
    fraction.below = power_of_ten(-exponent);
  return fraction;
}

// Returns whether rounding increments the truncated absolute value `cut`. The discarded fraction is
// `rest` / `below`.
bool goes_up(const Integer& cut, const Integer& rest, const Integer& below, Rounding rounding) {
  switch (rounding) {
    case Rounding::half_up:
      return 2 * rest >= below;
    case Rounding::half_even:
      return 2 * rest > below || (2 * rest == below && cut % 2 != 0);
    case Rounding::up:
      return rest != 0;
    default:
      return false;
  }
}

// Formats `units` / 10^`scale`. For example, 1250 with scale 2 gives "12.50".
std::string text_of(const Integer& units, unsigned scale) {
  std::string text = abs(units).str();
  if (text.size() <= scale) text.insert(0, scale + 1 - text.size(), '0');
  if (scale > 0) text.insert(text.size() - scale, ".");
  return units < 0 ? "-" + text : text;
}

// Returns the fewest decimal places that represent the fraction exactly, or nullopt if
// Decimal::scale_max places are not enough.
std::optional<unsigned> whole_scale(const Fraction& fraction) {
  Integer above = fraction.above;
  for (unsigned scale = 0; scale <= Decimal::scale_max; ++scale, above *= 10)
    if (above % fraction.below == 0) return scale;
  return std::nullopt;
}

// Formats the fraction as a decimal. If `form` has no scale, `keep_input_scale` selects the input's
// number of decimal places instead of the shortest exact form.
Result<std::string> written(const Fraction& fraction, const DecimalForm& form,
                            bool keep_input_scale) {
  unsigned scale = form.scale.value_or(fraction.scale);
  if (!form.scale && (!keep_input_scale || scale > Decimal::scale_max)) {
    const auto whole = whole_scale(fraction);
    if (!whole)
      return bad_number("the result has more than " + std::to_string(Decimal::scale_max) +
                        " decimal places. To round it, set the options \"scale\" (number of "
                        "decimal places) and \"round\" (rounding mode)");
    scale = *whole;
  }
  const Integer above = abs(fraction.above) * power_of_ten(scale);
  Integer units = above / fraction.below;
  const Integer rest = above % fraction.below;
  if (rest != 0 && form.rounding == Rounding::none)
    return bad_number("the number has more than " + std::to_string(scale) +
                      " decimal places. Set \"round\" to allow rounding");
  if (goes_up(units, rest, fraction.below, form.rounding)) ++units;
  if (units >= power_of_ten(Decimal::digits_max))
    return bad_number("the number has more than " + std::to_string(Decimal::digits_max) +
                      " digits");
  if (fraction.above < 0) units = -units;
  return text_of(units, scale);
}

Fraction times(const Fraction& a, const Fraction& b) {
  return {a.above * b.above, a.below * b.below, a.scale + b.scale};
}

Fraction plus(const Fraction& a, const Fraction& b) {
  const Integer above = a.above * b.below + b.above * a.below, below = a.below * b.below;
  const Integer common = gcd(above, below);
  return {above / common, below / common, std::max(a.scale, b.scale)};
}

// Converts a constant from the unit table, which is always valid.
Fraction constant_fraction(std::string_view text) {
  auto fraction = fraction_of(text);
  ASSERT(fraction.has_value());
  return *std::move(fraction);
}

std::string quoted(char sign) {
  return std::string{"'"} + sign + "'";
}

Failure no_number() {
  return bad_number("is not a decimal number");
}

// Returns the digits of the integer part without thousands separators. Each separator must be
// followed by exactly three digits.
Result<std::string> ungrouped(std::string_view whole, char group) {
  if (group == '\0' || whole.find(group) == std::string_view::npos) return std::string{whole};
  if (whole.front() == '0')
    return bad_number(
        "has a 0 before the thousands separator " + quoted(group) +
        ". If this character is meant as the decimal separator, set the option \"point\" to it");
  std::string digits;
  for (bool first = true;; first = false) {
    const std::size_t end = std::min(whole.find(group), whole.size());
    const bool good = first ? end >= 1 && end <= 3 : end == 3;
    if (!good)
      return bad_number("has the thousands separator " + quoted(group) + " in an invalid position");
    digits.append(whole.substr(0, end));
    if (end == whole.size()) return digits;
    whole.remove_prefix(end + 1);
  }
}

// Returns the error for a part of a number that contains a character other than a digit.
Failure unexpected_character_error(std::string_view part, const NumberStyle& style) {
  const auto at = std::ranges::find_if_not(part, is_digit);
  if (at == part.end() || std::string_view{".,' "}.find(*at) == std::string_view::npos)
    return no_number();
  if (*at == style.point) return bad_number("has more than one " + quoted(*at));
  if (*at == style.group)
    return bad_number("has the thousands separator " + quoted(*at) + " in an invalid position");
  return bad_number(
      "contains " + quoted(*at) + ", but the decimal separator is " + quoted(style.point) +
      ". Use \"point\" to set the decimal separator and \"group\" to set the thousands separator");
}

// Returns whether the number has lost digits. Spreadsheets and printf shorten long numbers to a
// form such as "1.23457E+11", in which the exponent exceeds the number of decimal places.
bool is_shortened(std::string_view exponent, std::size_t digits_behind) {
  if (exponent.size() < 3 || exponent[1] != '+') return false;
  std::size_t moved = 0;
  for (const char c : exponent.substr(2))
    moved = std::min<std::size_t>(moved * 10 + static_cast<std::size_t>(c - '0'), digits_max);
  return moved > digits_behind;
}

}  // namespace

std::optional<Rounding> rounding_of(std::string_view name) {
  if (name == "half_even") return Rounding::half_even;
  if (name == "half_up") return Rounding::half_up;
  if (name == "down") return Rounding::down;
  if (name == "up") return Rounding::up;
  return std::nullopt;
}

Result<std::string> plain_number(std::string_view given, const NumberStyle& style) {
  const std::string plain_text = plain_signs(given);
  std::string_view text = trimmed(plain_text);
  bool negative = false;
  if (!text.empty() && (text.front() == '-' || text.front() == '+')) {
    negative = text.front() == '-';
    text.remove_prefix(1);
  } else if (!text.empty() && text.back() == '-') {
    negative = true;
    text.remove_suffix(1);
  }
  const std::size_t e = std::min(text.find_first_of("eE"), text.size());
  const std::string_view exponent = text.substr(e);
  text = text.substr(0, e);
  const std::size_t point = std::min(text.find(style.point), text.size());
  const std::string_view behind = text.substr(std::min(point + 1, text.size()));
  TRY_ASSIGN(std::string whole, ungrouped(text.substr(0, point), style.group));
  if (whole.empty() && behind.empty()) return no_number();
  if (!all_digits(whole)) return unexpected_character_error(whole, style);
  if (!all_digits(behind)) return unexpected_character_error(behind, style);
  whole.erase(0, std::min(whole.find_first_not_of('0'), whole.size()));
  std::string plain = negative ? "-" : "";
  plain += whole.empty() ? "0" : whole;
  if (!behind.empty()) plain += "." + std::string{behind};
  plain += exponent;
  if (!json::is_number(plain)) return no_number();
  if (is_shortened(exponent, behind.size()))
    return bad_number("was shortened by the program that wrote it, so its last digits are lost");
  return plain;
}

Result<std::string> decimal_text(std::string_view number, const DecimalForm& form) {
  TRY_ASSIGN(const Fraction fraction, fraction_of(number));
  return written(fraction, form, true);
}

Result<std::string> sum_of(const std::vector<std::string>& numbers, const DecimalForm& form) {
  Fraction sum;
  for (const std::string& number : numbers) {
    TRY_ASSIGN(const Fraction fraction, fraction_of(number));
    sum = plus(sum, fraction);
  }
  return written(sum, form, true);
}

Result<std::string> product_of(const std::vector<std::string>& numbers, const DecimalForm& form) {
  constexpr std::size_t factors_max = 8;
  if (numbers.size() > factors_max)
    return bad_number("a multiplication can have at most " + std::to_string(factors_max) +
                      " factors");
  return sum_of_quotients({Quotient{numbers, {}}}, form);
}

Result<std::string> sum_of_quotients(const std::vector<Quotient>& terms, const DecimalForm& form) {
  Fraction sum;
  for (const Quotient& term : terms) {
    Fraction product{1, 1, 0};
    for (const auto* numbers : {&term.above, &term.below})
      for (const std::string& number : *numbers) {
        TRY_ASSIGN(Fraction fraction, fraction_of(number));
        if (numbers == &term.below) std::swap(fraction.above, fraction.below);
        product = times(product, fraction);
      }
    sum = plus(sum, product);
  }
  return written(sum, form, false);
}

Result<std::string> convert(std::string_view number, const Unit& from, const Unit& to,
                            const DecimalForm& form) {
  TRY_ASSIGN(Fraction fraction, fraction_of(number));
  if (from.measures != to.measures)
    return bad_number(std::string{from.code} + " measures " + std::string{from.measures} + " and " +
                      std::string{to.code} + " " + std::string{to.measures});
  if (from.code == to.code) return written(fraction, form, true);
  // A unit equals `above` / `below` of its quantity's reference unit. The result is:
  //
  //   (number + from.offset) * (from.above / from.below) / (to.above / to.below) - to.offset
  fraction = plus(fraction, constant_fraction(from.offset));
  for (const Fraction& factor : {constant_fraction(from.above), constant_fraction(to.below)})
    fraction = times(fraction, factor);
  for (const Fraction& divisor : {constant_fraction(from.below), constant_fraction(to.above)})
    fraction = times(fraction, {divisor.below, divisor.above, 0});
  Fraction offset = constant_fraction(to.offset);
  offset.above = -offset.above;
  return written(plus(fraction, offset), form, false);
}

}  // namespace mainstay::integration
