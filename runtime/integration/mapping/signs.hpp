// Replaces typographic and full-width characters with their ASCII equivalents. Spreadsheets,
// typesetting and East Asian input methods produce such characters: no-break and thin spaces, the
// Unicode minus, the curved apostrophe and full-width digits. Use this only for numbers and dates,
// where the meaning is unchanged, and never for names or notes. The function is pure.
#pragma once

#include <string>
#include <string_view>

namespace mainstay::integration {

std::string plain_signs(std::string_view text);

}  // namespace mainstay::integration
