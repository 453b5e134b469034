// Sends periodic ticks to an actor from a dedicated thread, so that no scheduler, mailbox or other
// actor can delay them. A running node uses only Tick and TickPace from this file, and not the
// Ticker class.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

#include <caf/actor.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::kit {

// One tick. `periods` is the number of periods since the previous tick was sent, and the receiver
// advances its timers by that number. It is normally 1. It is higher if the sending thread was
// delayed, or if ticks were skipped because the receiver had not yet handled the previous tick.
// Ticks therefore never pile up in a mailbox.
struct Tick {
  std::uint32_t periods = 1;
  MonotonicTime due{};  // The time at which the tick should have been sent.
  Micros lateness{0};   // How long after `due` the tick was sent.
  // The sender keeps a weak pointer to this token. The pointer expires when the receiver destroys
  // the tick, which tells the sender that the tick was handled.
  std::shared_ptr<const void> in_flight;
};

// Computes when ticks are due. It has no thread, so that it can be tested alone. The times passed
// to it must not decrease.
class TickPace {
 public:
  TickPace(Millis period, MonotonicTime start) : period_{period}, next_{start + period} {}

  MonotonicTime next_due() const { return next_; }
  // Returns true and fills `tick` if a tick must be sent. Call it at or after next_due().
  // `previous_handled` means that the receiver has handled the last tick.
  bool wake(MonotonicTime now, bool previous_handled, Tick& tick);

 private:
  const Millis period_;
  MonotonicTime next_;
  // The periods that have passed since the last tick was sent.
  std::uint32_t owed_ = 0;
};

// Sends Tick to `receiver` every `period` until destroyed. Any thread may read the measurements.
class Ticker {
 public:
  Ticker(caf::actor receiver, Millis period);
  ~Ticker();
  Ticker(const Ticker&) = delete;
  Ticker& operator=(const Ticker&) = delete;

  struct Lateness {
    std::uint64_t ticks = 0;
    std::uint64_t skipped = 0;  // The number of periods for which no separate tick was sent.
    Micros worst{0};            // The greatest lateness since the last call of take_lateness().
  };
  Lateness take_lateness();

 private:
  void run();

  const caf::actor receiver_;
  const Millis period_;
  std::mutex mutex_;
  std::condition_variable stop_signal_;
  bool stopping_ = false;  // Guarded by `mutex_`.
  Lateness lateness_;      // Guarded by `mutex_`.
  std::thread thread_;
};

}  // namespace mainstay::kit

MAINSTAY_OWN_MESSAGE(mainstay::kit::Tick)
