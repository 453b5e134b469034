#include "runtime/tool/held_signals.hpp"

#include <atomic>
#include <csignal>

namespace mainstay::tool {

namespace {

constexpr std::array ending_signals{SIGHUP, SIGINT, SIGTERM};
std::atomic<int> ended_by{0};
static_assert(std::atomic<int>::is_always_lock_free, "set by a signal handler");

// Records the signal, and lets a second signal of the same kind end the process.
void note_end(int number) {
  ended_by = number;
  std::signal(number, SIG_DFL);
}

}  // namespace

HeldSignals::HeldSignals() {
  for (std::size_t i = 0; i < before_.size(); ++i) {
    // A signal that was ignored before, as under `nohup`, stays ignored.
    before_[i] = std::signal(ending_signals[i], SIG_IGN);
    if (before_[i] != SIG_IGN) std::signal(ending_signals[i], note_end);
  }
}

HeldSignals::~HeldSignals() {
  for (std::size_t i = 0; i < before_.size(); ++i) std::signal(ending_signals[i], before_[i]);
  if (const int number = ended_by.exchange(0); number != 0) std::raise(number);
}

bool is_ended() {
  return ended_by != 0;
}

void stop_if_ended() {
  if (is_ended()) throw Ended{};
}

}  // namespace mainstay::tool
