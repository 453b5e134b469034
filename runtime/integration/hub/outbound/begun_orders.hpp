// Applies an export's setting `begun_orders` to an order that is partly delivered before the export
// has sent it. Afterwards the order has an operation like any other, so the ordinary rules handle
// its amendments and its cancellation (instruction_export.cpp).
#pragma once

#include <optional>

#include "runtime/integration/hub/outbound/export_change.hpp"

namespace mainstay::integration {

// Returns nothing if the ordinary rules must handle this version.
std::optional<ExportReport> start_begun_order(const ExportChange& change);

}  // namespace mainstay::integration
