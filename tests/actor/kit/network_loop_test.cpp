#include "actors/kit/network_loop.hpp"

#include <atomic>
#include <chrono>
#include <future>
#include <string>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <gtest/gtest.h>

#include "actors/kit/actor_system.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::kit {
namespace {

class NetworkLoopTest : public testing::Test {
 protected:
  bool is_done() {
    return done_.get_future().wait_for(std::chrono::seconds{20}) == std::future_status::ready;
  }
  void keep_busy() {
    if (busy_) loop_.post([this] { keep_busy(); });
  }

  std::promise<void> done_;
  std::string order_;
  std::atomic<bool> busy_ = true;
  ActorSystemConfig config_;
  caf::actor_system system_{config_};
  NetworkLoop& loop_ = NetworkLoop::of(system_);
};

TEST_F(NetworkLoopTest, a_turn_ends_when_what_it_led_to_has_run) {
  loop_.post([this] {
    loop_.at_end_of_turn([this] {
      order_ += "end";
      done_.set_value();
    });
    order_ += "first ";
    loop_.post([this] { order_ += "second "; });
  });
  ASSERT_TRUE(is_done());
  EXPECT_EQ(order_, "first second end");
}

TEST_F(NetworkLoopTest, what_a_socket_wants_at_the_end_of_a_turn_needs_no_actor_to_begin_one) {
  boost::asio::post(loop_.context(),
                    [this] { loop_.at_end_of_turn([this] { done_.set_value(); }); });
  EXPECT_TRUE(is_done());
}

TEST_F(NetworkLoopTest, work_without_an_end_lets_turns_end_and_sockets_be_served) {
  loop_.post([this] {
    keep_busy();
    loop_.at_end_of_turn(
        [this] { boost::asio::post(loop_.context(), [this] { done_.set_value(); }); });
  });
  EXPECT_TRUE(is_done());
  busy_ = false;
}

TEST_F(NetworkLoopTest, the_loop_goes_on_while_work_beside_it_waits) {
  std::promise<void> served;
  loop_.post([&] {
    loop_.step_aside([&] {
      loop_.post([&] {
        EXPECT_FALSE(loop_.can_step_aside());
        served.set_value();
      });
      const auto status = served.get_future().wait_for(std::chrono::seconds{20});
      EXPECT_EQ(status, std::future_status::ready);
      loop_.post([this] { done_.set_value(); });
    });
  });
  EXPECT_TRUE(is_done());
}

// The work ends before, around and after the moment at which the stand-in takes over.
TEST_F(NetworkLoopTest, only_one_thread_runs_the_loop_while_the_two_change_places) {
  std::atomic<int> inside = 0;
  int steps = 0;
  std::function<void()> job = [&] {
    EXPECT_EQ(++inside, 1);
    std::this_thread::yield();
    const bool is_last = steps == 60 && loop_.can_step_aside();
    if (!is_last && loop_.can_step_aside())
      loop_.step_aside([time = ++steps * Micros{250}] { std::this_thread::sleep_for(time); });
    --inside;
    is_last ? done_.set_value() : loop_.post(job);
  };
  loop_.post(job);
  EXPECT_TRUE(is_done());
}

TEST_F(NetworkLoopTest, a_loop_that_ends_during_work_beside_it_waits_for_that_work) {
  NetworkLoop loop{&system_};
  auto keeper = loop.make_supervisor();
  loop.post([&] {
    loop.step_aside([&] {
      keeper.reset();
      while (!loop.context().stopped()) std::this_thread::yield();
      order_ += "work";
    });
  });
  loop.run();
  EXPECT_EQ(order_, "work");
}

// At shutdown, the last job on the loop stops the broker of CAF's network protocol (BASP). The
// clock's thread may post to the loop at the same time.
TEST_F(NetworkLoopTest, the_last_job_runs_whoever_else_posts_meanwhile) {
  for (int round = 0; round < 1000; ++round) {
    NetworkLoop loop{&system_};
    auto keeper = loop.make_supervisor();
    std::thread runner{[&] { loop.run(); }};
    std::atomic<bool> ran = false, posting = false;
    std::thread other{[&] {
      posting = true;
      loop.post([] {});
    }};
    while (!posting) std::this_thread::yield();
    loop.post([&] { ran = true; });
    keeper.reset();
    runner.join();
    other.join();
    ASSERT_TRUE(ran) << "round " << round;
  }
}

TEST_F(NetworkLoopTest, no_port_is_opened_past_the_links) {
  const caf::actor actor = system_.spawn([] { return caf::behavior{[](int) {}}; });
  const auto port = system_.middleman().publish(actor, 0, "127.0.0.1");
  ASSERT_FALSE(port);
  EXPECT_EQ(port.error(), caf::sec::feature_disabled);
  caf::anon_send_exit(actor, caf::exit_reason::kill);
}

}  // namespace
}  // namespace mainstay::kit
