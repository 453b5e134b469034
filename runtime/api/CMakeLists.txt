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
  COLD ${document} actor_deletion.cpp actors.cpp ../integration/api/adapters.cpp alerts.cpp ../integration/api/answers.cpp audit.cpp audit_list.cpp backups.cpp changes.cpp
       cluster.cpp cluster_time.cpp collections.cpp conflicts.cpp ../integration/api/definitions.cpp doctor.cpp events.cpp feed.cpp ../integration/api/flow_picture.cpp
       ../integration/api/flow_position.cpp ../integration/api/flow_remap.cpp
       ../integration/api/flows.cpp foreign_session.cpp health.cpp history.cpp identity.cpp index_bounds.cpp index_query.cpp
       ../integration/api/item_factors.cpp ../integration/api/letter_groups.cpp ../integration/api/letters.cpp long_read.cpp metric_history.cpp nodes.cpp ../integration/api/notices.cpp operations.cpp
       planned_change.cpp ../integration/api/previews.cpp ../integration/api/purge.cpp ../integration/api/reconciliations.cpp record_restore.cpp recovery.cpp region_pages.cpp region_unsent.cpp
       regions.cpp retention.cpp service_letters.cpp services.cpp sign_in.cpp sla.cpp steering.cpp stranger_limits.cpp times.cpp
       tokens.cpp ../integration/api/trace.cpp undone_turns.cpp upgrade.cpp zones.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_sys mainstay_config mainstay_http mainstay_integration mainstay_record mainstay_region
          mainstay_upgrade
  PRIVATE_DEPENDS mainstay_answers mainstay_doctor mainstay_events mainstay_metrics mainstay_text mainstay_tls Boost::json fmt::fmt)
