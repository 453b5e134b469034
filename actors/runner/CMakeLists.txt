mainstay_library(actors_runner
  SOURCES runner.cpp runner_metrics.cpp
  DEPENDS mainstay_actor_engine mainstay_actors_kit mainstay_metrics)
