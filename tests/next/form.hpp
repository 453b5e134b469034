// What the test release "next" (0.9.0) has before it is made: one more version of the cluster.
// There a record tells in `origin_region` which node took it, as 1 + its id, or 1 when it is from
// before. Earlier versions have 0 there, so that going back forgets the nodes. `-DMAINSTAY_NEXT=ON`
// makes it version 6 of the programs; tests give it to a store or a simulated node as the form of
// version 2.
#pragma once

#include <array>

#include "runtime/record/versions/version.hpp"

namespace mainstay::next {

inline void take_form(record::Record& record, NodeId origin) {
  if (record.origin_region == 0)
    record.origin_region = 1 + static_cast<std::uint32_t>(origin.value);
}

inline bool leave_form(record::Record& record) {
  return std::exchange(record.origin_region, 0) > 1;
}

inline constexpr std::array<record::RecordForm, 1> forms{{{take_form, leave_form}}};

}  // namespace mainstay::next
