mainstay_system_test(system_clocks_test MODULE tests.system.clocks.clocks_test EACH_CASE UNSANITIZED LABELS system)
# This case needs the daemon of the previous release.
set_tests_properties(system_clocks_test.a_reset_recovers_a_stored_time_that_is_far_ahead PROPERTIES LABELS released)
