mainstay_test(api_test
  SOURCES access_test.cpp ../integration/api/adapters_test.cpp backups_test.cpp balances_test.cpp batch_test.cpp brief_test.cpp changes_test.cpp
          cluster_test.cpp cluster_time_test.cpp retention_test.cpp doctor_test.cpp nodes_test.cpp
          collections_test.cpp contract_test.cpp documents_test.cpp entries_test.cpp ../integration/api/flows_test.cpp history_test.cpp
          index_query_test.cpp ../integration/api/letters_test.cpp operations_test.cpp ../integration/api/reconciliations_test.cpp records_test.cpp
          request_parts_test.cpp service_letters_test.cpp
          services_test.cpp stranger_limits_test.cpp times_test.cpp tokens_test.cpp ../integration/api/trace_test.cpp
          transactions_test.cpp upgrade_test.cpp zones_test.cpp
          audit_list_test.cpp events_test.cpp identity_test.cpp metric_history_test.cpp sla_test.cpp
          conflicts_test.cpp foreign_session_test.cpp region_pages_test.cpp regions_test.cpp
          ../integration/api/flow_picture_test.cpp ../integration/api/letter_groups_test.cpp planned_change_test.cpp record_restore_test.cpp recovery_test.cpp origin_test.cpp
          thread_backlog_test.cpp ../integration/api/purge_test.cpp
  DEPENDS mainstay_api mainstay_rapidcheck Boost::json)
mainstay_test(removal_test SOURCES actor_deletion_test.cpp ../integration/api/erasure_test.cpp DEPENDS mainstay_api Boost::json)
mainstay_test(questions_test
  SOURCES ../integration/api/questions_test.cpp ../integration/api/partial_answers_test.cpp ../integration/api/recall_test.cpp ../integration/api/recall_output_test.cpp ../integration/api/preview_warnings_test.cpp actors_test.cpp
          ../integration/api/trace_actors_test.cpp
  DEPENDS mainstay_actor mainstay_api Boost::json)
