// Base64 encoding and decoding (RFC 4648).
#pragma once

#include <string>
#include <string_view>

namespace mainstay {

std::string base64(std::string_view bytes);
// Decodes `text` up to the first character that is not in the alphabet, such as the '=' padding.
std::string bytes_of_base64(std::string_view text);

// These use the alphabet for URLs, and write no padding.
std::string base64_url(std::string_view bytes);
std::string bytes_of_base64_url(std::string_view text);

}  // namespace mainstay
