# Mirrors actors/adapters/.
foreach(kind common folder file edi http odbc postgres mqtt tryton)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${kind}/CMakeLists.txt)
    add_subdirectory(${kind})
  endif()
endforeach()
mainstay_test(adapter_capabilities_test
  SOURCES capabilities_test.cpp
  DEPENDS mainstay_actors_adapters_edi mainstay_actors_adapters_file mainstay_actors_adapters_http mainstay_actors_adapters_mqtt
          mainstay_actors_adapters_odbc mainstay_actors_adapters_postgres)
