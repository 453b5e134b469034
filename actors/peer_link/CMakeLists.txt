mainstay_library(actors_peer_link
  SOURCES connections.cpp connector.cpp frames.cpp introduction.cpp isolation.cpp parcel.cpp peer_link.cpp resolver.cpp socket.cpp
          tls_scribe.cpp
  DEPENDS mainstay_actors_kit mainstay_base mainstay_tls mainstay_wire
  PRIVATE_DEPENDS mainstay_upgrade)
