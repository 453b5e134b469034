#include "actors/metrics/job.hpp"

#include <stdexcept>

#include <gtest/gtest.h>

#include "actors/kit/supervisor.hpp"
#include "tests/actor/kit/actor_fixture.hpp"

namespace mainstay::metrics {
namespace {

using JobActorTest = testing::ActorTest;

TEST_F(JobActorTest, AFailingJobRunsOncePerPeriodAndOutlastsTheRestartBudget) {
  int calls = 0;
  const Job job{"job", Millis{100}, [&calls] {
                  if (++calls <= 20) throw std::runtime_error{"broken"};
                }};
  kit::SupervisorSpec spec;
  spec.children.push_back({"job", [&job](kit::StartContext& context) -> Result<caf::actor> {
                             return context.spawn<JobActor>(job.name,
                                                            JobActor::Find{[&job] { return job; }});
                           }});
  const caf::actor supervisor = spawn<kit::Supervisor>(spec);
  run_for(Millis{3'050});
  EXPECT_EQ(calls, 30);
  stop(supervisor);
}

}  // namespace
}  // namespace mainstay::metrics
