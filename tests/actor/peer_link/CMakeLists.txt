mainstay_test(actor_peer_link_test
  SOURCES clock_offset_test.cpp connector_test.cpp introduction_test.cpp link_test.cpp parcel_test.cpp
          peer_link_test.cpp resolver_test.cpp round_trip_test.cpp socket_test.cpp tls_scribe_test.cpp
  DEPENDS mainstay_actors_peer_link mainstay_rapidcheck mainstay_sys)
