include(GNUInstallDirs)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(monitoring ${CMAKE_SOURCE_DIR}/config/metrics/alerts.yaml ${CMAKE_SOURCE_DIR}/config/metrics/dashboard.json)
set(embed ${CMAKE_SOURCE_DIR}/config/cmake/embed_monitoring.py)
add_custom_command(OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/monitoring.cpp
                   COMMAND Python3::Interpreter -B ${embed} ${monitoring} ${CMAKE_CURRENT_BINARY_DIR}/monitoring.cpp
                   DEPENDS ${monitoring} ${embed} VERBATIM)

foreach(name host.sh edits.sh data.sh playbook.yaml ../examples/haproxy-regions.cfg)
  get_filename_component(variable ${name} NAME_WE)
  file(READ ${CMAKE_SOURCE_DIR}/config/deploy/${name} ${variable}_text)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/config/deploy/${name})
endforeach()
configure_file(${CMAKE_SOURCE_DIR}/config/cmake/deploy_files.cpp.in deploy_files.cpp @ONLY)

# What the tool shares with mainstay-torture (runtime/lab). It must not use the library of the commands.
mainstay_library(tool_common
  SOURCES commands.cpp configuration.cpp context.cpp doctor/processes.cpp document.cpp local_node.cpp print.cpp programs.cpp
          lab/temporary_cluster.cpp lab/torture_arguments.cpp world.cpp
  DEPENDS mainstay_base mainstay_client mainstay_cluster mainstay_config mainstay_http mainstay_sys
  PRIVATE_DEPENDS mainstay_doctor mainstay_tls mainstay_upgrade CLI11::CLI11 fmt::fmt)
target_compile_definitions(mainstay_tool_common PRIVATE MAINSTAY_VERSION="${PROJECT_VERSION}")

mainstay_library(tool
  SOURCES backup/backup.cpp backup/backup_log.cpp backup/backup_sets.cpp debug/redact.cpp
          lab/bench.cpp records/answers.cpp records/export.cpp records/import.cpp
          records/import_cells.cpp records/import_position.cpp records/import_review.cpp records/import_schema.cpp
          records/import_open.cpp records/import_source.cpp records/import_writer.cpp records/lists.cpp records/purge.cpp
          flow/flow_factors.cpp records/import_findings.cpp records/import_mapping.cpp
          records/purge_archive.cpp records/watch.cpp region/region_compare.cpp restore/restore_history.cpp restore/restore_records.cpp
          restore/restore_rescue.cpp restore/restore_write_back.cpp restore/restore_period.cpp restore/restore_tokens.cpp
  UNOPTIMIZED ${CMAKE_CURRENT_BINARY_DIR}/deploy_files.cpp ${CMAKE_CURRENT_BINARY_DIR}/monitoring.cpp actor/actor_commands.cpp
              actor/actor_new.cpp backup/backup_kit.cpp backup/backup_prune.cpp backup/backup_retire.cpp backup/backup_run.cpp
              backup/kit_page.cpp cli/command_text.cpp cli/command_tree.cpp cli/completion.cpp cli/examples.cpp cli/help.cpp
              cli/help_commands.cpp cli/spelling.cpp cli/usage_error.cpp cluster/alerts.cpp cluster/cluster.cpp cluster/cluster_time.cpp
              cluster/events.cpp cluster/cluster_status.cpp cluster/member_plan.cpp cluster/metrics.cpp cluster/restart.cpp
              cluster/retention.cpp cluster/service.cpp cluster/sla.cpp cluster/safe_stop.cpp cluster/status.cpp cluster/status_tree.cpp
              cluster/tokens.cpp cluster/upgrade.cpp debug/debug_command.cpp deploy/certs.cpp
              deploy/deploy.cpp deploy/deploy_folder.cpp deploy/deploy_host.cpp deploy/deploy_sites.cpp doctor/collect_host.cpp
              doctor/collect_nodes.cpp doctor/conditions_host.cpp doctor/data_directory.cpp doctor/doctor_command.cpp doctor/findings.cpp
              drill/drill.cpp drill/drill_moment.cpp drill/drill_record.cpp drill/drill_region.cpp drill/drill_room.cpp
              drill/drill_site.cpp drill/drill_zone.cpp flow/asked_command.cpp flow/flow.cpp flow/flow_letters.cpp flow/flow_position.cpp
              flow/flow_remap.cpp
              flow/flow_repair.cpp flow/flow_trace.cpp flow/map.cpp held_signals.cpp lab/demo.cpp lab/torture.cpp
              planned_action.cpp records/authors.cpp records/collections.cpp
              records/ledgers.cpp records/operations.cpp records/records.cpp records/transactions.cpp region/conflicts.cpp region/region.cpp
              region/region_pair.cpp region/region_status.cpp restore/restore.cpp restore/restore_open.cpp restore/restore_plan.cpp
              restore/restore_scratch.cpp restore/restore_source.cpp restore/restore_take_over.cpp restore/restore_time.cpp scratch.cpp
              tool.cpp debug/archive.cpp flow/adapter_check.cpp flow/export_preview.cpp flow/flow_notices.cpp flow/flow_status.cpp
              deploy/deploy_arbiter.cpp deploy/deploy_backup.cpp deploy/deploy_backup_care.cpp deploy/deploy_clients.cpp
              deploy/deploy_data.cpp
              deploy/deploy_definitions.cpp deploy/deploy_join.cpp deploy/deploy_rebuild.cpp deploy/deploy_restore.cpp
              deploy/deploy_unsent.cpp deploy/deployed_site.cpp deploy/deployment.cpp deploy/site_client.cpp deploy/toml_edit.cpp
              restore/restore_directory.cpp restore/restore_effects.cpp
              actor/actor_deploy.cpp actor/actor_run.cpp actor/kind_installation.cpp actor/kind_source.cpp actor/local_cluster.cpp
              actor/program_probe.cpp actor/turn_relay.cpp backup/backup_context.cpp cluster/status_summary.cpp
  DEPENDS mainstay_base mainstay_client mainstay_text mainstay_cluster mainstay_config mainstay_http mainstay_sys mainstay_integration
          mainstay_doctor mainstay_upgrade mainstay_tool_common
  PRIVATE_DEPENDS mainstay_actors_services mainstay_integration_api mainstay_backup mainstay_daemon_adapters mainstay_placement
                  mainstay_replica mainstay_store mainstay_tls mainstay_workbook mainstay_answers mainstay_integration_operations
                  mainstay_actor_engine mainstay_actors_service_host CLI11::CLI11 fmt::fmt PkgConfig::ARCHIVE)
target_compile_definitions(mainstay_tool_unoptimized PRIVATE MAINSTAY_DATADIR="${CMAKE_INSTALL_DATADIR}")
target_compile_definitions(mainstay_tool PRIVATE MAINSTAY_QUICK=$<BOOL:${MAINSTAY_QUICK}>)

add_executable(mainstay main.cpp)
target_link_libraries(mainstay PRIVATE mainstay_options mainstay_tool)
mainstay_use_pch(mainstay runtime ${MAINSTAY_PRODUCT_LEVEL})
mainstay_link_first(mainstay base sys record wire store http client text workbook backup integration tool_common tool)
set_target_properties(mainstay PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin"
                                          INSTALL_RPATH "$ORIGIN/../${MAINSTAY_RUNTIME_DIR}" BUILD_WITH_INSTALL_RPATH ON)
install(TARGETS mainstay RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
