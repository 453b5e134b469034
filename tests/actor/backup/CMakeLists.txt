mainstay_test(actor_backup_test
  SOURCES accidents_test.cpp differential_test.cpp restore_model_test.cpp archiver_test.cpp backup_test.cpp drill_test.cpp model_test.cpp
          repositories_test.cpp schedule_test.cpp settings_test.cpp
          ${CMAKE_SOURCE_DIR}/tests/unit/replication/store/store_fixture.cpp lister_test.cpp
          lineage_model_test.cpp upkeep_test.cpp repository_access_test.cpp verifier_test.cpp
  DEPENDS mainstay_actors_backup mainstay_actors_service_host mainstay_api mainstay_integration_operations Boost::json
  FULL_SIZE MAINSTAY_BACKUP=full)
