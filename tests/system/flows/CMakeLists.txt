# The flows of the integration hub on the sample plant. The full sizes are run by hand (docs/testing.md).
foreach(topic business refusal reconcile regions)
  mainstay_system_test(flows_${topic}_test MODULE tests.system.flows.${topic}_test LABELS system)
endforeach()
mainstay_system_test(flows_faults_test MODULE tests.system.flows.faults_test EACH_CASE TIMED_CASES the_node_of_an_adapter_dies
                     LABELS system)
mainstay_system_test(flows_backfill_test MODULE tests.system.flows.backfill_test EACH_CASE
                     TIMED_CASES what_is_new_does_not_wait_for_what_is_old LABELS system)
mainstay_system_test(flows_volume_test MODULE tests.system.flows.volume_test TIMED LABELS system)
mainstay_system_test(flows_crash_test MODULE tests.system.flows.crash_test LABELS system)
