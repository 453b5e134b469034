mainstay_library(actors_adapters_common
  SOURCES settings.cpp
  DEPENDS mainstay_base mainstay_config)
