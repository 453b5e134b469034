// The files of config/metrics, which are part of the tool.
#pragma once

#include <string_view>

namespace mainstay::tool {

std::string_view alerts_yaml();
std::string_view alerts_json();  // the same: Prometheus reads both
std::string_view dashboard_json();

}  // namespace mainstay::tool
