// Recognizes dates that are written in a national form instead of ISO 8601.
#pragma once

#include <string_view>

namespace mainstay {

// Returns true if the text is a date, with or without a time, that does not sort correctly with ISO
// 8601 dates. Examples are 30/11/2026, 30 Nov 2026, 2026-9-5 and 2026年9月5日.
bool is_local_date(std::string_view text);

}  // namespace mainstay
