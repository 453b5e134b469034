mainstay_test(actor_metrics_test
  SOURCES metrics_test.cpp job_test.cpp
  DEPENDS mainstay_actors_metrics)
