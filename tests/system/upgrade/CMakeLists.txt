mainstay_system_test(system_upgrade_test MODULE tests.system.upgrade.upgrade_test UNSANITIZED EACH_CASE
                     TIMED_CASES all_nodes_go_to_the_release_and_stay a_release_that_is_slower_goes_back
                                 a_release_that_is_as_fast_is_not_taken_for_slower people_take_it_back
                     LABELS system slow)
mainstay_system_test(system_versions_test MODULE tests.system.upgrade.versions_test UNSANITIZED LABELS released)
mainstay_system_test(system_exercise_test MODULE tests.system.upgrade.exercise_test UNSANITIZED EACH_CASE
                     TIMED_CASES nodes_go_over_back_and_over_again_then_mix LABELS system slow)
mainstay_system_test(system_upgrade_manual_test MODULE tests.system.upgrade.manual_test UNSANITIZED LABELS system slow)
mainstay_system_test(system_upgrade_regions_test MODULE tests.system.upgrade.regions_test UNSANITIZED EACH_CASE LABELS system)
mainstay_system_test(released_journey_test MODULE tests.system.upgrade.released_journey_test LABELS released)
mainstay_system_test(released_pair_test MODULE tests.system.upgrade.released_pair_test LABELS released)
mainstay_system_test(released_rollback_test MODULE tests.system.upgrade.released_rollback_test LABELS released)
mainstay_system_test(released_tool_test MODULE tests.system.upgrade.released_tool_test EACH_CASE LABELS released)
# These take longest, so they start first even when ctest has no times of an earlier run.
set_tests_properties(system_exercise_test.a_release_that_forgets_fails_it system_upgrade_manual_test
                     system_upgrade_test.a_release_that_applies_wrongly_when_most_nodes_run_it_goes_back PROPERTIES COST 100)
