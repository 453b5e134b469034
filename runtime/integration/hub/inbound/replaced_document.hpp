// Without a contract, the hub cannot tell the correction of a finished document from a second
// document with the same number. It applies the message, and this notice states what was replaced.
#pragma once

#include <optional>

#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// Returns a notice with both values if `stored` is a finished document, and `result` has other
// quantities or another order. A shipment that has left, a receipt that has arrived and an order
// that is closed or completed are finished. The function is pure.
std::optional<Notice> notice_of_replacement(const MappedRecord& mapped, const json::Value& stored,
                                            const json::Value& result);

}  // namespace mainstay::integration
