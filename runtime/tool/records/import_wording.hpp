// A saved import position contains a hash over the lines that were read, and over the message of
// each rejected line. That hash uses the wording of release 0.5.0, so that a position stays valid
// when a message is reworded. Pure.
#pragma once

#include <string>

namespace mainstay::tool {

std::string in_released_wording(std::string fault);

}  // namespace mainstay::tool
