# What doctor says about real daemons in trouble, and the bundle for debugging.
mainstay_system_test(system_doctor_test MODULE tests.system.doctor.doctor_test EACH_CASE
                     TIMED_CASES silent_about_a_healthy_cluster bundles_beside_running_and_dead_nodes LABELS system)
# The same for the integration hub, and that a node whose adapters hang stops in time.
mainstay_system_test(system_doctor_flows_test MODULE tests.system.doctor.flows_test EACH_CASE
                     TIMED_CASES a_worker_that_hangs_shows_and_does_not_hold_its_node_up a_node_without_a_quorum_stops_cleanly
                     LABELS system)
# And for backups.
mainstay_system_test(system_doctor_backups_test MODULE tests.system.doctor.backups_test LABELS system)
# And for a node that cannot reach an external system.
mainstay_system_test(system_doctor_access_test MODULE tests.system.doctor.access_test LABELS system)
# What one node reports about all nodes.
mainstay_system_test(system_doctor_nodes_test MODULE tests.system.doctor.nodes_test EACH_CASE LABELS system)
