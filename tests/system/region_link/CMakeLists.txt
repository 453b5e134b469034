# The link between two real regions: writes in both, cuts, conflicts, wrong peers, and the arbiter.
mainstay_system_test(system_region_link_test MODULE tests.system.region_link.link_test EACH_CASE LABELS system)
mainstay_system_test(system_region_link_manual_test MODULE tests.system.region_link.manual_test EACH_CASE LABELS system)
