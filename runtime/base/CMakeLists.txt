mainstay_library(base
  SOURCES checksum.cpp decimal.cpp definition_table.cpp ids.cpp journal.cpp json.cpp json_errors.cpp json_items.cpp log.cpp result.cpp
          time_text.cpp utf8.cpp base64.cpp
  DEPENDS tl::expected fmt::fmt
  PRIVATE_DEPENDS PkgConfig::XXHASH spdlog::spdlog Boost::json)
