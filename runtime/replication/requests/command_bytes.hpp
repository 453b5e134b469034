// Estimates the memory that a waiting command uses, which is its content plus a fixed overhead.
#pragma once

#include <cstddef>

#include "runtime/record/types.hpp"

namespace mainstay::requests {

std::size_t bytes_of(const record::Command& command);

}  // namespace mainstay::requests
