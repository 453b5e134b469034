// Maps each condition of `mainstay doctor` to the section of the manual that explains how to
// respond.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/json.hpp"

namespace mainstay::doctor {

// Returns the section for a finding, such as "docs/troubleshooting.md#no-node-responds".
std::string runbook_of(std::string_view condition, const json::Value& params);
// Returns the same section in the Chinese manual.
std::string chinese_runbook_of(std::string_view condition, const json::Value& params);

}  // namespace mainstay::doctor
