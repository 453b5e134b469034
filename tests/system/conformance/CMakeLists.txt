# The Java, .NET and Python clients against real clusters. The stage `clients` first builds the packages and the drivers.
mainstay_system_test(client_conformance_test MODULE tests.system.conformance.conformance_test EACH_CASE LABELS clients)
mainstay_system_test(client_manuals_test MODULE tests.system.conformance.manuals_test EACH_CASE LABELS clients)
