mainstay_library(actors_services
  SOURCES low_stock.cpp service_levels.cpp services.cpp region/region_link.cpp region/remote.cpp
          backup/backup.cpp backup/drill.cpp backup/background_thread.cpp backup/report.cpp backup/schedule.cpp
          backup/backup_sets.cpp backup/lister.cpp backup/settings.cpp
  DEPENDS mainstay_actors_kit mainstay_backup mainstay_base mainstay_cluster mainstay_integration mainstay_record mainstay_store
          mainstay_http mainstay_region mainstay_wire
          mainstay_sys
  PRIVATE_DEPENDS mainstay_actors_runner mainstay_config mainstay_placement)
