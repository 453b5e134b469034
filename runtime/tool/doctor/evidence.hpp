// The tool uses the same checks as the node, from the library runtime/operations/doctor. This
// header makes that library's names available to the tool's own collectors and conditions.
#pragma once

#include "runtime/operations/doctor/evidence.hpp"

namespace mainstay::tool::doctor {

using namespace mainstay::doctor;  // NOLINT(google-build-using-namespace): keeps old names

}  // namespace mainstay::tool::doctor
