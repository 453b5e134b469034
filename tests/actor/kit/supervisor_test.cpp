#include "actors/kit/supervisor.hpp"

#include <gmock/gmock.h>

#include "tests/actor/kit/actor_fixture.hpp"

namespace mainstay::kit {

// Messages that make a child crash or exit normally.
struct Crash {};
struct End {};

}  // namespace mainstay::kit

MAINSTAY_BEGIN_MESSAGES(tests)
MAINSTAY_MESSAGE(tests, mainstay::kit::Crash)
MAINSTAY_MESSAGE(tests, mainstay::kit::End)
MAINSTAY_END_MESSAGES(tests)

namespace mainstay::kit {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using namespace std::chrono_literals;

// The starts and exits of the children, in order. "+a" means that child a started, and "-a" that it
// exited.
using WorkerEvents = std::shared_ptr<std::vector<std::string>>;

class Worker final : public caf::event_based_actor {
 public:
  Worker(caf::actor_config& config, std::string id, WorkerEvents events, bool stubborn)
      : caf::event_based_actor{config}, id_{std::move(id)}, events_{std::move(events)} {
    events_->push_back("+" + id_);
    if (stubborn) set_exit_handler([](const caf::exit_msg&) {});
  }
  caf::behavior make_behavior() override {
    return {[this](const Crash&) { quit(failure("asked to crash")); },
            [this](const End&) { quit(); }};
  }
  void on_exit() override { events_->push_back("-" + id_); }

 private:
  const std::string id_;
  const WorkerEvents events_;
};

// An actor that drops all messages while `is_stuck` is true.
class Stuck final : public caf::event_based_actor {
 public:
  Stuck(caf::actor_config& config, const bool& is_stuck)
      : caf::event_based_actor{config}, is_stuck_{is_stuck} {}
  using caf::event_based_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* from) override {
    if (!is_stuck_) caf::event_based_actor::enqueue(std::move(message), from);
  }
  caf::behavior make_behavior() override {
    return {[](const End&) {}};
  }

 private:
  const bool& is_stuck_;
};

class SupervisorTest : public fixtures::ActorTest {
 protected:
  ChildSpec worker(const std::string& id, bool stubborn = false) {
    ChildSpec spec;
    spec.name = id;
    spec.start = [id, stubborn, this](StartContext& context) -> Result<caf::actor> {
      if (failing_starts_ > 0) {
        --failing_starts_;
        return fail(Errc::io_error, "no luck");
      }
      return caf::actor{context.spawn<Worker>(id, events_, stubborn)};
    };
    return spec;
  }

  caf::actor supervise(std::vector<ChildSpec> children,
                       RestartStrategy strategy = RestartStrategy::one_for_one,
                       RestartBudget budget = {3, 10s}) {
    auto supervisor = keep(
        spawn_supervisor(system(), SupervisorSpec{"test", strategy, budget, std::move(children)}));
    settle();
    return supervisor;
  }

  caf::actor child(const caf::actor& supervisor, const std::string& name) {
    return ask<ChildFound>(supervisor, FindChild{name}).child;
  }
  template <class What>
  void do_to(const caf::actor& supervisor, const std::string& name, What what) {
    send_to(child(supervisor, name), what);
    settle();
  }
  std::vector<std::string> take_events() { return std::exchange(*events_, {}); }

  WorkerEvents events_ = std::make_shared<std::vector<std::string>>();
  int failing_starts_ = 0;
  bool is_stuck_ = false;
};

TEST_F(SupervisorTest, starts_in_order_and_stops_in_reverse) {
  auto supervisor = supervise({worker("a"), worker("b"), worker("c")});
  EXPECT_THAT(take_events(), ElementsAre("+a", "+b", "+c"));
  stop(supervisor);
  EXPECT_THAT(take_events(), ElementsAre("-c", "-b", "-a"));
  EXPECT_EQ(end_of(supervisor), "user_shutdown");
}

TEST_F(SupervisorTest, one_for_one_restarts_the_crashed_child_alone) {
  auto supervisor = supervise({worker("a"), worker("b"), worker("c")});
  take_events();
  do_to(supervisor, "b", Crash{});
  EXPECT_THAT(take_events(), ElementsAre("-b", "+b"));
  const auto list = ask<ChildList>(supervisor, ListChildren{});
  EXPECT_EQ(list.children[1].restarts, 1u);
  EXPECT_EQ(list.children[1].last_end, "asked to crash");
  EXPECT_EQ(list.children[1].state, ChildState::running);
  EXPECT_EQ(list.children[0].restarts, 0u);
}

