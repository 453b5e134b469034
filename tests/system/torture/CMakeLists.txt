# `mainstay torture` as a user runs it: a short run that must pass, one that must not, and what is left behind. A build with
# sanitizers misses its time limits, and runs tests/system/memory/soak_test.py instead.
mainstay_system_test(system_torture_test MODULE tests.system.torture.torture_test UNSANITIZED EACH_CASE
                     TIMED_CASES a_short_run_passes an_overload_is_shed LABELS system)
mainstay_system_test(system_torture_sites_test MODULE tests.system.torture.sites_test UNSANITIZED EACH_CASE
                     TIMED_CASES a_cluster_survives_the_loss_of_a_zone regions_report_a_lost_write_and_nothing_else LABELS system)
mainstay_system_test(integration_torture_sites_test MODULE tests.system.torture.every_site_fault_test UNSANITIZED EACH_CASE
                     LABELS integration)
