mainstay_library(actors_upgrade
  SOURCES prober.cpp rehearser.cpp shadow_reader.cpp upgrader.cpp workload_watch.cpp
  DEPENDS mainstay_actors_kit mainstay_actors_storage mainstay_api mainstay_cluster mainstay_metrics mainstay_store mainstay_upgrade
          mainstay_placement)
