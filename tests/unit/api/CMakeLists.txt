# The fixture serves the hub's routes too, as a node does.
mainstay_test(api_test
  SOURCES access_test.cpp actor_deletion_test.cpp actors_test.cpp application_test.cpp audit_list_test.cpp backups_test.cpp
          balances_test.cpp batch_test.cpp brief_test.cpp changes_test.cpp cluster_test.cpp cluster_time_test.cpp collections_test.cpp
          conflicts_test.cpp contract_test.cpp doctor_test.cpp documents_test.cpp entries_test.cpp events_test.cpp
          foreign_session_test.cpp history_test.cpp identity_test.cpp index_query_test.cpp metric_history_test.cpp nodes_test.cpp
          operations_test.cpp origin_test.cpp planned_change_test.cpp record_restore_test.cpp records_test.cpp recovery_test.cpp
          region_pages_test.cpp regions_test.cpp request_parts_test.cpp retention_test.cpp service_letters_test.cpp services_test.cpp
          sla_test.cpp stranger_limits_test.cpp thread_backlog_test.cpp times_test.cpp tokens_test.cpp transactions_test.cpp
          upgrade_test.cpp zones_test.cpp
  DEPENDS mainstay_actor mainstay_integration_api mainstay_rapidcheck Boost::json)
