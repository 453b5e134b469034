# The canonical records are part of the library: a cluster declares exactly what it was built with.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
file(GLOB records CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/schemas/records/*.json)
set(embed ${CMAKE_SOURCE_DIR}/config/cmake/embed_records.py)
set(canonical ${CMAKE_CURRENT_BINARY_DIR}/canonical_records.cpp)
add_custom_command(OUTPUT ${canonical} COMMAND Python3::Interpreter -B ${embed} ${canonical} ${records}
                   DEPENDS ${records} ${embed} VERBATIM)

# An object of its own: the mutation gate links it beside its own build of the other sources.
set_source_files_properties(${canonical} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# Neighbors in this list share a unit. What adapters link comes first, and the engine follows folder by folder.
mainstay_library(integration
  SOURCES
    adapter.cpp capabilities.cpp extended_adapter.cpp
    mapping/cell.cpp mapping/cell_rule.cpp mapping/column_mapping.cpp mapping/column_table.cpp mapping/field_schema.cpp
    mapping/clock_changes.cpp mapping/compiler.cpp mapping/condition.cpp mapping/date_pattern.cpp mapping/dates.cpp
    mapping/definition_tables.cpp mapping/exact.cpp mapping/id_fields.cpp mapping/list_merge.cpp mapping/mapping.cpp mapping/name_id.cpp
    mapping/names.cpp mapping/number.cpp mapping/own_units.cpp mapping/rule.cpp mapping/shape.cpp mapping/signs.cpp mapping/text.cpp
    mapping/units.cpp mapping/unread.cpp
    canonical/collections.cpp canonical/copies.cpp canonical/due.cpp canonical/from_facts.cpp canonical/from_facts_lots.cpp
    canonical/instruction.cpp canonical/item_factors.cpp canonical/item_units.cpp canonical/lattice.cpp canonical/ledger_indexes.cpp
    canonical/line_matching.cpp canonical/lookup.cpp canonical/lots.cpp canonical/order_lines.cpp canonical/order_references.cpp
    canonical/origin.cpp canonical/related_order.cpp canonical/relations.cpp canonical/violation.cpp canonical/warehouses.cpp
    hub/authors.cpp hub/collections.cpp hub/commands.cpp hub/commit.cpp hub/contract.cpp hub/definition.cpp hub/derived.cpp hub/epoch.cpp
    hub/followers.cpp hub/heartbeat.cpp hub/lost_time.cpp hub/lot_upkeep.cpp hub/manual_status.cpp hub/move_check.cpp hub/name_clashes.cpp
    hub/regions.cpp hub/row_feed.cpp hub/rows.cpp hub/shared_lots.cpp hub/verification.cpp hub/way_down.cpp
    hub/inbound/beginning.cpp hub/inbound/content_hash.cpp hub/inbound/contract_decision.cpp hub/inbound/inbox.cpp hub/inbound/intake.cpp
    hub/inbound/intake_entries.cpp hub/inbound/intake_letters.cpp hub/inbound/intake_parts.cpp hub/inbound/intake_records.cpp
    hub/inbound/intake_repeats.cpp hub/inbound/late_messages.cpp hub/inbound/later_changes.cpp hub/inbound/letter_search.cpp
    hub/inbound/look_back.cpp hub/inbound/lost_changes.cpp hub/inbound/open_documents.cpp hub/inbound/overlaps.cpp
    hub/inbound/past_messages.cpp hub/inbound/position.cpp hub/inbound/rejections.cpp hub/inbound/removals.cpp hub/inbound/rereading.cpp
    hub/inbound/review.cpp hub/inbound/source.cpp hub/inbound/source_backfill.cpp hub/inbound/update_doubts.cpp
    hub/inbound/updated_record.cpp hub/inbound/vanished.cpp hub/inbound/intake_rejections.cpp
    hub/letters/letter_changes.cpp hub/letters/letter_counter.cpp hub/letters/letter_groups.cpp hub/letters/letter_replay.cpp
    hub/letters/letters.cpp hub/letters/open_letters.cpp hub/letters/replay_preview.cpp
    hub/outbound/call_window.cpp hub/outbound/expired_deletions.cpp hub/outbound/export_change.cpp hub/outbound/export_operations.cpp
    hub/outbound/export_plan.cpp hub/outbound/export_remap.cpp hub/outbound/export_waiting.cpp hub/outbound/exporter.cpp
    hub/outbound/finished.cpp hub/outbound/instructed.cpp hub/outbound/instruction_export.cpp hub/outbound/lane.cpp
    hub/outbound/lane_calls.cpp hub/outbound/lookup_proof.cpp hub/outbound/lot_export.cpp hub/outbound/numbers.cpp hub/outbound/postings.cpp
    hub/outbound/record_export.cpp hub/outbound/results.cpp hub/outbound/reused_keys.cpp hub/outbound/revisions.cpp
    hub/outbound/sent_keys.cpp hub/outbound/undone.cpp hub/outbound/begun_orders.cpp hub/outbound/open_rest.cpp
    hub/purge/erase.cpp hub/purge/finished_status.cpp hub/purge/marks.cpp hub/purge/open_work.cpp hub/purge/order_links.cpp
    hub/purge/purge.cpp hub/purge/shrink.cpp
    hub/reconcile/comparison.cpp hub/reconcile/pass.cpp hub/reconcile/pass_units.cpp hub/reconcile/reconcile.cpp
    hub/reconcile/repair_plan.cpp
    hub/remap/edits.cpp hub/remap/export_scan.cpp hub/remap/newest_messages.cpp hub/remap/record_remap.cpp hub/remap/remap_run.cpp
    hub/remap/source_remap.cpp
    hub/status/adapter_health.cpp hub/status/backlog.cpp hub/status/flow_picture.cpp hub/status/notices.cpp hub/status/renamed.cpp
    hub/status/secrets.cpp hub/status/setup.cpp hub/status/traffic.cpp
    hub/trace/left_out.cpp hub/trace/trace.cpp hub/trace/trace_actors.cpp hub/trace/trace_files.cpp hub/trace/trace_summary.cpp
    hub/trace/trace_verdict.cpp
    ${canonical}
  DEPENDS mainstay_base mainstay_cluster mainstay_placement mainstay_record
  PRIVATE_DEPENDS mainstay_text Boost::headers fmt::fmt)
