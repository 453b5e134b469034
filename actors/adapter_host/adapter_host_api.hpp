// The messages that an adapter's worker actors handle.
#pragma once

#include "actors/kit/type_ids.hpp"

namespace mainstay::adapter_host {

// Makes a worker do its next piece of work. It is sent by the worker itself, or when the records
// change.
struct WorkTick {};

}  // namespace mainstay::adapter_host

MAINSTAY_BEGIN_MESSAGES(adapters)
MAINSTAY_MESSAGE(adapters, mainstay::adapter_host::WorkTick)
MAINSTAY_END_MESSAGES(adapters)
