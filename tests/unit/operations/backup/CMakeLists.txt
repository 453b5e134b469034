mainstay_test(backup_test
  SOURCES format/age_file_test.cpp format/codings_test.cpp format/crypto_test.cpp evidence_test.cpp increment_test.cpp format/keys_test.cpp
          format/manifest_test.cpp storage/storage_test.cpp repository_test.cpp storage/s3_signature_test.cpp format/sealed_file_test.cpp
          format/set_test.cpp
  DEPENDS mainstay_backup)
mainstay_test(backup_remote_test
  SOURCES storage/retries_test.cpp storage/s3_address_test.cpp storage/s3_credentials_test.cpp storage/s3_errors_test.cpp
          storage/s3_listing_test.cpp
  DEPENDS mainstay_backup)
mainstay_test(backup_log_test
  SOURCES format/catalogue_test.cpp archive/guard_test.cpp survey_test.cpp storage/watched_storage_test.cpp restore/rebuild_plan_test.cpp
          restore/rebuild_test.cpp archive/retention_test.cpp format/segment_test.cpp
          ${CMAKE_SOURCE_DIR}/tests/unit/replication/store/store_fixture.cpp
          restore/log_time_test.cpp restore/rescue_test.cpp archive/tracked_changes_test.cpp archive/uploads_test.cpp
  DEPENDS mainstay_backup mainstay_store)

# The mutation gate of backups (`./check --mutants`).
set(services ${CMAKE_SOURCE_DIR}/tests/actor/backup)
mainstay_mutation_gate(mainstay-backup-mutants
  LAYERS backup placement store actors_backup
  MUTANTS tests/unit/operations/backup/mutants.def
  SOURCES
    storage/retries_test.cpp storage/s3_errors_test.cpp storage/s3_listing_test.cpp increment_test.cpp restore/rebuild_plan_test.cpp
    restore/rebuild_test.cpp ../../cluster/placement/pause_test.cpp
    ../../replication/store/row_import_test.cpp ../../replication/store/store_fixture.cpp
    ${services}/archiver_test.cpp ${services}/backup_test.cpp ${services}/model_test.cpp restore/rescue_test.cpp archive/guard_test.cpp
    survey_test.cpp ${services}/accidents_test.cpp ${services}/restore_model_test.cpp archive/tracked_changes_test.cpp
    ${services}/drill_test.cpp ${services}/lineage_model_test.cpp
  DEPENDS mainstay_actors_service_host mainstay_api Boost::json)
