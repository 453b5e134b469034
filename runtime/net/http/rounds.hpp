// Runs the work for HTTP clients on a borrowed event loop. Such a loop belongs to another component
// (its "owner"), and serves small HTTP requests in its idle time.
//
// A new request may wait up to two milliseconds, so that it is handled together with others. Such a
// batch is called a round. Its requests can share one Raft read-index request and one log entry.
// The work then runs in time slices. The owner gets its turn between the slices, however many
// clients are waiting.
//
// Use this class only on that loop. This header is internal to runtime/net/http.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "runtime/net/http/loop_share.hpp"
#include "runtime/net/http/responder.hpp"
#include "runtime/net/http/round_pace.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/page_faults.hpp"

namespace mainstay::http {

class Rounds : public std::enable_shared_from_this<Rounds> {
 public:
  // The length of one time slice of client work. No further job starts in a slice that has run this
  // long.
  static constexpr Millis slice{2};
  // A time slice of client work counts as a stall of the loop if it had a major page fault, which
  // is a disk read, or if it took this long. A shorter slice without a disk read has probably only
  // waited for a processor. After too many stalls, LoopShare bars client work from the loop for a
  // while.
  static constexpr Millis stall{50};

  struct Job {
    // The request's connection. While LoopShare bars client work from the loop, `work` runs on this
    // connection's HTTP thread instead.
    std::shared_ptr<Exchange> exchange;
    std::function<void()> work;
  };

  // `clock` and `share` must live until close().
  Rounds(boost::asio::io_context& loop, const sys::Clock& clock, LoopShare& share,
         std::function<std::int64_t()> count_faults = sys::major_faults_of_thread)
      : loop_{loop}, clock_{clock}, share_{share}, count_faults_{std::move(count_faults)} {}

  // Adds a new request, which may wait for the next round. `idle_since` is the time at which its
  // connection sent the previous response.
  void add_request(Job job, MonotonicTime idle_since);
  // Adds work that runs without waiting for the next batch of requests ("round").
  void add(Job job);
  // Drops all waiting work, and any work that is added later.
  void close();

 private:
  // Starts the next batch of requests ("round") by moving the waiting requests to `ready_`.
  void begin_round(MonotonicTime now);
  // Schedules run_slice() after this many passes of the event loop.
  void run_after(int passes);
  void run_slice();
  // Reports the work done from `began` to `now` to `share_`, if that work stalled the event loop.
  void charge(MonotonicTime began, MonotonicTime now);

  boost::asio::io_context& loop_;
  const sys::Clock& clock_;
  // Decides whether the clients may use the loop at present.
  LoopShare& share_;
  const std::function<std::int64_t()> count_faults_;
  // Decides how long a request waits to be batched with others.
  RoundPace pace_;
  boost::asio::steady_timer timer_{loop_};
  std::vector<Job> gathered_;  // The requests that wait for the next round.
  // The jobs that are ready to run in one of the next time slices.
  std::deque<Job> ready_;
  // The count of major page faults when charge() last checked for a stall.
  std::int64_t faults_ = 0;
  // The total run time of the slices since charge() last checked for a stall.
  MonotonicTime::duration uncharged_{};
  bool is_running_ = false;  // A slice is posted or running.
  bool is_closed_ = false;
};

}  // namespace mainstay::http
