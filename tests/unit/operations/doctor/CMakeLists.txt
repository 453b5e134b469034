mainstay_test(diagnosis_test
  SOURCES action_plan_test.cpp collect_test.cpp diagnosis_test.cpp runbooks_test.cpp survey_test.cpp
          conditions_zones_test.cpp zones_test.cpp conditions_cluster_test.cpp conditions_work_test.cpp
  DEPENDS mainstay_doctor)
