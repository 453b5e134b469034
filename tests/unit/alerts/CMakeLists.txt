mainstay_test(alerts_test
  SOURCES definition_test.cpp message_test.cpp notifier_test.cpp
  DEPENDS mainstay_alerts)
