# In layer order: a folder may only depend on those above it (tests/tidy/layers.txt has the exact rule).
foreach(layer base text sys workbook config remote consensus linearizability record cluster placement region upgrade
        integration integration/edi wire actor
        store backup replica requests tls http client metrics doctor alerts oidc events answers api torture starter)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${layer}/CMakeLists.txt)
    add_subdirectory(${layer})
  endif()
endforeach()
