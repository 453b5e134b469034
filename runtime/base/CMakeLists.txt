mainstay_library(base
  SOURCES checksum.cpp decimal.cpp definition_table.cpp ids.cpp journal.cpp json.cpp json_errors.cpp json_items.cpp json_validate.cpp
          log.cpp result.cpp time_text.cpp utf8.cpp base64.cpp hex.cpp http_date.cpp json_fields.cpp url.cpp local_date.cpp time_zone.cpp
          converter.cpp
  DEPENDS fmt::fmt
  PRIVATE_DEPENDS PkgConfig::CURL PkgConfig::XXHASH spdlog::spdlog Boost::json absl::time)
# These need shared libraries. As a unit of their own, they stay out of the programs of durable actors.
set_target_properties(mainstay_base PROPERTIES UNITY_BUILD_MODE GROUP)
set_source_files_properties(checksum.cpp definition_table.cpp journal.cpp log.cpp PROPERTIES UNITY_GROUP shared)
set_source_files_properties(decimal.cpp ids.cpp json.cpp json_errors.cpp json_fields.cpp json_items.cpp json_validate.cpp result.cpp
                            time_text.cpp utf8.cpp PROPERTIES UNITY_GROUP plain)
if(MAINSTAY_PCH_TEMPLATES)
  set(templates ${CMAKE_SOURCE_DIR}/config/cmake/pch_templates.cpp)
  target_sources(mainstay_base PRIVATE ${templates})
  set_source_files_properties(${templates} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endif()
