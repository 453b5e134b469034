// Prepares every thread of the daemon for crash reports (runtime/sys/crash_blame.hpp). Each thread
// gets a signal stack, so that even a stack overflow reaches the signal handler. A new thread also
// inherits its creator's "suspect", which is the service or adapter that is blamed if the thread
// crashes.
//
// To do so, threads.cpp replaces pthread_create in the whole process. Sanitizer builds keep the
// sanitizer's replacement instead.
#pragma once

namespace mainstay::daemon {

// Gives the main thread a signal stack. Calling this function also makes the linker keep the
// replacement of pthread_create.
void watch_threads();

}  // namespace mainstay::daemon
