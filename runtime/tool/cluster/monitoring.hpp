// Returns the files from config/metrics, which are compiled into the tool.
#pragma once

#include <string_view>

namespace mainstay::tool {

std::string_view alerts_yaml();
std::string_view alerts_json();  // The same rules as JSON, which Prometheus also accepts.
std::string_view dashboard_json();

}  // namespace mainstay::tool
