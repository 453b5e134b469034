# The flows of the integration hub on the sample plant.
mainstay_system_test(flows_business_test MODULE tests.system.flows.business_test FULL_SIZE MAINSTAY_FLOWS LABELS system)
foreach(topic refusal reconcile regions gateway engineer delivery remap)
  mainstay_system_test(flows_${topic}_test MODULE tests.system.flows.${topic}_test LABELS system)
endforeach()
mainstay_system_test(flows_faults_test MODULE tests.system.flows.faults_test EACH_CASE TIMED_CASES the_node_of_an_adapter_dies
                     LABELS system)
mainstay_system_test(flows_backfill_test MODULE tests.system.flows.backfill_test EACH_CASE
                     TIMED_CASES what_is_new_does_not_wait_for_what_is_old LABELS system)
mainstay_system_test(flows_volume_test MODULE tests.system.flows.volume_test TIMED FULL_SIZE MAINSTAY_FLOWS LABELS system)
mainstay_system_test(flows_crash_test MODULE tests.system.flows.crash_test FULL_SIZE MAINSTAY_FLOWS LABELS system)
mainstay_system_test(flows_purge_test MODULE tests.system.flows.purge_test UNSANITIZED LABELS system slow TIMEOUT 1800)
