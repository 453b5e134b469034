mainstay_library(config
  SOURCES command_line.cpp config.cpp options.cpp toml.cpp values.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS PkgConfig::TOMLPLUSPLUS CLI11::CLI11)
