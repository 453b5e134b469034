# In layer order: a folder may only depend on those above it (tests/tidy/layers.txt has the exact rule).
foreach(layer base base/config base/metrics sys
        net/tls net/http net/remote net/client
        record
        replication/consensus replication/wire replication/store replication/replica replication/requests
        cluster cluster/placement
        actor
        operations/region operations/upgrade operations/backup operations/doctor operations/alerts operations/events
        api/oidc api
        integration/text integration/workbook integration integration/edi integration/answers integration/api integration/operations
        daemon/starter)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${layer}/CMakeLists.txt)
    add_subdirectory(${layer})
  endif()
endforeach()
