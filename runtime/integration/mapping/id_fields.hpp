// Converts integer IDs in a mapping's output to strings. Databases often number their orders, lines
// and items, whereas the canonical schemas store every ID as a string.
#pragma once

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// Converts each integer for which the record's canonical schema wants an ID or a text. Records of
// other collections do not change.
void write_ids_as_text(MappedRecord& record);

}  // namespace mainstay::integration
