mainstay_library(remote
  SOURCES curl_handle.cpp sftp.cpp ssh_keys.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS mainstay_config mainstay_sys mainstay_tls PkgConfig::CURL)
