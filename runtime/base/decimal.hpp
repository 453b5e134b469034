// Exact decimal numbers, stored as an integer of up to 38 digits and a scale. Quantities and
// balances always use this type instead of floating point. It is a plain value type.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay {

// The value is `units` / 10^`scale`. Comparisons use the numeric value, so 1.50 == 1.5.
class Decimal {
 public:
  using Units = __int128;
  static constexpr unsigned digits_max = 38;
  static constexpr unsigned scale_max = 18;

  constexpr Decimal() = default;
  constexpr Decimal(Units units, unsigned scale) : units_{units}, scale_{scale} {}

  // Parses a number in JSON syntax, such as "-12.500" or "1e3". Spaces and a leading '+' are not
  // allowed. Errors: invalid_argument if the text is not a number, has more than 38 digits or has a
  // scale above 18.
  static Result<Decimal> parse(std::string_view text);

  constexpr Units units() const { return units_; }
  constexpr unsigned scale() const { return scale_; }
  bool is_zero() const { return units_ == 0; }
  bool is_negative() const { return units_ < 0; }

  // Returns the same number with exactly `scale` digits after the decimal point. Errors:
  // invalid_argument if nonzero digits would be lost, or if the result would exceed `digits_max` or
  // `scale_max`.
  Result<Decimal> rescaled(unsigned scale) const;
  Decimal negated() const { return {-units_, scale_}; }
  // Errors: invalid_argument if the exact result exceeds `digits_max` or `scale_max`.
  Result<Decimal> plus(const Decimal& other) const;
  Result<Decimal> minus(const Decimal& other) const { return plus(other.negated()); }
  Result<Decimal> times(const Decimal& other) const;

  std::string to_string() const;  // Prints all digits of the scale, as in "12.500".

  // Compares the numeric values, even if the scales differ.
  friend std::strong_ordering operator<=>(const Decimal& a, const Decimal& b);
  friend bool operator==(const Decimal& a, const Decimal& b) { return (a <=> b) == 0; }

 private:
  Units units_ = 0;
  unsigned scale_ = 0;
};

}  // namespace mainstay
