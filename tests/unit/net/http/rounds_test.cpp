#include "runtime/net/http/rounds.hpp"

#include <boost/asio/local/connect_pair.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <gtest/gtest.h>

namespace mainstay::http {
namespace {

class RoundsTest : public ::testing::Test, public sys::Clock {
 protected:
  MonotonicTime monotonic() const override { return now_; }
  WallTime wall() const override { return {}; }

  Rounds::Job job() {
    return {nullptr, [this] { ++served_; }};
  }
  void run_loop() {
    loop_.restart();
    loop_.run();
  }

  // One client sends 1,000 requests, one at a time. Returns how many of them had to wait.
  int waits_of_lone_client(std::size_t connections, Micros pause) {
    RoundPace pace;
    std::vector<MonotonicTime> idle_since(connections, now_);
    int waits = 0;
    for (std::size_t i = 0; i < 1000; ++i, now_ += pause) {
      const MonotonicTime due = pace.arrived(idle_since[i % connections], now_);
      if (due > now_) ++waits, pace.waited(1, due);
      pace.begin_round(due);
      idle_since[i % connections] = now_ = due + Micros{100};
    }
    return waits;
  }

  // Requests arrive every `interval` for a second. Returns the number of rounds.
  int rounds_of(Micros interval, Micros idle) {
    RoundPace pace;
    int rounds = 0;
    for (const MonotonicTime end = now_ + Millis{1000}; now_ < end; now_ += interval) {
      const MonotonicTime due = pace.arrived(now_ - idle, now_);
      EXPECT_LE(due - now_, RoundPace::period);
      if (due == now_) ++rounds, pace.begin_round(now_);
    }
    return rounds;
  }

  MonotonicTime now_{Millis{10'000}};
  boost::asio::io_context loop_{1};
  LoopShare share_;
  std::int64_t faults_ = 0;
  std::shared_ptr<Rounds> rounds_ =
      std::make_shared<Rounds>(loop_, *this, share_, [this] { return faults_; });
  int served_ = 0;
};

TEST_F(RoundsTest, ALoneClientNeverWaits) {
  for (int pause = 0; pause < 3000; pause += 50)
    EXPECT_EQ(waits_of_lone_client(1, Micros{pause}), 0) << pause;
}

TEST_F(RoundsTest, WaitsThatGatherNothingStop) {
  EXPECT_EQ(waits_of_lone_client(200, Micros{100}), RoundPace::useless_waits_max);
}

TEST_F(RoundsTest, OnlyManyRequestsOfMostlyIdleConnectionsShareRounds) {
  EXPECT_LT(rounds_of(Micros{250}, Millis{100}), 600);
  EXPECT_EQ(rounds_of(Micros{250}, Micros{500}), 4000);
  EXPECT_EQ(rounds_of(Micros{1250}, Millis{100}), 800);
}

TEST_F(RoundsTest, AGatheredRequestIsServedAfterAnswersAndWithoutAnotherRequest) {
  for (int i = 0; i < 100; ++i) rounds_->add_request(job(), now_);
  run_loop();
  rounds_->add_request(job(), now_ - Millis{100});
  rounds_->add({nullptr, [this] { EXPECT_EQ(served_, 100); }});
  run_loop();
  EXPECT_EQ(served_, 101);
}

TEST_F(RoundsTest, APeerWaitsForOneSliceHoweverManyClientsWait) {
  boost::asio::local::stream_protocol::socket peer{loop_}, link{loop_};
  boost::asio::local::connect_pair(peer, link);
  const MonotonicTime sent = now_;
  MonotonicTime handled{};
  link.async_wait(boost::asio::socket_base::wait_read, [&](boost::system::error_code) {
    boost::asio::post(loop_, [&] { handled = now_; });
  });
  rounds_->add({nullptr, [&peer] { peer.send(boost::asio::buffer("x")); }});
  for (int i = 0; i < 1000; ++i) rounds_->add({nullptr, [this] { now_ += Micros{100}; }});
  run_loop();
  EXPECT_EQ(handled - sent, Rounds::slice);
  EXPECT_EQ(now_ - sent, Millis{100});
  EXPECT_TRUE(share_.is_open(now_)) << "clients may use all the time that the owner leaves";
}

TEST_F(RoundsTest, ManyShortDiskReadsCloseTheLoop) {
  while (share_.is_open(now_) && faults_ < 100) {
    rounds_->add({nullptr, [this] { now_ += Micros{500}, ++faults_; }});
    run_loop();
  }
  EXPECT_EQ(faults_ * Micros{500}, LoopShare::ahead_max + Rounds::slice);
}

TEST_F(RoundsTest, ARequestOf30MillisecondsClosesTheLoopOnlyIfItReadTheDisk) {
  for (const bool reads_disk : {false, true}) {
    rounds_->add({nullptr, [this, reads_disk] {
                    now_ += Millis{30};
                    if (reads_disk) ++faults_;
                  }});
    run_loop();
    EXPECT_EQ(share_.is_open(now_), !reads_disk);
  }
}

TEST_F(RoundsTest, NothingRunsAfterTheEnd) {
  rounds_->add(job());
  rounds_->close();
  rounds_->add_request(job(), now_);
  run_loop();
  EXPECT_EQ(served_, 0);
}

}  // namespace
}  // namespace mainstay::http
