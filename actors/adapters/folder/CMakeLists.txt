mainstay_library(actors_adapters_folder
  SOURCES archive.cpp arrival_order.cpp folder.cpp folder_settings.cpp folder_sink.cpp folder_source.cpp
          guarded_folder.cpp local_folder.cpp mounts.cpp
          names.cpp sftp_folder.cpp folder_files.cpp folder_doubts.cpp folder_adapter.cpp folder_capabilities.cpp
  DEPENDS mainstay_base mainstay_sys mainstay_config mainstay_actors_adapters_common mainstay_integration mainstay_remote)
