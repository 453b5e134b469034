mainstay_library(actors_services
  SOURCES low_stock.cpp service_levels.cpp services.cpp
  DEPENDS mainstay_actors_backup mainstay_actors_kit mainstay_actors_replicator mainstay_base mainstay_cluster mainstay_integration
          mainstay_record mainstay_store mainstay_sys
  PRIVATE_DEPENDS mainstay_actors_runner)
