// Determines which service or adapter has crashed the process, and records that in a file before
// the process dies.
//
// A thread uses RunningAs to declare the service or adapter (the Suspect) whose code it runs. If
// that thread receives a fatal signal or calls exit(), the suspect's crash note is written. No note
// is written after a kill, a power loss or a signal from another process. A crash of a thread
// without a suspect is recorded only if it occurs inside a suspect's library.
#pragma once

#include <csignal>
#include <cstdint>
#include <memory>
#include <string>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// The addresses at which a shared library is loaded.
struct CodeRange {
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;
};

// A service or an adapter whose code is running. The object is immutable and thread-safe.
class Suspect : public std::enable_shared_from_this<Suspect> {
 public:
  // After a crash, the file `note` holds `head` followed by the cause. `who` is the name that is
  // printed to standard error. The suspect is also blamed if a shared thread crashes inside
  // `library`.
  Suspect(std::string who, const Path& note, std::string head, CodeRange library = {});
  ~Suspect();
  Suspect(const Suspect&) = delete;
  Suspect& operator=(const Suspect&) = delete;

  // blame() and has_code_at() are safe in a signal handler. blame() writes the crash note with this
  // cause, and prints a message to standard error.
  void blame(const char* cause) const;
  bool has_code_at(const void* address) const;

 private:
  const std::string who_;
  const std::string note_, folder_, folder_parent_;
  const std::string head_;
  const CodeRange library_;
  const int process_;  // The node's process id. A crash of a forked child is not recorded.
};
using SuspectPtr = std::shared_ptr<const Suspect>;

// While this object lives, the calling thread runs on behalf of the suspect, which may be null.
// The thread also gets a signal stack, so that a stack overflow reaches the signal handler.
class RunningAs {
 public:
  explicit RunningAs(SuspectPtr suspect);
  ~RunningAs();
  RunningAs(const RunningAs&) = delete;
  RunningAs& operator=(const RunningAs&) = delete;

 private:
  const SuspectPtr suspect_;
  const Suspect* const outer_;
};

// Returns the suspect of the calling thread, or null.
SuspectPtr current_suspect();

// Blames the suspect of the crashed thread. The signal handler in crash_dump.cpp calls this
// function.
void blame_thread(const siginfo_t& info);
// If the crashed thread has no suspect, blames each suspect whose library is on the call stack.
// Call it last, because walking a corrupted stack can kill the process.
void blame_library(const siginfo_t& info);

}  // namespace mainstay::sys
