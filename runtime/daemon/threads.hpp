// Gives every thread of the daemon a signal stack, and attributes its crashes to the same service
// or adapter as those of the thread that started it (runtime/sys/crash_blame.hpp). To do so,
// threads.cpp replaces pthread_create in the whole process. Sanitizer builds keep the sanitizer's
// replacement instead.
#pragma once

namespace mainstay::daemon {

// Gives the main thread a signal stack. Calling this function also makes the linker keep the
// replacement of pthread_create.
void watch_threads();

}  // namespace mainstay::daemon
