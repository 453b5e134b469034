#include "bench/load/client.hpp"

#include <algorithm>

#include "bench/load/values.hpp"

namespace mainstay::bench {

namespace {

constexpr std::chrono::milliseconds pause_after_failure{10};
constexpr std::chrono::milliseconds pause_when_busy{100};
// After a failover, a pool client returns to its original endpoint after a random time in this
// range. Otherwise a few crashes would move all connections of the pool to one node.
constexpr std::uint64_t away_ms_min = 5000, away_ms_max = 10'000;
constexpr std::uint64_t fill_keys_max = 500;  // The most keys that a fill writes in one request.
constexpr std::uint64_t fill_bytes_max = 512 << 10;

SteadyTime now() {
  return std::chrono::steady_clock::now();
}

}  // namespace

Client::Client(boost::asio::io_context& io, Run& run, Protocol& protocol, std::size_t number)
    : io_{io},
      run_{run},
      protocol_{protocol},
      timer_{io},
      attempt_{io},
      random_{run.options.seed * 1000 + number},
      home_{number % run.options.endpoints.size()},
      endpoint_{home_} {}

Client::~Client() {
  if (session_) session_->abandon();
}

void Client::start(SteadyTime due, Nanoseconds interval) {
  due_ = due;
  interval_ = interval;
  active_ = true;
  ++run_.active;
  connect();
}

void Client::finish(SteadyTime at) {
  if (last_success_ != SteadyTime{})
    longest_gap_ = std::max<Nanoseconds>(longest_gap_, std::min(at, run_.ends) - last_success_);
  run_.client_gaps.push_back(longest_gap_);
}

// --- connecting ---

void Client::connect() {
  session_ = protocol_.open(io_, run_.options.endpoints[endpoint_], *this);
  watch_attempt();
  session_->connect();
}

void Client::connected(Outcome outcome) {
  attempt_.expires_at(SteadyTime::max());
  if (outcome != Outcome::done) return failed();
  if (run_.options.pool)
    returns_home_ = now() + std::chrono::milliseconds{random_.between(away_ms_min, away_ms_max)};
  if (request_.pending && run_.drop_if_stale(now(), request_.since)) request_.pending = false;
  request_.pending ? send() : next();
}

void Client::reconnect(bool elsewhere) {
  session_->abandon();
  if (elsewhere) endpoint_ = (endpoint_ + 1) % run_.options.endpoints.size();
  connect();
}

// --- requests ---

void Client::next() {
  if (interval_.count() == 0) return begin(now());
  if (run_.options.pool) {
    if (endpoint_ != home_ && now() >= returns_home_) {
      endpoint_ = home_;
      return reconnect(false);
    }
    due_ = run_.take_arrival(now());
  }
  if (due_ <= now()) return begin(due_);
  timer_.expires_at(due_);
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) begin(due_);
  });
}

void Client::begin(SteadyTime since) {
  if (!run_.goes_on(now(), since) || !choose()) return done();
  if (request_.write) {
    next_value();
    if (const std::string& keys = run_.options.idempotency_keys; keys != "none")
      request_.idempotency_key = idempotency_key(keys == "ordered", random_);
  }
  request_.since = since;
  request_.pending = true;
  // If the server has closed the idle connection, the client moves to the next endpoint without
  // counting a failed request. A failure to connect to that endpoint does count.
  if (run_.options.failover && session_->closed_by_server()) return reconnect(true);
  send();
}

bool Client::choose() {
  const Options& options = run_.options;
  request_.count = 1;
  if (run_.fills()) {
    request_.write = true;
    request_.key = run_.next_key;
    const std::uint64_t room = std::max<std::uint64_t>(1, fill_bytes_max / options.value_bytes);
    request_.count = std::min({options.keys - run_.next_key, fill_keys_max, room});
    run_.next_key += request_.count;
    return request_.count > 0;
  }
  request_.key = random_.between(0, options.keys - 1);
  request_.write =
      options.operation == "write" ||
      (options.operation == "mixed" &&
       random_.between(0, 999'999) >= static_cast<std::uint64_t>(options.read_share * 1'000'000));
  return true;
}

std::string_view Client::next_value() {
  const auto make = run_.options.values == "orders" ? write_order : vary_letters;
  make(value_, run_.options.value_bytes, random_);
  return value_;
}

void Client::send() {
  watch_attempt();
  if (run_.fills()) {
    if (session_->write_many(request_.key, request_.count, [this] { return next_value(); })) return;
    // This server has no batch request. Write only the first key, and give the other keys back so
    // that later requests choose them.
    if (request_.count > 1) {
      run_.next_key -= request_.count - 1;
      request_.count = 1;
    }
  }
  if (!request_.write) return session_->read(request_.key);
  session_->identify_writes(request_.idempotency_key);
  session_->write(request_.key, value_);
}

void Client::answered(Outcome outcome) {
  attempt_.expires_at(SteadyTime::max());
  if (outcome == Outcome::done) return succeeded();
  if (outcome == Outcome::busy) return busy();
  if (outcome == Outcome::refused && !run_.options.failover) return refused(pause_after_failure);
  failed();
}

void Client::succeeded() {
  request_.pending = false;
  const auto at = now();
  if (run_.counted(run_.options.by_due ? request_.since : at)) {
    run_.succeeded(at, request_.since, request_.count);
    if (last_success_ != SteadyTime{})
      longest_gap_ = std::max<Nanoseconds>(longest_gap_, at - last_success_);
    last_success_ = at;
  }
  due_ += interval_;
  next();
}

void Client::busy() {
  if (run_.counted(request_.since)) ++run_.busy;
  if (!run_.options.pool) return refused(pause_when_busy);
  run_.failed(now());
  request_.pending = false;
  next();
}

// Handles a rejected request when the client stays with its node. The connection remains open.
void Client::refused(Nanoseconds pause) {
  const auto at = now();
  run_.failed(at);
  if (!run_.goes_on(at, request_.since)) return done();
  give_up_unless_retried();
  pause_then(pause, request_.pending ? &Client::send : &Client::next);
}

// Handles an attempt whose connection broke or that timed out. With the failover option, a rejected
// request also ends here. The client connects again after a pause.
void Client::failed() {
  const auto at = now();
  run_.failed(at);
  if (!run_.goes_on(at, request_.since)) return done();
  give_up_unless_retried();
  session_->abandon();
  if (run_.options.failover) endpoint_ = (endpoint_ + 1) % run_.options.endpoints.size();
  pause_then(pause_after_failure, &Client::connect);
}

void Client::give_up_unless_retried() {
  if (run_.options.retry || run_.fills() || !request_.pending) return;
  request_.pending = false;
  due_ += interval_;
}

void Client::watch_attempt() {
  if (run_.options.attempt_ms == 0) return;
  attempt_.expires_after(std::chrono::milliseconds{run_.options.attempt_ms});
  attempt_.async_wait([this](const boost::system::error_code& error) {
    // The response may have come while this handler was already queued.
    if (!error && attempt_.expiry() <= now()) failed();
  });
}

void Client::pause_then(Nanoseconds pause, void (Client::*then)()) {
  timer_.expires_after(pause);
  timer_.async_wait([this, then](const boost::system::error_code& error) {
    if (!error) (this->*then)();
  });
}

void Client::done() {
  if (active_) --run_.active;
  active_ = false;
}

}  // namespace mainstay::bench
