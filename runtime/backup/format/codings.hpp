// Bytes as text, as age wants them: one text for given bytes, and no other is read. Private to
// runtime/backup. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace mainstay::backup {

std::string hex(std::string_view bytes);  // in lower case

// RFC 4648, 4, without '='.
std::string base64(std::string_view bytes);
std::optional<std::string> bytes_of_base64(std::string_view text);

// BIP 173 without its limit of length: in lower case, with a checksum that finds mistyped
// characters. Read in either case, not in a mixture. `prefix` in lower case.
std::string bech32(std::string_view prefix, std::string_view bytes);
std::optional<std::string> bytes_of_bech32(std::string_view prefix, std::string_view text);

// ASCII letters only.
std::string lower_case(std::string_view text);
std::string upper_case(std::string_view text);

}  // namespace mainstay::backup
