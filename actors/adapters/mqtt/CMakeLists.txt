set(proto ${CMAKE_CURRENT_SOURCE_DIR}/sparkplug_b.proto)
set(generated ${CMAKE_CURRENT_BINARY_DIR}/sparkplug_b.pb)
add_custom_command(OUTPUT ${generated}.cc ${generated}.h
                   COMMAND protobuf::protoc --proto_path=${CMAKE_CURRENT_SOURCE_DIR} --cpp_out=${CMAKE_CURRENT_BINARY_DIR} ${proto}
                   DEPENDS ${proto} VERBATIM)
add_custom_target(mainstay_sparkplug_sources DEPENDS ${generated}.cc ${generated}.h)
add_dependencies(mainstay_generated mainstay_sparkplug_sources)
set_source_files_properties(${generated}.cc PROPERTIES COMPILE_OPTIONS "-w" SKIP_PRECOMPILE_HEADERS ON)

mainstay_library(actors_adapters_mqtt
  SOURCES ${generated}.cc arrivals.cpp counter_series.cpp counters.cpp host_state.cpp mqtt_adapter.cpp mqtt_link.cpp mqtt_settings.cpp
          production.cpp sparkplug_host.cpp sparkplug_payload.cpp counter_doubts.cpp mqtt_capabilities.cpp
  DEPENDS mainstay_base mainstay_integration
  PRIVATE_DEPENDS mainstay_http mainstay_sys mainstay_actors_adapters_common mainstay_actors_adapters_web
                  protobuf::libprotobuf-lite PkgConfig::MOSQUITTO)
