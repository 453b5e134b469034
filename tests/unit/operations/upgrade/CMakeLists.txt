mainstay_test(upgrade_test
  SOURCES answers_test.cpp installation_test.cpp judge_test.cpp plan_test.cpp releases_test.cpp
  DEPENDS mainstay_upgrade)
