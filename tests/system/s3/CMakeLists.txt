# Backups in a bucket, against a stand-in that judges signatures, and a server of others.
add_executable(s3_check s3_check.cpp)
target_include_directories(s3_check PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(s3_check PRIVATE mainstay_options mainstay_backup GTest::gmock GTest::gtest_main)
mainstay_use_pch(s3_check runtime)
mainstay_stage_programs(s3_check)

mainstay_system_test(system_s3 MODULE tests.system.s3.s3_test ARGS stand-in LABELS system)
mainstay_system_test(system_s3_s3rver MODULE tests.system.s3.s3_test ARGS s3rver LABELS system counterpart)
mainstay_system_test(system_s3_manual_test MODULE tests.system.s3.manual_test LABELS system)
mainstay_system_test(system_s3_real_servers_test MODULE tests.system.s3.real_servers_test LABELS integration)
