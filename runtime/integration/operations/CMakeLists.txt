# It implements interfaces of runtime/operations that have only headers, and so links none of those libraries.
mainstay_library(integration_operations
  SOURCES adapter_letters.cpp new_adapter.cpp restore_steps.cpp upgrade_checks.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_integration mainstay_placement mainstay_record)
