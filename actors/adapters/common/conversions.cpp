#include "actors/adapters/common/conversions.hpp"

#include "runtime/integration/mapping/exact.hpp"

namespace mainstay::adapters {

Result<Decimal> rounded(std::string_view number, unsigned digits) {
  TRY_ASSIGN(const std::string exact,
             integration::decimal_text(
                 number, {.scale = digits, .rounding = integration::Rounding::half_even}));
  return Decimal::parse(exact);
}

}  // namespace mainstay::adapters
