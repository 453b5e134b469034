// The duration settings that the SQL adapters have in common.
#pragma once

#include <string_view>

#include "actors/adapters/common/settings.hpp"

namespace mainstay::adapters::sql {

struct Timeouts {
  Millis connect{};
  Millis statement{};
};

// Reads the settings 'connect_timeout' and 'statement_timeout'. Their defaults derive from
// `call_timeout`.
Timeouts take_timeouts(Settings& from, Millis call_timeout);

// Reads a duration setting whose default is `otherwise`. A value outside [min, max] is recorded in
// `from` as a configuration error.
Millis take_duration(Settings& from, std::string_view name, Millis otherwise, Millis min,
                     Millis max);

}  // namespace mainstay::adapters::sql
