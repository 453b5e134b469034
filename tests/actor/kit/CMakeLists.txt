mainstay_test(actor_kit_test
  SOURCES credit_test.cpp network_actor_test.cpp network_loop_test.cpp restart_policy_test.cpp supervisor_test.cpp system_test.cpp
          ticker_test.cpp
  DEPENDS mainstay_actors_kit mainstay_rapidcheck)
