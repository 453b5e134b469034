mainstay_library(actors_router
  SOURCES call_table.cpp router.cpp
  DEPENDS mainstay_actors_kit mainstay_cluster mainstay_placement mainstay_wire)
