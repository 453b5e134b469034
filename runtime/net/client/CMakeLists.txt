mainstay_library(client
  SOURCES leader_route.cpp operation_id.cpp session.cpp
  DEPENDS mainstay_base mainstay_config mainstay_http mainstay_sys)
