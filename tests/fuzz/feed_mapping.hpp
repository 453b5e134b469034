// Feeds fuzzed text to the mapping language. An input consists of a mapping, a line "---", and a
// document for the mapping. If an invariant is violated, the process aborts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mainstay::fuzz {

// Applies the mapping to the document, and returns whether that produced a result. A valid mapping
// must either report an error or give the same result every time, within its limits.
bool feed_mapping(std::string_view text);

std::vector<std::string> mapping_samples();

}  // namespace mainstay::fuzz
