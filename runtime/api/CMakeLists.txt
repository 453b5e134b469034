# The OpenAPI document is part of the library: a node serves exactly what it was built with.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(openapi ${CMAKE_SOURCE_DIR}/schemas/openapi.yaml)
set(embed ${CMAKE_SOURCE_DIR}/config/cmake/embed_openapi.py)
set(document ${CMAKE_CURRENT_BINARY_DIR}/openapi_document.cpp)
add_custom_command(OUTPUT ${document} ${CMAKE_CURRENT_BINARY_DIR}/openapi.json
                   COMMAND Python3::Interpreter -B ${embed} ${openapi} ${CMAKE_CURRENT_BINARY_DIR}/openapi.json ${document}
                   DEPENDS ${openapi} ${embed} VERBATIM)

mainstay_library(api
  SOURCES access.cpp admission.cpp author.cpp balances.cpp batch.cpp body.cpp commands.cpp entries.cpp origin.cpp reading.cpp
          records.cpp render.cpp request_parts.cpp transactions.cpp writing.cpp
  COLD ${document} actor_deletion.cpp actors.cpp alerts.cpp application.cpp audit.cpp audit_list.cpp backups.cpp changes.cpp cluster.cpp
       cluster_time.cpp collections.cpp conflicts.cpp doctor.cpp events.cpp feed.cpp foreign_session.cpp health.cpp history.cpp
       identity.cpp index_bounds.cpp index_query.cpp long_read.cpp metric_history.cpp nodes.cpp operations.cpp planned_change.cpp
       record_filter.cpp record_restore.cpp recovery.cpp region_pages.cpp region_unsent.cpp regions.cpp retention.cpp row_changes.cpp
       service_letters.cpp services.cpp sign_in.cpp sla.cpp steering.cpp stranger_limits.cpp times.cpp tokens.cpp undone_turns.cpp
       upgrade.cpp zones.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_sys mainstay_config mainstay_http mainstay_placement mainstay_record mainstay_region
          mainstay_upgrade
  PRIVATE_DEPENDS mainstay_doctor mainstay_events mainstay_metrics mainstay_tls Boost::json fmt::fmt)
