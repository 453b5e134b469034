// One simulated client of the load generator. It sends requests in a loop, and uses one session
// (connection) at a time.
#pragma once

#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "bench/load/run.hpp"
#include "bench/load/session.hpp"
#include "runtime/base/random.hpp"

namespace mainstay::bench {

// A Client must live until the end of the run. It decrements Run::active when it stops sending.
class Client final : public Listener {
 public:
  Client(boost::asio::io_context& io, Run& run, Protocol& protocol, std::size_t number);
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;
  virtual ~Client();

  // Connects and starts to send. An open-loop client sends its first request at `due`, and one more
  // after each `interval`. If `interval` is 0, the client sends each request as soon as the
  // previous one has finished (closed loop).
  void start(SteadyTime due, Nanoseconds interval);
  // Reports the client's longest gap between two successful requests, at the end of the run. The
  // time since the last success also counts as a gap.
  void finish(SteadyTime now);

  void connected(Outcome outcome) override;
  void answered(Outcome outcome) override;

 private:
  struct Request {
    bool pending = false;  // The request has started and has not finished.
    bool write = true;
    std::uint64_t key = 0;
    // The number of keys. Only a fill writes more than one key per request.
    std::uint64_t count = 1;
    std::string idempotency_key;  // Every attempt of the request uses the same key.
    // The time at which the request was due. Its latency is measured from this time.
    SteadyTime since;
  };

  void connect();
  void next();
  void begin(SteadyTime since);
  // Chooses the key and the kind of the next request. Returns false if a fill has no keys left.
  bool choose();
  std::string_view next_value();
  void send();
  void succeeded();
  void refused(Nanoseconds pause);
  void busy();
  void failed();
  void give_up_unless_retried();
  void reconnect(bool elsewhere);
  void watch_attempt();
  void pause_then(Nanoseconds pause, void (Client::*then)());
  void done();

  boost::asio::io_context& io_;
  Run& run_;
  Protocol& protocol_;
  boost::asio::steady_timer timer_;    // Waits for the next request or attempt.
  boost::asio::steady_timer attempt_;  // Expires when the current attempt times out.
  SeededRandom random_;
  // The index of the endpoint at which this client starts.
  const std::size_t home_;
  std::size_t endpoint_;
  // The time after which a pool client that has failed over reconnects to `home_`.
  SteadyTime returns_home_;
  std::shared_ptr<Session> session_;
  std::string value_;
  Request request_;
  SteadyTime due_;
  Nanoseconds interval_{0};
  SteadyTime last_success_;
  Nanoseconds longest_gap_{0};
  bool active_ = false;
};

}  // namespace mainstay::bench
