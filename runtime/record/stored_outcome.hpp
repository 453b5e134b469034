// Converts an outcome between its form in the deduplication table and the form that clients
// receive. Both functions are pure.
#pragma once

#include "runtime/record/types.hpp"

namespace mainstay::record {

// A node of release 0.5 stops if it reads a stored error name that it does not support. The
// deduplication table therefore stores wrong_region as a specially marked conflict.
Outcome stored_form(Outcome outcome);
Outcome answered_form(Outcome stored);

}  // namespace mainstay::record
