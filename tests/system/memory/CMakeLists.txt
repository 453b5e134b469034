# The checks of memory and threads must be able to fail.
add_executable(planted_faults planted_faults.cpp)
target_link_libraries(planted_faults PRIVATE mainstay_options mainstay_base mainstay_caf)
mainstay_use_pch(planted_faults actors speed)
set(checks Planted)
if(MAINSTAY_SANITIZE STREQUAL "thread")
  set(checks Thread)
elseif(MAINSTAY_SANITIZE MATCHES undefined)
  set(checks Address Undefined)
elseif(MAINSTAY_SANITIZE)
  set(checks Address)
  mainstay_system_test(soak_test MODULE tests.system.memory.soak_test EACH_CASE LABELS system TIMEOUT 600)
  # A sanitized build has no service library for the event service-hangs.
  mainstay_system_test(soak_test.lifetime MODULE tests.system.lifetime ARGS --seed 1 --events 30 --minutes 10 --off service-hangs
                       --no-servers LABELS system TIMEOUT 600)
elseif(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  set(checks Hardened)
endif()
mainstay_system_test(planted_faults_test MODULE tests.system.memory.planted_test ARGS ${checks})
