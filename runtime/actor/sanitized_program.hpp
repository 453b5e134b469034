// Recognizes programs that were built with a sanitizer. They reserve terabytes of address space,
// and therefore cannot start under a worker's memory limit.
#pragma once

#include "runtime/sys/file.hpp"

namespace mainstay::actor {

// Returns whether the file is an executable whose dynamic symbols include the start function of the
// address, thread or memory sanitizer.
bool is_sanitized_program(const sys::Path& file);

}  // namespace mainstay::actor
