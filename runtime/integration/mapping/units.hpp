// The table of units of measure, with their UN/ECE Recommendation 20 codes and exact conversion
// factors. Units without an exact factor, such as month, set or pounds per square inch, are not
// listed and are never converted. The table is constant.
#pragma once

#include <string_view>
#include <vector>

namespace mainstay::integration {

// An amount x of this unit equals (x + offset) * above / below in the base unit of its physical
// quantity, such as kilograms for mass. `above` and `below` are thus the numerator and denominator
// of the factor. For example, x degrees Fahrenheit are (x + 459.67) * 5 / 9 kelvin.
struct Unit {
  std::string_view code;  // For example, "KGM".
  std::string_view name;  // For example, "kilogram".
  // The physical quantity, such as "mass". Only units of the same quantity can be converted.
  std::string_view measures;
  std::string_view above = "1";
  std::string_view below = "1";
  std::string_view offset = "0";
};

const Unit* find_unit(std::string_view code);  // Returns null for an unknown code.
const std::vector<Unit>& units();

}  // namespace mainstay::integration
