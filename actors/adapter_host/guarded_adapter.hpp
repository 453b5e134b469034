// Wraps an adapter so that its exceptions become errors of the call that threw them. A message that
// cannot be decoded and an outbound operation that cannot be applied become dead letters.
#pragma once

#include <memory>

#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapter_host {

// Returns the wrapper, which owns `adapter`.
std::unique_ptr<integration::ExtendedAdapter> guarded(
    std::unique_ptr<integration::Adapter> adapter);

}  // namespace mainstay::adapter_host
