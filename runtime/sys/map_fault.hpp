// Handles read errors in files that are accessed through a shared memory map, such as LMDB's. If
// the disk cannot read such a file, or the file was truncated, the process receives SIGBUS instead
// of an error. That is a disk fault rather than a bug. The handler records it for the next start
// and ends the process.
#pragma once

#include <csignal>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

inline constexpr int input_output_error = 74;  // The exit code EX_IOERR from sysexits.h.

// Enables the handler for the whole process. After a fault, the handler overwrites the file `note`
// with one line that names the faulty file and offset, and exits with `input_output_error`.
void note_map_faults(const Path& note);

// Fails with `corrupt` if the note names a byte that still cannot be read. Succeeds for any other
// note, and if there is no note.
Result<void> check_noted_fault(const Path& note);

// --- shared only between map_fault.cpp and the crash handling code ---

// Installs the handler for fatal signals, even if no CrashDump is registered.
void handle_crashes();
// The signal handler calls this function. It ends the process if the signal is a fault in a mapped
// data file, and returns otherwise.
void end_if_map_fault(const siginfo_t& info);

}  // namespace mainstay::sys
