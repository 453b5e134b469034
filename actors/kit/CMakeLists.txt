mainstay_library(actors_kit
  SOURCES actor_system.cpp errors.cpp network_actor.cpp network_loop.cpp restart_policy.cpp service.cpp stand_in.cpp supervisor.cpp
          ticker.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_record mainstay_sys mainstay_caf)
