# A real HAProxy, with config/examples/haproxy.cfg, in front of three nodes.
mainstay_system_test(system_balancer_test MODULE tests.system.balancer.balancer_test LABELS system)
mainstay_system_test(system_balancer_regions_test MODULE tests.system.balancer.regions_test LABELS system)
