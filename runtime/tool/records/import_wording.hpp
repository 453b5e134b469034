// A saved import position contains a hash over the lines that were read, and over the error message
// of each rejected line. The function in this header converts a message to the wording of release
// 0.5.0 for that hash. A position therefore stays valid when a message is reworded.
#pragma once

#include <string>

namespace mainstay::tool {

std::string in_released_wording(std::string fault);

}  // namespace mainstay::tool
