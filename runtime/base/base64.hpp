// Base64 with its usual digits (RFC 4648, 4). Pure.
#pragma once

#include <string>
#include <string_view>

namespace mainstay {

std::string base64(std::string_view bytes);
// Up to the first character that is no digit, such as the '=' at the end.
std::string bytes_of_base64(std::string_view text);

}  // namespace mainstay
