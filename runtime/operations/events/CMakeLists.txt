mainstay_library(events
  SOURCES cluster_watch.cpp crash_watch.cpp event_log.cpp region_watch.cpp row_watch.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_placement mainstay_record mainstay_region mainstay_upgrade
  PRIVATE_DEPENDS fmt::fmt)
