#include "runtime/base/http_date.hpp"

#include <algorithm>
#include <sstream>

#include "runtime/base/time_text.hpp"

namespace mainstay {

std::string http_date(WallTime time) {
  return utc_text(time, "%a, %d %b %Y %T GMT");
}

std::optional<WallTime> parse_http_date(std::string_view text) {
  // The three formats are "Sun, 06 Nov 1994 08:49:37", "Sunday, 06-Nov-94 08:49:37" and "Sun Nov 6
  // 08:49:37 1994". Some servers shorten the year in the first. The day of the week is skipped.
  for (const char* format : {" %d %b %y %T", " %d %b %Y %T", " %d-%b-%y %T", " %b %d %T %Y"}) {
    std::istringstream in{std::string{text.substr(text.find_first_of(", ") + 1)}};
    std::chrono::sys_seconds time;
    // The date is limited to the years 1970 to 2255. WallTime overflows in 2262, and the difference
    // between two dates must not overflow either.
    if (std::chrono::from_stream(in, format, time))
      return WallTime{
          std::clamp<std::chrono::seconds>(time.time_since_epoch(), {}, std::chrono::years{285})};
  }
  return std::nullopt;
}

}  // namespace mainstay
