mainstay_library(actors_gateway
  SOURCES gateway.cpp node_backend.cpp node_regions.cpp node_zones.cpp
  DEPENDS mainstay_actors_kit mainstay_cluster mainstay_consensus mainstay_metrics mainstay_record mainstay_replica mainstay_requests
          mainstay_region mainstay_store mainstay_sys mainstay_wire
  PRIVATE_DEPENDS mainstay_doctor)
