// The part of `mainstay upgrade` that `mainstay status` shares.
#pragma once

#include <string>

#include "runtime/base/json.hpp"

namespace mainstay::tool {

// Describes the progress of an upgrade in one line. `plan` is the field `upgrade` of GET
// /v1/upgrade.
std::string upgrade_sentence(const json::Value& plan);

}  // namespace mainstay::tool
