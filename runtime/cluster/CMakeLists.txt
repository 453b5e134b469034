mainstay_library(cluster
  SOURCES backups.cpp changes.cpp cluster_view.cpp dead_letters.cpp node_port.cpp node_report.cpp service_levels.cpp safe_stop.cpp zones.cpp
          sla_report.cpp recovery.cpp mail.cpp actor_effects.cpp mail_order.cpp actor_deliveries.cpp backup_listing.cpp actor_mail.cpp
  DEPENDS mainstay_base mainstay_placement mainstay_record mainstay_sys)
# As an object of its own, it keeps the placement library out of programs that do not delete actors.
set_source_files_properties(actor_mail.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
