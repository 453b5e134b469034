mainstay_library(actors_adapters_common
  SOURCES conversions.cpp describe.cpp settings.cpp
  DEPENDS mainstay_base mainstay_config
  PRIVATE_DEPENDS mainstay_integration)
