mainstay_library(cluster
  SOURCES backups.cpp changes.cpp cluster_view.cpp dead_letters.cpp node_port.cpp node_report.cpp service_levels.cpp safe_stop.cpp zones.cpp
          sla_report.cpp recovery.cpp mail.cpp actor_effects.cpp mail_order.cpp actor_deliveries.cpp backup_listing.cpp
  DEPENDS mainstay_base mainstay_record mainstay_sys)
