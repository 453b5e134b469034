// Converts bytes to and from hexadecimal digits.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace mainstay {

std::string hex(std::string_view bytes);  // The digits are in lower case.
// Returns nullopt unless `text` consists of pairs of hexadecimal digits, in either case.
std::optional<std::string> bytes_of_hex(std::string_view text);

}  // namespace mainstay
