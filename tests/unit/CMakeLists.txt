# Mirrors runtime/: runtime/x/y.cpp is tested by unit/x/y_test.cpp.
foreach(layer base base/config base/metrics sys
        net/tls net/http net/remote net/client
        record
        replication/consensus replication/wire replication/store replication/replica replication/requests
        cluster cluster/placement
        actor
        operations/region operations/upgrade operations/backup operations/doctor operations/alerts operations/events
        api/oidc api
        integration/text integration/workbook integration integration/edi integration/answers integration/api
        daemon tool tryton
        lab/linearizability lab/torture)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${layer}/CMakeLists.txt)
    add_subdirectory(${layer})
  endif()
endforeach()
