// Converts EDI interchanges between their character sets and UTF-8. It also rejoins files that a
// mainframe has split into fixed-length records. All functions are pure.
//
// An EDIFACT interchange declares its character set in its header segment UNB, with a syntax
// identifier such as UNOA or UNOC.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::edi {

// Returns the character set for a UNB syntax identifier, under the name that
// runtime/integration/text uses. For example, "UNOC" gives "iso-8859-1". Returns "" for an
// identifier that ISO 9735 does not define.
std::string encoding_of(std::string_view syntax_identifier);

// Decodes a file to UTF-8, and rejoins segments that were split across lines. The character set
// comes from a byte order mark, from UNB, or from the setting `encoding`. The default is UTF-8.
// Errors: invalid_argument, naming the invalid byte.
Result<std::string> text_of(std::string_view file, const std::string& encoding);

// Encodes an outgoing interchange in the character set that its UNB declares. UNOA has no
// lower-case letters, so the text is converted to upper case for it. X12 declares no character set,
// and uses `encoding` or, by default, UTF-8. Errors: invalid_argument, naming the character that
// cannot be encoded.
Result<std::string> bytes_of(std::string_view interchange, const std::string& encoding);

}  // namespace mainstay::edi
