# Mirrors actors/: one test per actor folder, on the deterministic fixture.
foreach(actor kit storage peer_link replica gateway metrics admin adapters service_host router backup replicator services adapter_host
        upgrade node)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${actor}/CMakeLists.txt)
    add_subdirectory(${actor})
  endif()
endforeach()
