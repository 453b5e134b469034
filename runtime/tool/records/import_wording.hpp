// A saved import position contains a hash over the lines that were read, and over the error message
// of each rejected line. in_released_wording() converts such a message to the wording of release
// 0.5.0 before it is hashed. A position therefore stays valid when a message is reworded.
#pragma once

#include <string>

namespace mainstay::tool {

std::string in_released_wording(std::string fault);

}  // namespace mainstay::tool
