# The canonical records are part of the library: a cluster declares exactly what it was built with.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
file(GLOB records CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/schemas/records/*.json)
set(embed ${CMAKE_SOURCE_DIR}/config/cmake/embed_records.py)
set(canonical ${CMAKE_CURRENT_BINARY_DIR}/canonical_records.cpp)
add_custom_command(OUTPUT ${canonical} COMMAND Python3::Interpreter -B ${embed} ${canonical} ${records}
                   DEPENDS ${records} ${embed} VERBATIM)

# An object of its own: the mutation gate links it beside its own build of the other sources.
set_source_files_properties(${canonical} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

mainstay_library(integration
  SOURCES
    ${canonical}
    adapter.cpp mapping/compiler.cpp mapping/condition.cpp mapping/date_pattern.cpp mapping/dates.cpp mapping/exact.cpp
    mapping/list_merge.cpp mapping/mapping.cpp mapping/name_id.cpp mapping/names.cpp mapping/number.cpp mapping/own_units.cpp
    mapping/rule.cpp mapping/shape.cpp mapping/signs.cpp mapping/text.cpp mapping/units.cpp ../base/time_zone.cpp canonical/collections.cpp
    canonical/from_facts_lots.cpp canonical/lots.cpp
    canonical/from_facts.cpp canonical/item_units.cpp canonical/lattice.cpp canonical/origin.cpp canonical/relations.cpp hub/collections.cpp
    hub/commands.cpp hub/commit.cpp hub/reconcile/comparison.cpp hub/definition.cpp hub/derived.cpp hub/verification.cpp
    hub/outbound/exporter.cpp hub/heartbeat.cpp hub/inbound/inbox.cpp hub/inbound/intake.cpp
    hub/outbound/lane.cpp hub/letters/letter_changes.cpp hub/letters/letter_counter.cpp hub/letters/letters.cpp hub/reconcile/pass.cpp
    hub/outbound/numbers.cpp hub/letters/open_letters.cpp hub/reconcile/reconcile.cpp hub/regions.cpp hub/inbound/removals.cpp
    hub/letters/letter_replay.cpp hub/row_feed.cpp hub/rows.cpp hub/inbound/source.cpp hub/trace/trace.cpp hub/inbound/position.cpp
    hub/inbound/late_messages.cpp hub/epoch.cpp hub/status/traffic.cpp hub/status/adapter_health.cpp hub/status/flow_picture.cpp
    hub/letters/letter_groups.cpp hub/reconcile/repair_plan.cpp hub/letters/replay_preview.cpp hub/trace/trace_summary.cpp
    hub/trace/trace_verdict.cpp hub/authors.cpp hub/outbound/export_plan.cpp hub/inbound/intake_records.cpp hub/inbound/lost_changes.cpp
    hub/lost_time.cpp hub/inbound/past_messages.cpp hub/inbound/rereading.cpp hub/outbound/reused_keys.cpp hub/outbound/revisions.cpp
    hub/trace/left_out.cpp hub/trace/trace_actors.cpp
    hub/trace/trace_files.cpp hub/outbound/lane_calls.cpp hub/outbound/lookup_proof.cpp
    hub/name_clashes.cpp hub/outbound/expired_deletions.cpp mapping/clock_changes.cpp
    hub/status/secrets.cpp hub/outbound/postings.cpp canonical/warehouses.cpp
    hub/purge/marks.cpp hub/purge/shrink.cpp hub/purge/open_work.cpp hub/purge/purge.cpp hub/purge/erase.cpp
    hub/inbound/rejections.cpp hub/inbound/vanished.cpp hub/inbound/open_documents.cpp
    hub/remap/edits.cpp hub/remap/export_scan.cpp hub/remap/newest_messages.cpp hub/remap/record_remap.cpp hub/remap/remap_run.cpp
    hub/remap/source_remap.cpp
    canonical/copies.cpp canonical/ledger_indexes.cpp canonical/item_factors.cpp canonical/lookup.cpp
    hub/move_check.cpp hub/reconcile/pass_units.cpp
    hub/status/notices.cpp hub/status/setup.cpp hub/status/backlog.cpp hub/status/renamed.cpp
    hub/inbound/beginning.cpp hub/inbound/intake_entries.cpp hub/inbound/intake_letters.cpp
    hub/inbound/intake_parts.cpp hub/inbound/later_changes.cpp hub/inbound/letter_search.cpp hub/inbound/look_back.cpp
    hub/inbound/review.cpp hub/inbound/source_backfill.cpp canonical/violation.cpp hub/way_down.cpp
    canonical/instruction.cpp canonical/related_order.cpp mapping/definition_tables.cpp hub/outbound/instructed.cpp mapping/unread.cpp
    hub/outbound/export_change.cpp hub/outbound/instruction_export.cpp hub/outbound/record_export.cpp hub/outbound/export_waiting.cpp
    hub/outbound/written_form.cpp hub/outbound/finished.cpp hub/outbound/export_remap.cpp hub/outbound/export_operations.cpp
    hub/outbound/sent_keys.cpp
    canonical/due.cpp
    hub/outbound/call_window.cpp hub/outbound/results.cpp hub/inbound/overlaps.cpp
    ../cluster/actor_mail.cpp hub/purge/finished_status.cpp
    hub/inbound/update_doubts.cpp hub/outbound/undone.cpp
    hub/contract.cpp hub/inbound/content_hash.cpp hub/inbound/contract_decision.cpp hub/inbound/intake_repeats.cpp
    hub/inbound/updated_record.cpp
    hub/purge/order_links.cpp hub/manual_status.cpp hub/shared_lots.cpp hub/lot_upkeep.cpp hub/outbound/lot_export.cpp
    canonical/order_lines.cpp hub/followers.cpp canonical/line_matching.cpp canonical/order_references.cpp mapping/id_fields.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_placement mainstay_record
  PRIVATE_DEPENDS mainstay_text Boost::headers absl::time fmt::fmt)

# As one unit, this library would take over two minutes after every edit, and use only one core.
set_target_properties(mainstay_integration PROPERTIES UNITY_BUILD_MODE GROUP)
get_target_property(sources mainstay_integration SOURCES)
foreach(source IN LISTS sources)
  set(group rest)
  if(source MATCHES "^(canonical|mapping)/|^hub/(inbound|outbound)/")
    set(group ${CMAKE_MATCH_1}${CMAKE_MATCH_2})
  elseif(source MATCHES "^hub/[^/]+$")
    set(group hub)
  endif()
  set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
endforeach()
