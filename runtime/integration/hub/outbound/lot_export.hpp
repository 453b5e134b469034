// Decides which versions of `lot_status` an export sends, so that no receiver releases blocked
// goods. If items share a lot number (shared_lots.hpp), a mapping that tells them apart gets the
// status of each item. Any other mapping gets the summary.
#pragma once

#include <cstdint>

#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

enum class LotExport : std::uint8_t {
  sent,
  skipped,
  // The version is sent, but the receiver will also block items that are released.
  blocks_other_items,
};

// Returns `sent` for a version of any other collection.
LotExport lot_export_of(const ExportPlan& plan);

}  // namespace mainstay::integration
