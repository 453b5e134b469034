# That the measuring commands run, against the peers that are there; their figures mean nothing here.
mainstay_system_test(bench_figures_test MODULE tests.system.compare.figures_test LABELS bench)
if(MAINSTAY_BENCH)  # whose targets are made after the tests
  mainstay_system_test(system_compare_test MODULE tests.system.compare.compare_test EACH_CASE
                       TIMED_CASES the_report_has_every_row_of_mainstay_alone LABELS bench system)
  mainstay_system_test(system_compare_alone_test MODULE tests.system.compare.alone_test EACH_CASE
                       TIMED_CASES restarts_are_distributions actors_have_a_figure_for_each_target builds_are_compared_in_every_row
                       LABELS bench system)
  mainstay_system_test(system_compare_recovery_test MODULE tests.system.compare.recovery_test LABELS bench system)
  mainstay_system_test(integration_compare_test MODULE tests.system.compare.compare_test ARGS --peers postgres galera
                       LABELS bench integration)
  mainstay_system_test(integration_recovery_test MODULE tests.system.compare.recovery_test ARGS --systems Mainstay etcd PostgreSQL
                       LABELS bench integration)
  mainstay_system_test(integration_sites_test MODULE tests.system.compare.sites_test LABELS bench integration)
endif()
