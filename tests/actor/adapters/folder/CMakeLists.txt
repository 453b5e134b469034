mainstay_test(adapter_folder_test
  SOURCES archive_test.cpp arrival_order_test.cpp folder_source_test.cpp guarded_folder_test.cpp names_test.cpp sftp_folder_test.cpp
          folder_files_test.cpp
  DEPENDS mainstay_actors_adapters_folder PkgConfig::TOMLPLUSPLUS)
