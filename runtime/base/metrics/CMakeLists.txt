mainstay_library(metrics
  SOURCES history.cpp ledger.cpp node_metrics.cpp registry.cpp sampler.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS fmt::fmt prometheus-cpp::core)
