// Exact decimal arithmetic for mappings, without floating point. Inputs may be longer than results,
// which have at most 38 digits. A result that does not fit the requested digits is an error, unless
// the caller selects a rounding mode. All functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"

namespace mainstay::integration {

struct Unit;

enum class Rounding : std::uint8_t {
  none,       // Does not round. Losing digits is an error.
  half_even,  // Rounds to the nearest value, and a tie to the even neighbour.
  half_up,    // Rounds to the nearest value, and a tie away from zero.
  down,       // Rounds towards zero.
  up,         // Rounds away from zero.
};
std::optional<Rounding> rounding_of(std::string_view name);

// The separators that an external system uses in numbers, as in "1.234,50".
struct NumberStyle {
  char point = '.';
  char group = '\0';  // The thousands separator, or '\0' if there is none.
};
// Converts a number such as "1.234,50", "12.50-", "+5", ".5" or "00012" to JSON syntax. Ambiguous
// input is rejected. Errors: invalid_argument. The message is meant to follow the quoted text, as
// in "is not a decimal number".
Result<std::string> plain_number(std::string_view text, const NumberStyle& style = {});

// The format of a result. `scale` is the exact number of decimal places. By default, the result has
// as many decimal places as the input.
struct DecimalForm {
  std::optional<unsigned> scale;
  Rounding rounding = Rounding::none;
};

// All following functions REQUIRE each input number to have JSON syntax. Errors: invalid_argument
// if digits would be lost, or if the result has more than 38 digits.
Result<std::string> decimal_text(std::string_view number, const DecimalForm& form);
Result<std::string> sum_of(const std::vector<std::string>& numbers, const DecimalForm& form);
Result<std::string> product_of(const std::vector<std::string>& numbers, const DecimalForm& form);
// The product of the numbers in `above`, divided by the product of the numbers in `below`.
// REQUIRES: all numbers in `below` are positive.
struct Quotient {
  std::vector<std::string> above, below;
};
Result<std::string> sum_of_quotients(const std::vector<Quotient>& terms, const DecimalForm& form);
// Converts an amount to another unit. Also fails with invalid_argument if the units measure
// different quantities, such as mass and length.
Result<std::string> convert(std::string_view number, const Unit& from, const Unit& to,
                            const DecimalForm& form);

}  // namespace mainstay::integration
