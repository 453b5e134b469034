#include "actors/kit/network_actor.hpp"

#include <chrono>
#include <future>
#include <memory>
#include <thread>

#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <gtest/gtest.h>

#include "actors/kit/actor_system.hpp"
#include "actors/kit/type_ids.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::kit {

// A request for the thread on which an actor runs.
struct WhereAreYou {};
struct AskYourNeighbour {
  caf::actor neighbour;
};
struct Later {
  Millis after;
  std::shared_ptr<std::promise<MonotonicTime>> came;
};
struct Here {
  std::thread::id thread;
};

}  // namespace mainstay::kit

MAINSTAY_OWN_MESSAGE(mainstay::kit::WhereAreYou)
MAINSTAY_OWN_MESSAGE(mainstay::kit::AskYourNeighbour)
MAINSTAY_OWN_MESSAGE(mainstay::kit::Later)
MAINSTAY_OWN_MESSAGE(mainstay::kit::Here)

namespace mainstay::kit {
namespace {

constexpr auto patience = std::chrono::seconds{20};

class Resident final : public NetworkActor {
 public:
  using NetworkActor::NetworkActor;
  caf::behavior make_behavior() override {
    return {
        [](const WhereAreYou&) { return Here{std::this_thread::get_id()}; },
        [this](const AskYourNeighbour& ask) { return delegate(ask.neighbour, WhereAreYou{}); },
        [this](const Later& later) {
          if (later.after == Millis{0}) return later.came->set_value(sys::monotonic_now());
          remind(later.after, caf::make_message(Later{Millis{0}, later.came}));
        },
    };
  }
};

SystemOptions options(bool networking) {
  SystemOptions wanted;
  wanted.networking = networking;
  return wanted;
}

template <class Question>
std::thread::id ask(caf::actor_system& system, const caf::actor& who, const Question& question) {
  std::thread::id thread;
  caf::scoped_actor self{system};
  self->request(who, patience, question)
      .receive([&thread](const Here& here) { thread = here.thread; },
               [&system](const caf::error& why) { ADD_FAILURE() << system.render(why); });
  return thread;
}

TEST(NetworkActor, runs_on_the_network_thread_whoever_speaks_to_it) {
  ActorSystemConfig config{options(true)};
  caf::actor_system system{config};
  const std::thread::id network = system.middleman().backend().thread_id();
  {
    const caf::actor one = system.spawn<Resident>();
    const caf::actor other = system.spawn<Resident>();
    const auto forward = [](caf::event_based_actor* self) {
      return caf::behavior{[self](const AskYourNeighbour& ask) {
        return self->delegate(ask.neighbour, WhereAreYou{});
      }};
    };
    const caf::actor scheduled = system.spawn(forward);
    const caf::actor detached = system.spawn<caf::detached>(forward);
    EXPECT_EQ(ask(system, one, WhereAreYou{}), network) << "asked from outside";
    EXPECT_EQ(ask(system, one, AskYourNeighbour{other}), network) << "asked by its neighbour";
    EXPECT_EQ(ask(system, scheduled, AskYourNeighbour{one}), network)
        << "asked by a scheduled actor";
    EXPECT_EQ(ask(system, detached, AskYourNeighbour{one}), network) << "asked by a detached actor";
    for (const caf::actor& actor : {one, other, scheduled, detached})
      caf::anon_send_exit(actor, caf::exit_reason::kill);
  }
}

TEST(NetworkActor, runs_on_the_scheduler_where_there_is_no_network) {
  ActorSystemConfig config{options(false)};
  caf::actor_system system{config};
  const caf::actor alone = system.spawn<Resident>();
  const std::thread::id thread = ask(system, alone, WhereAreYou{});
  EXPECT_NE(thread, std::thread::id{});
  EXPECT_NE(thread, std::this_thread::get_id());
  caf::anon_send_exit(alone, caf::exit_reason::kill);
}

TEST(NetworkActor, is_reminded_when_the_time_has_come_with_and_without_a_network) {
  for (const bool networking : {true, false}) {
    ActorSystemConfig config{options(networking)};
    caf::actor_system system{config};
    const caf::actor one = system.spawn<Resident>();
    const Later later{Millis{20}, std::make_shared<std::promise<MonotonicTime>>()};
    auto came = later.came->get_future();
    const MonotonicTime asked = sys::monotonic_now();
    caf::anon_send(one, later);
    const bool reminded = came.wait_for(patience) == std::future_status::ready;
    EXPECT_TRUE(reminded && came.get() - asked >= later.after) << networking;
    caf::anon_send_exit(one, caf::exit_reason::kill);
  }
}

TEST(NetworkActor, a_reminder_holds_up_neither_its_end_nor_that_of_the_system) {
  // Waiting for this reminder would make the test hang.
  const Later later{std::chrono::hours{24}, std::make_shared<std::promise<MonotonicTime>>()};
  {
    ActorSystemConfig config{options(true)};
    caf::actor_system system{config};
    const caf::actor one = system.spawn<Resident>();
    caf::anon_send(one, later);
    ask(system, one, WhereAreYou{});
  }
  EXPECT_EQ(later.came.use_count(), 1);
}

// CAF waits for all actors to exit before it stops the network thread. An actor that stayed alive
// on that thread would make the test hang.
TEST(NetworkActor, ends_with_its_system_while_it_is_spoken_to) {
  for (int life = 0; life < 30; ++life) {
    ActorSystemConfig config{options(true)};
    caf::actor_system system{config};
    const caf::actor one = system.spawn<Resident>();
    for (int i = 0; i < 100; ++i) caf::anon_send(one, WhereAreYou{});
    caf::anon_send_exit(one, caf::exit_reason::user_shutdown);
    for (int i = 0; i < 100; ++i) caf::anon_send(one, WhereAreYou{});
  }
}

}  // namespace
}  // namespace mainstay::kit
