# The adapters on folders, and backups, against a real server.
add_executable(sftp_check sftp_check.cpp sftp_storage_check.cpp)
target_include_directories(sftp_check PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(sftp_check PRIVATE mainstay_options mainstay_actors_adapters_file mainstay_backup PkgConfig::TOMLPLUSPLUS GTest::gmock
                                         GTest::gtest_main)
mainstay_use_pch(sftp_check runtime)
mainstay_stage_programs(sftp_check)

mainstay_system_test(system_sftp
  MODULE tests.system.sftp.sftp_server
  LABELS system slow counterpart)
