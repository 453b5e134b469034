mainstay_test(alerts_test
  SOURCES definition_test.cpp message_test.cpp notifier_test.cpp
  DEPENDS mainstay_alerts)
mainstay_test(alert_channels_test SOURCES channels_test.cpp retries_test.cpp DEPENDS mainstay_alerts mainstay_http)
