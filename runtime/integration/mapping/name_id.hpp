// Derives name-based UUIDs (RFC 4122, version 5). The same names give the same ID in every region
// and in every program that follows the rule below. The function is pure.
#pragma once

#include <string>
#include <vector>

namespace mainstay::integration {

// Returns the UUID of the parts joined with '|', in the namespace
// 6d61696e-7374-5179-8000-687562000005. Any '\' or '|' within a part is escaped with '\'.
std::string name_id(const std::vector<std::string>& parts);

}  // namespace mainstay::integration