TEST_F(SupervisorTest, rest_for_one_stops_the_rest_in_reverse_before_it_starts_again) {
  auto supervisor = supervise({worker("a"), worker("b"), worker("c"), worker("d")},
                              RestartStrategy::rest_for_one);
  take_events();
  do_to(supervisor, "b", Crash{});
  EXPECT_THAT(take_events(), ElementsAre("-b", "-d", "-c", "+b", "+c", "+d"));
}

TEST_F(SupervisorTest,
       rest_for_one_with_a_second_crash_while_stopping_still_starts_everything_once) {
  auto supervisor =
      supervise({worker("a"), worker("b", true), worker("c", true)}, RestartStrategy::rest_for_one);
  take_events();
  // Child c ignores exit messages, so the supervisor waits until c's stop deadline.
  do_to(supervisor, "b", Crash{});
  EXPECT_THAT(take_events(), ElementsAre("-b"));
  do_to(supervisor, "a", Crash{});
  run_for(5s);
  EXPECT_THAT(take_events(), ElementsAre("-a", "-c", "+a", "+b", "+c"));
}

TEST_F(SupervisorTest,
       a_child_that_does_not_stop_is_killed_at_its_deadline_and_the_next_one_waits) {
  auto supervisor = supervise({worker("a"), worker("b", true)});
  take_events();
  stop(supervisor);
  run_for(4999ms);
  EXPECT_THAT(take_events(), IsEmpty());
  run_for(1ms);
  EXPECT_THAT(take_events(), ElementsAre("-b", "-a"));
  EXPECT_FALSE(alive(supervisor));
}

TEST_F(SupervisorTest, a_spent_budget_stops_the_others_in_reverse_and_escalates_with_the_cause) {
  auto supervisor = supervise({worker("a"), worker("b"), worker("c")});
  for (int i = 0; i < 3; ++i) do_to(supervisor, "c", Crash{});
  take_events();
  do_to(supervisor, "c", Crash{});
  EXPECT_THAT(take_events(), ElementsAre("-c", "-b", "-a"));
  EXPECT_THAT(end_of(supervisor), HasSubstr("too many restarts of c: asked to crash"));
}

TEST_F(SupervisorTest, crashes_spread_over_time_do_not_spend_the_budget) {
  auto supervisor = supervise({worker("a")});
  for (int i = 0; i < 10; ++i) {
    do_to(supervisor, "a", Crash{});
    run_for(4s);
  }
  EXPECT_TRUE(alive(supervisor));
}

TEST_F(SupervisorTest, a_critical_child_takes_everything_down_at_once) {
  auto critical = worker("storage");
  critical.critical = true;
  auto supervisor = supervise({critical, worker("b", true)});
  take_events();
  do_to(supervisor, "storage", Crash{});
  // Child b ignores exit messages, so its exit shows that it was killed.
  EXPECT_THAT(take_events(), ElementsAre("-storage", "-b"));
  EXPECT_THAT(end_of(supervisor), HasSubstr("the critical actor storage failed"));
}

TEST_F(SupervisorTest, a_start_that_fails_is_tried_again_within_the_budget) {
  failing_starts_ = 2;
  auto supervisor = supervise({worker("a"), worker("b")}, RestartStrategy::rest_for_one);
  EXPECT_THAT(take_events(), ElementsAre("+a", "+b"));
  EXPECT_EQ(ask<ChildList>(supervisor, ListChildren{}).children[0].restarts, 2u);
}

TEST_F(SupervisorTest, a_start_that_never_succeeds_escalates) {
  failing_starts_ = 1000;
  auto supervisor = supervise({worker("a"), worker("b")});
  EXPECT_THAT(end_of(supervisor), HasSubstr("too many restarts of a: start failed: no luck"));
  EXPECT_THAT(take_events(), IsEmpty());
}

TEST_F(SupervisorTest, a_start_that_fails_during_a_restart_counts_and_is_repeated) {
  auto supervisor = supervise({worker("a"), worker("b")}, RestartStrategy::rest_for_one);
  take_events();
  failing_starts_ = 1;
  do_to(supervisor, "a", Crash{});
  EXPECT_THAT(take_events(), ElementsAre("-a", "-b", "+a", "+b"));
}

