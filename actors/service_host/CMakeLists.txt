mainstay_library(actors_service_host
  SOURCES children.cpp definition.cpp follower.cpp health.cpp hosted.cpp hosted_actors.cpp quarantines.cpp service_host.cpp
          hosted_service.cpp service_host_reports.cpp instance.cpp revocable_view.cpp service_host_placing.cpp
          access_check.cpp
  DEPENDS mainstay_actors_kit mainstay_actors_replica mainstay_cluster mainstay_metrics mainstay_placement mainstay_store mainstay_sys
  PRIVATE_DEPENDS mainstay_config)

# For the unit tests of service authors. No program of Mainstay links it.
mainstay_library(actors_sandbox
  SOURCES sandbox.cpp
  DEPENDS mainstay_actors_kit mainstay_actors_service_host)
