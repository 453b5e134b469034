#include "actors/kit/stand_in.hpp"

#include <utility>

#include <boost/asio/io_context.hpp>
#include <pthread.h>

namespace mainstay::kit {

StandIn::StandIn(boost::asio::io_context& loop) : loop_{loop}, thread_{[this] { watch(); }} {}

StandIn::~StandIn() {
  {
    const std::lock_guard guard{mutex_};
    is_closing_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void StandIn::cover(const std::function<void()>& work) {
  loop_.restart();
  std::unique_lock guard{mutex_};
  ++absences_;
  is_away_ = true;
  const bool wakes = std::exchange(is_asleep_, false);
  guard.unlock();
  if (wakes) changed_.notify_all();

  work();

  guard.lock();
  is_away_ = false;
  // The stop also takes effect if the stand-in has not entered the loop yet.
  if (stands_in_) loop_.stop();
  changed_.wait(guard, [this] { return !stands_in_; });
}

void StandIn::watch() {
  ::pthread_setname_np(::pthread_self(), "stand_in");
  std::unique_lock guard{mutex_};
  while (!is_closing_) {
    const std::uint64_t seen = absences_;
    changed_.wait_for(guard, patience, [this] { return is_closing_; });
    if (absences_ != seen) continue;
    if (is_away_) {
      stands_in_ = true;
      guard.unlock();
      loop_.run();
      guard.lock();
      stands_in_ = false;
      changed_.notify_all();
    } else {
      is_asleep_ = true;
      changed_.wait(guard, [this] { return !is_asleep_ || is_closing_; });
    }
  }
}

}  // namespace mainstay::kit
