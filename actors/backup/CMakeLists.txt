mainstay_library(actors_backup
  SOURCES background_thread.cpp backup.cpp backup_sets.cpp drill.cpp lister.cpp report.cpp schedule.cpp settings.cpp
          backup_scans.cpp pruner.cpp repository_access.cpp verifier.cpp
  DEPENDS mainstay_actors_kit mainstay_backup mainstay_base mainstay_cluster mainstay_consensus mainstay_record
          mainstay_store mainstay_sys
  PRIVATE_DEPENDS mainstay_config mainstay_placement mainstay_remote)
