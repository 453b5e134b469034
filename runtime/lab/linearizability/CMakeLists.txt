mainstay_library(linearizability
  SOURCES linearizability.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS fmt::fmt)
