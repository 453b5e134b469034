# The alert rules and the dashboard: whether they are right, and whether each fault raises its alert in a real Prometheus.
mainstay_system_test(system_metrics_rules_test MODULE tests.system.metrics.rules_test LABELS system)
mainstay_system_test(system_metrics_scenarios_test MODULE tests.system.metrics.scenarios_test EACH_CASE LABELS system)
mainstay_system_test(system_metrics_raised_test MODULE tests.system.metrics.raised_test LABELS integration)
mainstay_system_test(system_metrics_history_test MODULE tests.system.metrics.history_test LABELS system)
