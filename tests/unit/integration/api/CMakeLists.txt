mainstay_test(hub_routes_test
  SOURCES adapters_test.cpp erasure_test.cpp flow_picture_test.cpp flows_test.cpp hub_application_test.cpp letter_groups_test.cpp
          letters_test.cpp preview_warnings_test.cpp purge_test.cpp reconciliations_test.cpp trace_actors_test.cpp trace_test.cpp
  DEPENDS mainstay_actor mainstay_integration_api Boost::json)
mainstay_test(questions_test
  SOURCES partial_answers_test.cpp questions_test.cpp recall_output_test.cpp recall_test.cpp
  DEPENDS mainstay_integration_api Boost::json)
