mainstay_library(linearizability
  SOURCES linearizability.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS fmt::fmt)

# The released name of this library.
mainstay_library(history DEPENDS mainstay_linearizability)
