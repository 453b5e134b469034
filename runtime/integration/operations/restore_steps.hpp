// The integration hub's part of a restore. hub/verification.hpp and hub/outbound/undone.hpp explain
// how the rows that it writes prevent duplicate deliveries.
#pragma once

#include "runtime/operations/backup/restore/restore_steps.hpp"

namespace mainstay::integration {

const backup::RestoreSteps& restore_steps();

}  // namespace mainstay::integration
