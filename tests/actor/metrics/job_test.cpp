#include "actors/metrics/job.hpp"

#include <gtest/gtest.h>

#include "tests/actor/kit/actor_fixture.hpp"

namespace mainstay::metrics {
namespace {

using JobActorTest = fixtures::ActorTest;

TEST_F(JobActorTest, ItWaitsForItsJobAndThenRunsItOncePerPeriod) {
  int calls = 0;
  std::optional<Job> job;
  const caf::actor actor =
      spawn<JobActor>(std::string{"job"}, JobActor::Find{[&job] { return job; }});
  run_for(Millis{500});
  job = Job{"job", Millis{100}, [&calls] { ++calls; }};
  run_for(Millis{950});
  EXPECT_EQ(calls, 10);
  stop(actor);
}

}  // namespace
}  // namespace mainstay::metrics
