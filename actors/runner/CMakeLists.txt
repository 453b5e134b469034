mainstay_library(actors_runner
  SOURCES runner.cpp
  DEPENDS mainstay_actor_engine mainstay_actors_kit)
