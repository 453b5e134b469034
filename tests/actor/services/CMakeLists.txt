mainstay_test(actor_services_test
  SOURCES low_stock_test.cpp region/remote_test.cpp
  DEPENDS mainstay_actors_service_host mainstay_actors_services mainstay_api Boost::json)
mainstay_test(actor_backup_test
  SOURCES backup/accidents_test.cpp backup/differential_test.cpp backup/restore_model_test.cpp
          backup/archiver_test.cpp backup/backup_test.cpp backup/drill_test.cpp backup/model_test.cpp backup/places_test.cpp
          backup/schedule_test.cpp backup/settings_test.cpp service_levels_test.cpp
          ${CMAKE_SOURCE_DIR}/tests/unit/store/store_fixture.cpp backup/lister_test.cpp backup/lineage_model_test.cpp
  DEPENDS mainstay_actors_service_host mainstay_actors_services mainstay_api Boost::json)
mainstay_add_test(full_actor_backup_test COMMAND $<TARGET_FILE:actor_backup_test> LABELS full ENVIRONMENT MAINSTAY_BACKUP=full)
