// Formats and parses the compact UTC timestamps in the names of backup files.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"

namespace mainstay::backup {

std::string short_time(WallTime time);    // Such as "20261221T002500Z", rounded down.
std::string short_millis(WallTime time);  // Such as "20261221T002500.123Z".
std::optional<WallTime> time_of_short(std::string_view text);  // Parses either form.

}  // namespace mainstay::backup
