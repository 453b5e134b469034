// The clients' work on a borrowed loop (server.hpp); internal to runtime/http. It runs in short
// slices, and the loop's owner goes first in between, however many clients wait. On the loop only.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "runtime/http/loop_share.hpp"
#include "runtime/http/responder.hpp"
#include "runtime/http/round_pace.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/page_faults.hpp"

namespace mainstay::http {

class Rounds : public std::enable_shared_from_this<Rounds> {
 public:
  static constexpr Millis slice{2};
  // A shorter slice without a disk read has probably only waited for a processor.
  static constexpr Millis stall{50};

  struct Job {
    std::shared_ptr<Exchange> exchange;  // Its own thread does the work while the share is closed.
    std::function<void()> work;
  };

  // `clock` and `share` must live until close().
  Rounds(boost::asio::io_context& loop, const sys::Clock& clock, LoopShare& share,
         std::function<std::int64_t()> count_faults = sys::major_faults_of_thread)
      : loop_{loop}, clock_{clock}, share_{share}, count_faults_{std::move(count_faults)} {}

  // A new request, which may wait for the next round (round_pace.hpp).
  void add_request(Job job, MonotonicTime idle_since);
  // Work that waits only for the work before it.
  void add(Job job);
  // Drops all waiting and later work.
  void close();

 private:
  void begin_round(MonotonicTime now);
  void run_after(int passes);
  void run_slice();
  void charge(MonotonicTime began, MonotonicTime now);

  boost::asio::io_context& loop_;
  const sys::Clock& clock_;
  LoopShare& share_;
  const std::function<std::int64_t()> count_faults_;
  RoundPace pace_;
  boost::asio::steady_timer timer_{loop_};
  std::vector<Job> gathered_;  // for the next round
  std::deque<Job> ready_;
  std::int64_t faults_ = 0;              // major page faults, as of the last charge
  MonotonicTime::duration uncharged_{};  // the time of the slices since then
  bool is_running_ = false;              // A slice is posted or under way.
  bool is_closed_ = false;
};

}  // namespace mainstay::http
