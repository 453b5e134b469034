# C++ readers and builders of the Cap'n Proto schemas, made in the build directory. Only runtime/replication/wire may use them.
set(CAPNPC_SRC_PREFIX ${CMAKE_CURRENT_SOURCE_DIR})
capnp_generate_cpp(schema_sources schema_headers log.capnp peer.capnp record.capnp)
add_custom_target(mainstay_schema_sources DEPENDS ${schema_sources} ${schema_headers})
add_dependencies(mainstay_generated mainstay_schema_sources)
mainstay_library(schemas SOURCES ${schema_sources} ${schema_headers} DEPENDS CapnProto::capnp)
add_dependencies(mainstay_schemas mainstay_schema_sources)

if(CapnProto_VERSION VERSION_LESS 1)
  configure_file(${CMAKE_SOURCE_DIR}/config/cmake/kj/string.h ${CMAKE_BINARY_DIR}/kj/string.h COPYONLY)
  install(FILES ${CMAKE_BINARY_DIR}/kj/string.h DESTINATION include/mainstay/kj)
endif()
