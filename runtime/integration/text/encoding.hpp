// Resolves the names of character encodings, and converts UTF-8 to other encodings with iconv. The
// functions do no I/O.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::text {

// Returns the canonical name of an encoding, given any of its names in any letter case. For
// example, "CP1252" gives "windows-1252", "latin1" gives "iso-8859-1", and "SJIS" gives
// "shift_jis". Fails with `invalid_argument` for an unknown name.
Result<std::string> encoding_named(std::string_view name);

// Converts UTF-8 text to an encoding, without a byte-order mark. Fails with `invalid_argument` and
// names the first character that the encoding cannot represent.
Result<std::string> from_utf8(std::string_view text, std::string_view encoding);

}  // namespace mainstay::text
