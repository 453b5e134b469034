mainstay_library(actors_metrics
  SOURCES metrics.cpp job.cpp
  DEPENDS mainstay_actors_kit mainstay_actors_peer_link mainstay_metrics mainstay_store mainstay_wire)
