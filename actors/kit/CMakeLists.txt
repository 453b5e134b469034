mainstay_library(actors_kit
  SOURCES actor_system.cpp errors.cpp network_actor.cpp network_loop.cpp restart_policy.cpp service.cpp stand_in.cpp supervisor.cpp
          ticker.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_record mainstay_sys mainstay_caf)
# GCC would make a rebuilt service library share its inline variables with the library that the node has loaded first.
target_compile_options(mainstay_actors_kit INTERFACE $<INSTALL_INTERFACE:$<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>>)
