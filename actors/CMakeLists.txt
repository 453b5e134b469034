# kit first (what every actor is made with), node last (the root that spawns them).
foreach(actor kit storage peer_link replica gateway metrics admin adapters service_host router runner backup replicator services
        adapter_host upgrade node)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${actor}/CMakeLists.txt)
    add_subdirectory(${actor})
  endif()
endforeach()
