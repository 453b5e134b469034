mainstay_test(hub_test
  SOURCES
    hub/collections_test.cpp hub/reconcile/comparison_test.cpp hub/crash_test.cpp hub/definition_test.cpp hub/derived_test.cpp
    hub/verification_test.cpp hub/heartbeat_test.cpp hub/outbound/lane_test.cpp
    hub/reconcile/undecided_test.cpp hub/reconcile/repair_test.cpp hub/letters/holds_test.cpp
    hub/letters/letter_counter_test.cpp hub/large_test.cpp hub/outbound/numbers_test.cpp hub/inbound/inbox_test.cpp
    hub/inbound/late_messages_test.cpp hub/pacing_test.cpp hub/reconcile/reconcile_test.cpp hub/letters/letter_replay_test.cpp
    hub/rows_test.cpp hub/source_news_test.cpp hub/inbound/source_test.cpp hub/inbound/position_test.cpp hub/regions_test.cpp
    hub/outbound/exporter_test.cpp hub/inbound/lost_changes_test.cpp hub/inbound/past_messages_test.cpp hub/inbound/rereading_test.cpp
    hub/outbound/reused_keys_test.cpp hub/outbound/revisions_test.cpp hub/trace/trace_test.cpp hub/trace/trace_files_test.cpp
  DEPENDS mainstay_integration mainstay_rapidcheck)

# All tests of this folder share one program, and with it built_in_kinds.cpp.
mainstay_test(hub_capabilities_test SOURCES capabilities_test.cpp
  DEPENDS mainstay_integration mainstay_actors_adapters_edi mainstay_actors_adapters_file mainstay_actors_adapters_http
    mainstay_actors_adapters_mqtt mainstay_actors_adapters_odbc mainstay_actors_adapters_postgres mainstay_actors_adapters_tryton)
target_sources(hub_tests PRIVATE hub/built_in_kinds.cpp)

mainstay_test(hub_skips_test SOURCES hub/inbound/skipped_updates_test.cpp mapping/clock_changes_test.cpp DEPENDS mainstay_integration)

mainstay_test(hub_quantities_test SOURCES hub/quantities_test.cpp hub/move_check_test.cpp hub/order_references_test.cpp
              DEPENDS mainstay_answers mainstay_integration)

mainstay_test(hub_outcomes_test SOURCES hub/disasters_test.cpp hub/outbound/results_test.cpp DEPENDS mainstay_integration)

mainstay_test(hub_status_test SOURCES hub/status/status_test.cpp DEPENDS mainstay_integration)

mainstay_test(hub_inbound_test
  SOURCES hub/inbound/intake_test.cpp hub/inbound/intake_letters_test.cpp hub/inbound/intake_rejections_test.cpp hub/inbound/review_test.cpp
  DEPENDS mainstay_integration)

mainstay_test(hub_contracts_test
  SOURCES hub/contract_test.cpp hub/inbound/contract_decision_test.cpp hub/inbound/contract_model_test.cpp
  DEPENDS mainstay_integration)

mainstay_test(hub_exports_test
  SOURCES hub/outbound/instruction_export_test.cpp hub/outbound/order_progress_test.cpp hub/outbound/record_export_test.cpp
    hub/outbound/written_form_test.cpp hub/outbound/finished_test.cpp hub/outbound/export_remap_test.cpp
    hub/outbound/sent_keys_test.cpp hub/outbound/export_waiting_test.cpp hub/outbound/export_operations_test.cpp
    hub/outbound/begun_orders_test.cpp hub/outbound/table_export_test.cpp
  DEPENDS mainstay_integration mainstay_config)

mainstay_test(hub_safeguards_test
  SOURCES
    canonical/related_order_test.cpp hub/inbound/update_doubts_test.cpp hub/manual_status_test.cpp
    hub/lot_upkeep_test.cpp hub/outbound/lane_calls_test.cpp
    hub/outbound/postings_test.cpp hub/outbound/undone_test.cpp hub/reconcile/pass_test.cpp
  DEPENDS mainstay_integration)

mainstay_test(hub_remap_test SOURCES hub/remap/source_remap_test.cpp hub/inbound/open_documents_test.cpp DEPENDS mainstay_integration)

mainstay_test(hub_purge_test SOURCES hub/purge/purge_test.cpp hub/purge/shrink_test.cpp DEPENDS mainstay_integration)

mainstay_test(hub_operations_test SOURCES operations/restore_steps_test.cpp DEPENDS mainstay_backup mainstay_integration_operations)

mainstay_test(mapping_test
  SOURCES
    canonical/collections_test.cpp canonical/item_units_test.cpp canonical/lattice_test.cpp canonical/origin_test.cpp
    canonical/relations_test.cpp mapping/dates_test.cpp mapping/exact_test.cpp mapping/list_merge_test.cpp mapping/mapping_test.cpp
    mapping/name_id_test.cpp mapping/names_test.cpp mapping/number_test.cpp mapping/own_units_test.cpp mapping/shape_test.cpp
    mapping/signs_test.cpp mapping/text_test.cpp hub/name_clashes_test.cpp
  DEPENDS mainstay_integration mainstay_rapidcheck)

mainstay_test(column_table_test SOURCES mapping/cell_test.cpp mapping/column_table_test.cpp DEPENDS mainstay_integration mainstay_config)

# The mutation gate of the hub (`./check --mutants`). The layer itself comes last, for its generated sources.
mainstay_mutation_gate(mainstay-hub-mutants
  LAYERS integration placement
  MUTANTS tests/unit/integration/hub/mutants.def
  SOURCES
    hub/crash_test.cpp hub/verification_test.cpp hub/heartbeat_test.cpp hub/outbound/lane_test.cpp hub/letters/letter_counter_test.cpp
    hub/large_test.cpp hub/inbound/inbox_test.cpp hub/inbound/late_messages_test.cpp canonical/origin_test.cpp
    ../cluster/placement/plan_test.cpp
    hub/inbound/position_test.cpp hub/reconcile/reconcile_test.cpp hub/inbound/source_test.cpp
  DEPENDS mainstay_integration)