TEST_F(SupervisorTest, an_exception_in_a_start_function_is_a_failed_start) {
  ChildSpec bad;
  bad.name = "bad";
  bad.start = [](StartContext&) -> Result<caf::actor> { throw std::runtime_error{"thrown"}; };
  auto supervisor = supervise({worker("a"), bad});
  EXPECT_THAT(end_of(supervisor), HasSubstr("start failed: thrown"));
  EXPECT_THAT(take_events(), ElementsAre("+a", "-a"));
}

TEST_F(SupervisorTest, a_temporary_child_is_not_restarted) {
  auto temporary = worker("t");
  temporary.restart = RestartKind::temporary;
  auto supervisor = supervise({temporary});
  take_events();
  do_to(supervisor, "t", Crash{});
  EXPECT_THAT(take_events(), ElementsAre("-t"));
  EXPECT_FALSE(child(supervisor, "t"));
  EXPECT_TRUE(alive(supervisor));
}

TEST_F(SupervisorTest, a_transient_child_may_end_normally) {
  auto transient = worker("t");
  transient.restart = RestartKind::transient;
  auto supervisor = supervise({transient, worker("b")});
  take_events();
  do_to(supervisor, "t", End{});
  EXPECT_THAT(take_events(), ElementsAre("-t"));
}

TEST_F(SupervisorTest, a_child_that_does_not_answer_is_shown_so_and_goes_on) {
  is_stuck_ = true;
  ChildSpec spec;
  spec.name = "a";
  spec.answers_within = 5s;
  spec.start = [this](StartContext& context) -> Result<caf::actor> {
    return caf::actor{context.spawn<Stuck>(is_stuck_)};
  };
  const auto supervisor = supervise({spec});
  const auto state = [&] { return ask<ChildList>(supervisor, ListChildren{}).children[0].state; };
  EXPECT_EQ(state(), ChildState::starting);
  run_for(6s);
  EXPECT_EQ(state(), ChildState::not_started);
  is_stuck_ = false;
  run_for(7s);
  EXPECT_EQ(state(), ChildState::running);
  is_stuck_ = true;
  run_for(7s);
  EXPECT_EQ(state(), ChildState::not_answering);
  is_stuck_ = false;
}

TEST_F(SupervisorTest, a_killed_supervisor_leaves_no_child_behind) {
  auto supervisor = supervise({worker("a"), worker("b", true)});
  take_events();
  stop(supervisor, caf::exit_reason::kill);
  EXPECT_THAT(take_events(), ElementsAre("-b", "-a"));
}

TEST_F(SupervisorTest, a_later_child_finds_an_earlier_one) {
  caf::actor found;
  auto later = worker("later");
  later.start = [&found, this](StartContext& context) -> Result<caf::actor> {
    found = context.find("earlier");
    return caf::actor{context.spawn<Worker>("later", events_, false)};
  };
  auto supervisor = supervise({worker("earlier"), later});
  EXPECT_EQ(found, child(supervisor, "earlier"));
  EXPECT_TRUE(found);
  found = nullptr;
}

TEST_F(SupervisorTest, supervisors_nest_and_an_inner_one_that_gives_up_is_restarted_by_the_outer) {
  ChildSpec inner;
  inner.name = "inner";
  inner.start = [this](StartContext& context) -> Result<caf::actor> {
    return caf::actor{context.spawn<Supervisor>(
        SupervisorSpec{"inner", RestartStrategy::one_for_one, {1, 10s}, {worker("a")}})};
  };
  auto outer = supervise({inner});
  for (int i = 0; i < 2; ++i) do_to(child(outer, "inner"), "a", Crash{});
  EXPECT_THAT(take_events(), ElementsAre("+a", "-a", "+a", "-a", "+a"));
  EXPECT_EQ(ask<ChildList>(outer, ListChildren{}).children[0].restarts, 1u);
}

TEST_F(SupervisorTest, an_optional_child_backs_off_instead_of_ending_the_others) {
  ChildSpec optional = worker("b");
  optional.optional = true;
  const auto supervisor = supervise({worker("a"), optional});
  const auto state = [&] {
    return ask<ChildList>(supervisor, ListChildren{}).children.at(1).state;
  };
  take_events();
  failing_starts_ = 1'000;
  do_to(supervisor, "b", Crash{});
  run_for(600s, 1s);
  EXPECT_EQ(state(), ChildState::failed);
  EXPECT_GT(failing_starts_, 970);
  failing_starts_ = 0;
  run_for(61s, 1s);
  EXPECT_THAT(take_events(), ElementsAre("-b", "+b"));
}

}  // namespace
}  // namespace mainstay::kit
