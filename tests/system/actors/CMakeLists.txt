add_executable(probe_actor probe_actor.cpp)
target_link_libraries(probe_actor PRIVATE mainstay_options mainstay_actor)
target_compile_options(probe_actor PRIVATE -g) # Its failures must name their lines.
mainstay_system_test(system_actors_test MODULE tests.system.actors.actors_test EACH_CASE LABELS system
                     TIMED_CASES events_move_a_shard_and_deliver_its_mail)
mainstay_system_test(system_actor_callers_test MODULE tests.system.actors.callers_test EACH_CASE LABELS system)
if(MAINSTAY_SANITIZE) # Such a build does not limit the memory of workers.
  set_tests_properties(system_actors_test.a_broken_cpp_worker_costs_one_call system_actors_test.a_broken_python_worker_costs_one_call
                       PROPERTIES DISABLED TRUE)
endif()
if(NOT MAINSTAY_SANITIZE AND NOT MAINSTAY_COVERAGE AND NOT MAINSTAY_MUTANTS AND NOT MAINSTAY_FUZZ)
  mainstay_system_test(system_actors_manual_test MODULE tests.system.actors.manual_test EACH_CASE LABELS system
                       TIMED_CASES a_call_waits_for_a_kind_that_was_just_deployed)
  set_tests_properties(system_actors_manual_test.cpp_project system_actors_manual_test.cpp_page
                       PROPERTIES FIXTURES_REQUIRED installed_package)
endif()
mainstay_add_test(actors_python_library_test COMMAND python3 -B -m unittest tests.system.actors.library_test)
add_executable(script_actor script_actor.cpp)
target_link_libraries(script_actor PRIVATE mainstay_options mainstay_actor_sandbox)
mainstay_use_pch(script_actor runtime)
mainstay_stage_programs(script_actor)
mainstay_system_test(system_actors_agreement_test MODULE tests.system.actors.agreement_test EACH_CASE LABELS system)
mainstay_system_test(system_actors_code_test MODULE tests.system.actors.code_test EACH_CASE LABELS system)
mainstay_system_test(system_actors_deploy_test MODULE tests.system.actors.deploy_test EACH_CASE LABELS system)
mainstay_system_test(system_actors_run_test MODULE tests.system.actors.run_test EACH_CASE LABELS system)
mainstay_test(actor_groups_test SOURCES group_test.cpp DEPENDS mainstay_actor_engine mainstay_actor_sandbox
              DEFINITIONS PROBE_ACTOR="$<TARGET_FILE:probe_actor>")
add_dependencies(actor_groups_test probe_actor)
