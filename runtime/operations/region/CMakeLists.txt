mainstay_library(region
  SOURCES actions.cpp arbiter.cpp fault.cpp keeper.cpp link.cpp replicator.cpp rows.cpp settle.cpp source.cpp status.cpp
          status_json.cpp receiver.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_record
  PRIVATE_DEPENDS mainstay_placement fmt::fmt)
