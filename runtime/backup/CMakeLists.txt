mainstay_library(backup
  SOURCES format/age_file.cpp format/age_header.cpp format/catalogue.cpp format/codings.cpp format/crypto.cpp archive/digest.cpp
          places/directory_place.cpp evidence.cpp archive/guard.cpp format/keys.cpp format/manifest.cpp format/packing.cpp survey.cpp
          archive/tracked_changes.cpp archive/uploads.cpp places/watched_place.cpp places/place.cpp restore/rebuild.cpp
          restore/rebuild_plan.cpp restore/rehearsal.cpp repository.cpp archive/retention.cpp format/rows.cpp places/s3_place.cpp
          places/s3_signature.cpp places/place_retries.cpp places/s3_address.cpp places/s3_client.cpp places/s3_credentials.cpp
          places/s3_errors.cpp places/s3_listing.cpp format/sealed_file.cpp format/segment.cpp format/set.cpp format/set_name.cpp
          places/sftp_place.cpp format/short_time.cpp restore/log_time.cpp restore/rescue.cpp
          archive/archiver.cpp archive/session.cpp archive/sets.cpp archive/key_choice.cpp
          restore/last_actions.cpp restore/plan_file.cpp
          archive/mark.cpp lineage.cpp restore/new_adapter.cpp retirement.cpp restore/undone_log.cpp
  DEPENDS mainstay_base mainstay_sys mainstay_consensus mainstay_record mainstay_remote mainstay_store mainstay_wire
  PRIVATE_DEPENDS mainstay_cluster mainstay_integration mainstay_placement mainstay_upgrade
                  OpenSSL::Crypto PkgConfig::PUGIXML PkgConfig::ZSTD)
