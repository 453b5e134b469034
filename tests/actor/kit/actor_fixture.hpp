// The fixture of all actor tests. The actors run on one thread in virtual time, and only when the
// test calls a function such as settle() or run_for().
//
//   class GatewayTest : public fixtures::ActorTest {};
//   TEST_F(GatewayTest, answers_busy_at_the_bound) {
//     Inbox<PeerUp, PeerDown> inbox{*this};
//     auto gateway = spawn<Gateway>(config, inbox.handle());
//     send_to(gateway, SendFrame{...});
//     run_for(50ms);
//     EXPECT_EQ(inbox.take<PeerUp>().size(), 1u);
//     const auto status = ask<LinkStatus>(gateway, GetLinkStatus{});
//   }
//
// Actors under test must not be detached, and must read the time from kit::now_of(*this). The
// fixture terminates the actors that it has spawned. If any other actor is still alive at the end,
// the test fails.
#pragma once

#include <chrono>
#include <memory>
#include <tuple>
#include <utility>
#include <vector>

#include <caf/all.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <gtest/gtest.h>

#include "actors/kit/actor_system.hpp"
#include "actors/kit/errors.hpp"

namespace mainstay::fixtures {

using namespace std::chrono_literals;

class ActorTest : public ::testing::Test {
 public:
  caf::actor_system& system() { return system_; }

  // Spawns an actor of any class. The fixture terminates it after the test.
  template <class Actor, class... Args>
  auto spawn(Args&&... args) {
    return keep(system_.spawn<Actor>(std::forward<Args>(args)...));
  }
  template <class Handle>
  Handle keep(Handle handle) {
    spawned_.push_back(caf::actor_cast<caf::actor>(handle));
    return handle;
  }

  template <class Handle, class Message>
  void send_to(const Handle& to, Message message) {
    caf::anon_send(to, std::move(message));
  }

  // Delivers all queued messages without advancing the time.
  void settle() { scheduler_.run(); }

  // Advances the virtual time in small steps, so that a timer that another timer sets also fires on
  // time.
  void run_for(std::chrono::milliseconds time, std::chrono::milliseconds step = 1ms) {
    settle();
    for (; time > 0ms; time -= step) {
      scheduler_.advance_time(step);
      settle();
    }
  }

  MonotonicTime now() {
    return std::chrono::time_point_cast<std::chrono::nanoseconds>(scheduler_.clock().now());
  }

  // Sends a request and returns the response. An error response fails the test and yields a default
  // value.
  template <class Answer, class Handle, class Message>
  Answer ask(const Handle& whom, Message question) {
    Answer answer{};
    auto pending = self_->request(whom, 3600s, std::move(question));
    settle();
    pending.receive(
        [&answer](Answer& given) { answer = std::move(given); },
        [](const caf::error& error) { ADD_FAILURE() << "no answer: " << kit::text_of(error); });
    return answer;
  }

  template <class Handle>
  void stop(const Handle& actor, caf::exit_reason reason = caf::exit_reason::user_shutdown) {
    caf::anon_send_exit(actor, reason);
    settle();
  }

  // Returns the exit reason of `actor`. The test fails if the actor is still alive.
  template <class Handle>
  std::string end_of(const Handle& actor) {
    std::string reason = "still alive";
    self_->monitor(actor);
    settle();
    self_->receive([&reason](const caf::down_msg& down) { reason = kit::text_of(down.reason); },
                   caf::after(0s) >> [] { ADD_FAILURE() << "the actor still lives"; });
    self_->demonitor(actor);
    return reason;
  }

  template <class Handle>
  bool alive(const Handle& actor) {
    bool ended = false;
    self_->monitor(actor);
    settle();
    self_->receive([&ended](const caf::down_msg&) { ended = true; }, caf::after(0s) >> [] {});
    if (!ended) self_->demonitor(actor);
    return !ended;
  }

 protected:
  ActorTest() : config_{kit::SystemOptions{false, true, 1}}, system_{config_} {
    resting_ = system_.registry().running();
  }

  void TearDown() override {
    for (auto& actor : spawned_) caf::anon_send_exit(actor, caf::exit_reason::kill);
    spawned_.clear();
    // A supervisor may wait for a child's shutdown deadline, so the time must advance here.
    for (int step = 0; step < 100 && system_.registry().running() > resting_; ++step)
      run_for(100ms);
    settle();
    EXPECT_EQ(system_.registry().running(), resting_) << "actors were left alive by this test";
  }

 private:
  kit::ActorSystemConfig config_;
  caf::actor_system system_;
  caf::scheduler::test_coordinator& scheduler_ =
      dynamic_cast<caf::scheduler::test_coordinator&>(system_.scheduler());
  caf::scoped_actor self_{system_};
  std::vector<caf::actor> spawned_;
  // The number of actors that were running before the test began.
  std::size_t resting_ = 0;
};

// An actor that collects messages of the given types for the test. It logs other messages as
// errors, and does not respond to requests.
template <class... Messages>
class Inbox {
 public:
  explicit Inbox(ActorTest& test) : test_{test}, store_{std::make_shared<Store>()} {
    auto store = store_;
    handle_ = test.keep(test.system().spawn([store](caf::event_based_actor* self) {
      kit::route_errors(*self, "inbox");
      return caf::behavior{[store](const Messages& message) {
        std::get<std::vector<Messages>>(*store).push_back(message);
      }...};
    }));
    test.settle();
  }

  const caf::actor& handle() const { return handle_; }

  // Returns the messages of this type that have arrived since the last call.
  template <class Message>
  std::vector<Message> take() {
    test_.settle();
    return std::exchange(std::get<std::vector<Message>>(*store_), {});
  }

 private:
  using Store = std::tuple<std::vector<Messages>...>;
  ActorTest& test_;
  std::shared_ptr<Store> store_;
  caf::actor handle_;
};

}  // namespace mainstay::fixtures
