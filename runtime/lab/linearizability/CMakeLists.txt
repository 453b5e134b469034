mainstay_library(linearizability NO_INSTALL
  SOURCES linearizability.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS fmt::fmt)
