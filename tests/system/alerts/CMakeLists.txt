# Alerts from real nodes, to a real SMTP server and to imitations of the chat services.
mainstay_system_test(system_alerts_test MODULE tests.system.alerts.alerts_test EACH_CASE UNSANITIZED
                     TIMED_CASES a_lost_quorum_is_mailed_within_a_minute a_rolling_restart_is_silent_and_a_lost_node_is_not LABELS system)
mainstay_system_test(system_alerts_nightly_test MODULE tests.system.alerts.nightly_test UNSANITIZED LABELS system)
