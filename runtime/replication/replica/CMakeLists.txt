mainstay_library(replica
  SOURCES driver.cpp driver_rollback.cpp driver_version.cpp log_keeper.cpp majority_clock.cpp membership_change.cpp
          participation.cpp learner_pace.cpp row_transfer.cpp version_change.cpp
          driver_space.cpp driver_admin.cpp deferral.cpp driver_timer.cpp successor.cpp
  DEPENDS mainstay_base mainstay_consensus mainstay_record mainstay_store mainstay_wire)
