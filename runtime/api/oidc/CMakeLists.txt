mainstay_library(oidc
  SOURCES claims.cpp client.cpp code_flow.cpp settings.cpp
  DEPENDS mainstay_base mainstay_sys
  PRIVATE_DEPENDS mainstay_config mainstay_remote mainstay_record mainstay_tls PkgConfig::CURL)
