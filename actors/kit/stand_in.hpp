// A thread that runs an event loop while the loop's own thread is held up elsewhere. The own thread
// can thus do work that usually takes microseconds but may wait for the disk, without handing each
// piece of it to another thread.
//
// At most one of the two threads runs the loop at any time, and they change places under a mutex.
// The loop's handlers therefore need no locks.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <thread>

#include "runtime/base/time.hpp"

namespace boost::asio {
class io_context;
}

namespace mainstay::kit {

class StandIn {
 public:
  // The stand-in checks this often for work that has lasted since its previous check. The loop
  // therefore stands still for at most twice this time, which is one tick of Raft.
  static constexpr Millis patience{5};

  explicit StandIn(boost::asio::io_context& loop);
  ~StandIn();
  StandIn(const StandIn&) = delete;
  StandIn& operator=(const StandIn&) = delete;

  // Runs `work` on the calling thread, which is the loop's own. When this returns, no thread runs
  // the loop, and the caller must restart it.
  // REQUIRES: no thread runs the loop.
  void cover(const std::function<void()>& work);

 private:
  void watch();

  boost::asio::io_context& loop_;
  std::mutex mutex_;  // Guards the following fields.
  std::condition_variable changed_;
  std::uint64_t absences_ = 0;  // Counts the calls of cover().
  bool is_away_ = false;        // The loop's own thread is in `work`.
  bool stands_in_ = false;      // The stand-in runs the loop.
  bool is_asleep_ = false;      // The stand-in waits for the next absence.
  bool is_closing_ = false;
  std::thread thread_;  // This member is declared last because the thread uses the others.
};

}  // namespace mainstay::kit
