// Defers termination signals until a command has cleaned up.
#pragma once

#include <array>
#include <cstddef>

namespace mainstay::tool {

// While this object lives, SIGHUP, SIGINT and SIGTERM are deferred. Objects created after it are
// therefore destroyed before the process ends. A second signal of the same kind ends the process at
// once. Only one HeldSignals may exist at a time.
class HeldSignals {
 public:
  HeldSignals();
  ~HeldSignals();  // Raises the deferred signal, if there is one.
  HeldSignals(const HeldSignals&) = delete;
  HeldSignals& operator=(const HeldSignals&) = delete;

 private:
  std::array<void (*)(int), 3> before_{};
};

// Returns true if a signal has been deferred.
bool is_ended();

// An exception that aborts the command and runs all destructors.
struct Ended {};
void stop_if_ended();  // Throws Ended if a signal has been deferred.

}  // namespace mainstay::tool
