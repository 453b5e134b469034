// The integration hub's part of a rolling upgrade or downgrade.
#pragma once

#include "runtime/operations/upgrade/application_checks.hpp"

namespace mainstay::integration {

const upgrade::ApplicationChecks& upgrade_checks();

}  // namespace mainstay::integration
