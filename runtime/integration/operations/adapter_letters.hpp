// The integration hub's part of the event log: the dead letters of its adapters.
#pragma once

#include "runtime/operations/events/adapter_letters.hpp"

namespace mainstay::integration {

// The result counts the inbound and outbound dead letters that wait for an operator.
events::AdapterLetters adapter_letters();

}  // namespace mainstay::integration
