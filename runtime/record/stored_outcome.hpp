// Converts an outcome between its form in the deduplication table and the form that clients
// receive. Both functions are pure.
#pragma once

#include "runtime/record/types.hpp"

namespace mainstay::record {

// A node of release 0.5 stops if it reads a stored error name that it does not support, such as
// wrong_region. stored_form() therefore turns the error wrong_region into the error `conflict` with
// a special mark. answered_form() turns it back.
Outcome stored_form(Outcome outcome);
Outcome answered_form(Outcome stored);

}  // namespace mainstay::record
