// The text encodings that the age format uses. They are canonical, so decoding accepts only the
// text that encoding would produce. Private to runtime/operations/backup.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace mainstay::backup {

// Base64 (RFC 4648, section 4) without '=' padding.
std::string base64(std::string_view bytes);
std::optional<std::string> bytes_of_base64(std::string_view text);

// Bech32 (BIP 173) without its length limit. It has a checksum that detects mistyped characters.
// The output is in lower case. The input may be in upper or lower case, but not mixed. `prefix`
// must be in lower case.
std::string bech32(std::string_view prefix, std::string_view bytes);
std::optional<std::string> bytes_of_bech32(std::string_view prefix, std::string_view text);

// Returns `text` with its ASCII letters in upper case.
std::string upper_case(std::string_view text);

}  // namespace mainstay::backup
