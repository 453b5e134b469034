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
    adapter.cpp
    mapping/compiler.cpp mapping/condition.cpp mapping/date_pattern.cpp mapping/dates.cpp mapping/exact.cpp
    mapping/list_merge.cpp mapping/mapping.cpp mapping/name_id.cpp mapping/names.cpp mapping/number.cpp mapping/own_units.cpp
    mapping/rule.cpp mapping/shape.cpp mapping/signs.cpp mapping/text.cpp mapping/units.cpp mapping/zones.cpp
    canonical/collections.cpp canonical/from_facts.cpp canonical/item_units.cpp canonical/lattice.cpp
    canonical/origin.cpp canonical/relations.cpp
    hub/collections.cpp hub/commands.cpp hub/commit.cpp hub/comparison.cpp hub/definition.cpp hub/derived.cpp hub/doubt.cpp
    hub/exporter.cpp hub/fingerprint.cpp hub/heartbeat.cpp hub/inbox.cpp hub/intake.cpp hub/lane.cpp
    hub/letter_changes.cpp hub/letter_counter.cpp hub/letters.cpp hub/look.cpp hub/numbers.cpp hub/open_letters.cpp
    hub/reconcile.cpp hub/regions.cpp hub/removals.cpp hub/letter_replay.cpp hub/row_feed.cpp hub/rows.cpp hub/source.cpp hub/story.cpp
    hub/position.cpp hub/late_messages.cpp hub/tenure.cpp hub/traffic.cpp
    hub/adapter_health.cpp hub/flow_picture.cpp hub/letter_groups.cpp hub/repair_plan.cpp hub/replay_preview.cpp
    hub/trace_summary.cpp hub/trace_verdict.cpp
    hub/authors.cpp hub/export_plan.cpp hub/intake_records.cpp hub/lost_changes.cpp hub/lost_time.cpp hub/past_messages.cpp
    hub/rereading.cpp hub/reused_keys.cpp hub/revisions.cpp hub/trace_files.cpp hub/lane_calls.cpp hub/name_clashes.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_placement mainstay_record
  PRIVATE_DEPENDS Boost::headers absl::time fmt::fmt)
