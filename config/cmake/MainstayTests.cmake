# Registers tests with ctest. A test's labels decide in which stage of ./check it runs (.ci/tests.sh). Unless MAINSTAY_STAGES is set,
# plain ctest runs only the tests of plain ./check. The others then need `ctest -C Stages`, and whatever their stage installs.
#
# mainstay_add_test(NAME COMMAND ... [LABELS ...] [ENVIRONMENT ...] [DIRECTORY dir] [TIMEOUT s])
#   Any command. It gets a temporary directory of its own, and exits with 77 if it skipped anything. A test with the label `timed`
#   runs alone. TIMEOUT only ends a test that hangs. Split a test that needs more than the default of five minutes.
#   The default is 15 minutes with the label `integration` or `released`, and four hours with the label `full`.
# mainstay_test(NAME [OPTIMIZED] [SOURCES ...] [DEPENDS ...] [LABELS ...] [TIMEOUT s])
#   One GoogleTest program, registered with ctest as one test. Its own sources are compiled without optimization, which halves their
#   compile time. Use OPTIMIZED for a test that spends more time running than that saves.
# mainstay_system_test(NAME MODULE python.module [EACH_CASE] [TIMED] [TIMED_CASES ...] [UNSANITIZED] [FULL_SIZE variable] [ARGS ...]
#                      [LABELS ...] [TIMEOUT s])
#   A Python module that tests the programs of this build. It receives --build DIR. EACH_CASE registers each method test_<case> of the
#   module as its own test, NAME.<case>. TIMED gives the whole module the label `timed`, and TIMED_CASES gives it to single cases.
#   Timed tests and those with the label `bench` use the production timeouts. All others get patient elections and leases.
#   UNSANITIZED disables the test in a build with sanitizers. FULL_SIZE also registers the test full_NAME, which runs with that
#   environment variable set to "full".
set(MAINSTAY_SMOKE_LIST ${CMAKE_SOURCE_DIR}/tests/smoke.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${MAINSTAY_SMOKE_LIST})
file(STRINGS ${MAINSTAY_SMOKE_LIST} MAINSTAY_SMOKE_TESTS REGEX "^[a-z]")

function(mainstay_add_test NAME)
  cmake_parse_arguments(TEST "" "DIRECTORY;TIMEOUT" "COMMAND;ENVIRONMENT;LABELS" ${ARGN})
  if(NOT TEST_DIRECTORY)
    set(TEST_DIRECTORY ${CMAKE_SOURCE_DIR})
  endif()
  if(NOT TEST_TIMEOUT)
    if("full" IN_LIST TEST_LABELS)
      set(TEST_TIMEOUT 14400)
    elseif(TEST_LABELS MATCHES "integration|released")
      set(TEST_TIMEOUT 900)
    else()
      set(TEST_TIMEOUT 300)
    endif()
  endif()
  math(EXPR TEST_TIMEOUT "${TEST_TIMEOUT} * ${MAINSTAY_TEST_SLOWNESS}")
  if(NAME IN_LIST MAINSTAY_SMOKE_TESTS)
    list(APPEND TEST_LABELS smoke)
  endif()
  list(APPEND TEST_ENVIRONMENT MAINSTAY_TEST_SLOWNESS=${MAINSTAY_TEST_SLOWNESS})
  set(on_request "")
  if(NOT MAINSTAY_STAGES AND NOT "smoke" IN_LIST TEST_LABELS
     AND TEST_LABELS MATCHES "system|timed|integration|released|lifetime|full|clients")
    set(on_request CONFIGURATIONS Stages)
  endif()
  add_test(NAME ${NAME} COMMAND ${CMAKE_SOURCE_DIR}/.ci/isolate ${TEST_COMMAND} WORKING_DIRECTORY ${TEST_DIRECTORY} ${on_request})
  set_tests_properties(${NAME} PROPERTIES TIMEOUT ${TEST_TIMEOUT} LABELS "${TEST_LABELS}" ENVIRONMENT "${TEST_ENVIRONMENT}"
                                          SKIP_RETURN_CODE 77
                                          ENVIRONMENT_MODIFICATION PATH=path_list_append:${CMAKE_SOURCE_DIR}/build/tools)
  if("timed" IN_LIST TEST_LABELS)
    set_tests_properties(${NAME} PROPERTIES RUN_SERIAL TRUE)
  endif()
endfunction()

