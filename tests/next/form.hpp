// The record format of "next" (0.11.0), a made-up future release for testing upgrades. That release
// adds one cluster version.
//
// In that version, a record's `origin_region` is 1 plus the ID of the node that accepted the write,
// or 1 if the record predates the upgrade. Earlier versions store 0, so a downgrade loses the node
// IDs.
//
// `-DMAINSTAY_NEXT=ON` builds the programs with this format as cluster version 7. Tests also pass
// it to a store or a simulated node as the format of version 2.
#pragma once

#include <array>

#include "runtime/record/versions/version.hpp"

namespace mainstay::next {

// Converts a record to this format. A record that already has it is unchanged.
inline void take_form(record::Record& record, NodeId origin) {
  if (record.origin_region == 0)
    record.origin_region = 1 + static_cast<std::uint32_t>(origin.value);
}

// Converts a record back to the previous format. Returns true if that loses a node ID.
inline bool leave_form(record::Record& record) {
  return std::exchange(record.origin_region, 0) > 1;
}

inline constexpr std::array<record::RecordForm, 1> forms{{{take_form, leave_form}}};

}  // namespace mainstay::next
