mainstay_library(actors_node
  SOURCES children.cpp node.cpp bootstrap.cpp bootstrap_restored.cpp wiring.cpp
  DEPENDS mainstay_actors_adapter_host mainstay_actors_admin mainstay_actors_gateway mainstay_actors_kit mainstay_actors_metrics
          mainstay_actors_peer_link mainstay_actors_replica mainstay_actors_service_host mainstay_actors_storage
          mainstay_actors_router mainstay_actors_upgrade mainstay_config mainstay_integration_operations mainstay_tls)
