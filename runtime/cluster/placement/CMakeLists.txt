mainstay_library(placement
  SOURCES pause.cpp plan.cpp quarantine.cpp region_role.cpp rows.cpp shared_pause.cpp epoch.cpp health.cpp link_history.cpp
          access.cpp
  DEPENDS mainstay_base mainstay_record)
