mainstay_library(actors_replicator
  SOURCES region_link.cpp remote.cpp
  DEPENDS mainstay_actors_kit mainstay_base mainstay_http mainstay_record mainstay_region mainstay_store mainstay_sys)
