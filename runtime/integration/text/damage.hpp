// Detects values that a spreadsheet, an ERP export or copy and paste has probably damaged. The
// functions do no I/O.
#pragma once

#include <string_view>

namespace mainstay::text {

// Returns a phrase such as "looks like a formula", or "" if the cell seems fine. Such text may also
// be intended, so callers report it but keep it.
std::string_view damage_of(std::string_view cell);
// Works like damage_of(), for a code such as an item number. It also reports characters that are
// harmless in prose but make two identical-looking codes differ.
std::string_view damage_of_code(std::string_view code);

// Returns true if the text contains a combining accent, a kana voicing mark, or a combining Hangul
// vowel or final consonant.
bool has_combining_mark(std::string_view text);

}  // namespace mainstay::text
