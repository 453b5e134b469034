// Merges lists item by item. For example, a change order contains only the changed lines, and the
// other lines must be kept. All functions are pure.
#pragma once

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// Rewrites each line number in `mapped` to match its spelling in `stored`. One message may write a
// line number as 001, and another as 1.
void respell_lines(const json::Value& stored, MappedRecord& mapped);

// Replaces each list in `mapped.value` that `mapped.lists` names with the complete list. The
// complete list starts as the list in `stored`. A mapped item is merged into the stored item with
// the same identifying field, or appended if there is no such item.
void merge_lists(const json::Value& stored, MappedRecord& mapped);

}  // namespace mainstay::integration
