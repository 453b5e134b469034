mainstay_library(actors_adapters_web
  SOURCES replies.cpp transport.cpp transport_settings.cpp
  DEPENDS mainstay_base mainstay_config mainstay_http mainstay_sys mainstay_actors_adapters_common
  PRIVATE_DEPENDS mainstay_remote mainstay_tls PkgConfig::CURL)
