// Finds the outbound operation that an EDI partner has rejected. The partner names the document
// only by its control number, which is the serial number of the transmission. The adapter reports
// the rejection as an unreadable message with the ID <partner>/<message type>/<control
// number>/<partner's number>.
#pragma once

#include <optional>
#include <string>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// Returns the operation that such a message rejects, if its receipt is still stored.
std::optional<EffectRow> rejected_operation(const record::StateReader& view,
                                            const std::string& adapter, const RawMessage& message);

}  // namespace mainstay::integration
