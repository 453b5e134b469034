// The operating system's random numbers, which are used for identities and to seed a node's own
// generators.
#pragma once

#include "runtime/base/random.hpp"

namespace mainstay::sys {

// Returns the operating system's generator (getrandom). It is thread-safe and lives as long as the
// process. Every number costs a system call, so use it for identities and seeds rather than for
// long sequences.
Random& system_random();

}  // namespace mainstay::sys