function(mainstay_test NAME)
  cmake_parse_arguments(ARG "NO_MAIN;OPTIMIZED" "TIMEOUT" "SOURCES;DEPENDS;LABELS;ARGS" ${ARGN})
  add_executable(${NAME} ${ARG_SOURCES})
  target_include_directories(${NAME} PRIVATE ${CMAKE_SOURCE_DIR})
  target_link_libraries(${NAME} PRIVATE mainstay_options ${ARG_DEPENDS} GTest::gmock)
  if(NOT ARG_NO_MAIN)
    target_link_libraries(${NAME} PRIVATE GTest::gtest_main)
  endif()
  if(ARG_OPTIMIZED)
    mainstay_use_pch(${NAME} runtime size)
  elseif(ARG_DEPENDS MATCHES "mainstay_actors_" AND NOT ARG_DEPENDS MATCHES "mainstay_actors_adapters_")
    mainstay_use_pch(${NAME} actors_test)
  else()
    mainstay_use_pch(${NAME} runtime_test)
  endif()
  # The same cases each time; the program started by hand draws new ones.
  math(EXPR cases "100 / ${MAINSTAY_TEST_SLOWNESS}")
  mainstay_add_test(${NAME} COMMAND $<TARGET_FILE:${NAME}> ${ARG_ARGS} LABELS ${ARG_LABELS} TIMEOUT ${ARG_TIMEOUT}
                    ENVIRONMENT "RC_PARAMS=seed=1 max_success=${cases}")
endfunction()

# Sets OUT to the names of the test methods in a Python module, without their prefix test_.
function(mainstay_cases_of MODULE OUT)
  string(REPLACE . / path ${MODULE})
  set(path ${CMAKE_SOURCE_DIR}/${path}.py)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} source)
  string(REGEX MATCHALL "\n    def test_[A-Za-z0-9_]+" cases "${source}")
  list(TRANSFORM cases REPLACE "\n    def test_" "")
  if(NOT cases)
    message(FATAL_ERROR "${MODULE} defines no test method")
  endif()
  set(${OUT} ${cases} PARENT_SCOPE)
endfunction()

# Registers one test for mainstay_system_test, whose ARG_ variables it reads. Further arguments are passed to the module.
function(mainstay_add_system_test NAME TIMED)
  set(python python3)
  if(ARG_LABELS MATCHES "integration|lifetime")
    set(python /usr/bin/python3) # Debian's modules (drivers of databases and brokers) are there for Debian's Python only
  endif()
  set(command ${python} -B -m ${ARG_MODULE} --build ${CMAKE_BINARY_DIR} ${ARG_ARGS} ${ARGN})
  set(timing ENVIRONMENT LAB_PATIENT=1)
  if(TIMED)
    set(timing ENVIRONMENT LAB_PATIENT=0 LABELS timed)
  elseif("bench" IN_LIST ARG_LABELS)
    set(timing ENVIRONMENT LAB_PATIENT=0)
  endif()
  mainstay_add_test(${NAME} COMMAND ${command} ${timing} LABELS ${ARG_LABELS} TIMEOUT ${ARG_TIMEOUT})
  if(ARG_FULL_SIZE)
    mainstay_add_test(full_${NAME} COMMAND ${command} ${timing} LABELS full ENVIRONMENT ${ARG_FULL_SIZE}=full)
  endif()
  if(ARG_UNSANITIZED AND MAINSTAY_SANITIZE)
    set_tests_properties(${NAME} PROPERTIES DISABLED TRUE)
  endif()
endfunction()

function(mainstay_system_test NAME)
  cmake_parse_arguments(ARG "EACH_CASE;TIMED;UNSANITIZED" "FULL_SIZE;MODULE;TIMEOUT" "ARGS;LABELS;TIMED_CASES" ${ARGN})
  set(cases "")
  if(ARG_EACH_CASE)
    mainstay_cases_of(${ARG_MODULE} cases)
  else()
    mainstay_add_system_test(${NAME} ${ARG_TIMED})
  endif()
  foreach(case IN LISTS ARG_TIMED_CASES)
    if(NOT case IN_LIST cases)
      message(FATAL_ERROR "${NAME} has no case ${case}. TIMED_CASES needs EACH_CASE and a method test_${case}.")
    endif()
  endforeach()
  foreach(case IN LISTS cases)
    set(timed ${ARG_TIMED})
    if(case IN_LIST ARG_TIMED_CASES)
      set(timed TRUE)
    endif()
    mainstay_add_system_test(${NAME}.${case} ${timed} -k *.test_${case})
  endforeach()
endfunction()
