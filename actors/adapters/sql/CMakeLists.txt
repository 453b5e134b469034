# What the postgres and odbc adapters share.
mainstay_library(actors_adapters_sql
  SOURCES column_fit.cpp documents.cpp sql_capabilities.cpp sqlstate.cpp timeouts.cpp
  DEPENDS mainstay_base mainstay_integration
  PRIVATE_DEPENDS mainstay_actors_adapters_common)
