mainstay_test(actor_service_host_test
  SOURCES definition_test.cpp sandbox_test.cpp service_host_test.cpp supervision_test.cpp events_test.cpp children_test.cpp
          durable_actors_test.cpp access_check_test.cpp
  DEPENDS mainstay_actors_sandbox mainstay_actors_service_host mainstay_api Boost::json)

mainstay_mutation_gate(mainstay-fence-mutants
  LAYERS actors_service_host
  MUTANTS tests/actor/service_host/mutants.def
  SOURCES supervision_test.cpp
  DEPENDS mainstay_api Boost::json)
