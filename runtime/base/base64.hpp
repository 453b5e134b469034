// Base64 encoding and decoding with the standard alphabet (RFC 4648, section 4).
#pragma once

#include <string>
#include <string_view>

namespace mainstay {

std::string base64(std::string_view bytes);
// Decodes `text` up to the first character that is not in the alphabet, such as the '=' padding.
std::string bytes_of_base64(std::string_view text);

}  // namespace mainstay
