# Real daemons under kill -9, SIGSTOP, SIGTERM, lost disks and damaged state.
add_executable(forge_state forge_state.cpp)
target_link_libraries(forge_state PRIVATE mainstay_options mainstay_store PkgConfig::LMDB)
mainstay_use_pch(forge_state runtime)
mainstay_system_test(system_faults_test MODULE tests.system.faults.faults_test
  ARGS --forge $<TARGET_FILE:forge_state> --simulator $<TARGET_FILE:mainstay-sim>
  EACH_CASE
  TIMED_CASES killed_leaders a_killed_follower_is_not_missed a_frozen_leader_is_replaced_and_comes_back
              a_drained_leader_hands_over_and_exits_cleanly a_lost_disk_comes_back_as_a_new_member leadership_moves_on_request
              a_member_leaves_and_comes_back
  LABELS system)
# VM snapshots, old disks and new addresses.
mainstay_system_test(system_rollback_test MODULE tests.system.faults.rollback_test EACH_CASE LABELS system)
# Disks that fill up and get room again.
mainstay_system_test(system_disk_test MODULE tests.system.faults.disk_test LABELS system)
# Reads and flushes of the records that wait for the disk.
mainstay_system_test(system_stall_test MODULE tests.system.faults.stall_test LABELS system)
# More writes than a node can apply.
mainstay_system_test(system_overload_test MODULE tests.system.faults.overload_test LABELS system)
