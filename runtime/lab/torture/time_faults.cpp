// The part of the class Nemesis (nemesis.hpp) that injects the faults "clock jump", "long stop" and
// "long idle". A clock jump makes the clocks of some nodes wrong. The other two faults simulate the
// passing of days by moving every node's clock forward, while the nodes are stopped or idle.
//
// `skipped_` is the total time that has been skipped, so the "true" time is this machine's clock
// plus `skipped_`. `probe_` makes test writes, and checks that they carry the true time.
// lab_.control(node) is the shared memory through which the test sets a node's clock. `struck` is
// the record of the fault, and `struck.fault.amount` is the shift in milliseconds.
#include <fmt/format.h>

#include "runtime/lab/torture/nemesis.hpp"
#include "runtime/lab/torture/time_probe.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis probe_every{100};

}  // namespace

// Sets every node's clock to the true time.
void Nemesis::set_true_clocks() {
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node)
    if (Control* control = lab_.control(node); control != nullptr)
      control->clock_ahead_ms = skipped_.count();
}

// Makes test writes for the duration `time`. It then resends earlier test writes, which must be
// recognized as retries.
void Nemesis::probe_for(Millis time) {
  const auto until = sys::monotonic_now() + time;
  do {
    probe_->write(skipped_);
    idle(probe_every);
  } while (sys::monotonic_now() < until && !interrupted_);
  probe_->retry();
}

// Shifts the clocks of the largest possible minority of the nodes, starting with `struck.node`. All
// of them move by the same amount, so that they agree with each other.
void Nemesis::clock_jump(InjectedFault& struck) {
  probe_->write(skipped_);
  const std::uint32_t minority = (lab_.nodes() - 1) / 2;
  for (std::uint32_t i = 0; i < minority; ++i) {
    const std::uint32_t node = (struck.node - 1 + i) % lab_.nodes() + 1;
    lab_.control(node)->clock_ahead_ms = skipped_.count() + struck.fault.amount;
    if (i > 0) struck.note = fmt::format("the clock of node {} jumped too", node);
  }
  probe_for(struck.fault.lasts);
  set_true_clocks();
  probe_for(probe_every);
}

// Lets days pass on all nodes. The load is paused, so that the probe's write is the first one after
// the jump.
void Nemesis::skip_time(InjectedFault& struck) {
  const bool stops = struck.fault.kind == FaultKind::long_stop;
  struck.node = 0;
  probe_->write(skipped_);
  options_.pause_load(true);
  if (stops)
    for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) lab_.kill(node);
  skipped_ += Millis{struck.fault.amount};
  set_true_clocks();
  idle(struck.fault.lasts);
  if (stops)
    for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) start(node);
  probe_->write(skipped_);
  options_.pause_load(false);
  probe_for(probe_every);
}

}  // namespace mainstay::torture
