mainstay_library(backup
  SOURCES format/age_file.cpp format/age_header.cpp format/catalogue.cpp format/codings.cpp format/crypto.cpp archive/digest.cpp
          storage/directory_storage.cpp evidence.cpp archive/guard.cpp format/keys.cpp format/manifest.cpp format/packing.cpp survey.cpp
          archive/tracked_changes.cpp archive/uploads.cpp storage/watched_storage.cpp storage/storage.cpp restore/rebuild.cpp
          restore/rebuild_plan.cpp restore/rehearsal.cpp repository.cpp archive/retention.cpp format/rows.cpp storage/s3_storage.cpp
          storage/s3_signature.cpp storage/retries.cpp storage/s3_address.cpp storage/s3_client.cpp storage/s3_credentials.cpp
          storage/s3_errors.cpp storage/s3_listing.cpp format/sealed_file.cpp format/segment.cpp format/set.cpp format/set_name.cpp
          storage/sftp_storage.cpp format/short_time.cpp restore/log_time.cpp restore/rescue.cpp
          archive/archiver.cpp archive/session.cpp archive/sets.cpp archive/key_choice.cpp
          restore/last_actions.cpp restore/plan_file.cpp
          archive/mark.cpp lineage.cpp retirement.cpp restore/undone_log.cpp
          archive/scan.cpp predecessor.cpp verification.cpp
  DEPENDS mainstay_base mainstay_sys mainstay_consensus mainstay_record mainstay_remote mainstay_store mainstay_wire
  PRIVATE_DEPENDS mainstay_cluster mainstay_placement mainstay_tls mainstay_upgrade
                  OpenSSL::Crypto PkgConfig::CURL PkgConfig::PUGIXML PkgConfig::ZSTD)
