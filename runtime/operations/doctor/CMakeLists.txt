mainstay_library(doctor
  SOURCES action_plan.cpp collect.cpp conditions_backup.cpp conditions_cluster.cpp conditions_flows.cpp conditions_node.cpp
          conditions_rollback.cpp conditions_services.cpp conditions_setup.cpp conditions_visibility.cpp conditions_time.cpp
          conditions_regions.cpp diagnosis.cpp evidence.cpp findings.cpp runbooks.cpp survey.cpp wording.cpp
          conditions_zones.cpp zones.cpp conditions_tokens.cpp alert_status.cpp conditions_alerts.cpp conditions_overload.cpp
          conditions_work.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_config mainstay_placement mainstay_upgrade mainstay_wire
  PRIVATE_DEPENDS mainstay_http mainstay_replica mainstay_store fmt::fmt)
