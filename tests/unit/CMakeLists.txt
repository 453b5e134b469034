# Mirrors runtime/: runtime/x/y.cpp is tested by unit/x/y_test.cpp.
foreach(layer base text sys workbook config consensus linearizability record cluster placement region upgrade
        integration integration/edi wire store remote backup replica requests tls http client metrics doctor events api torture daemon tool
        alerts actor oidc tryton)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${layer}/CMakeLists.txt)
    add_subdirectory(${layer})
  endif()
endforeach()
