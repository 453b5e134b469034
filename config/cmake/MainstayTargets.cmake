# mainstay_library(NAME [SOURCES ...] [DEPENDS ...] [PRIVATE_DEPENDS ...])
#   One static library per folder. NAME is the folder's layer name (base, consensus, actors_kit ...), the target mainstay_<NAME>,
#   for users of the package mainstay::<NAME>. Includes are written from the top of the tree: "runtime/base/result.hpp".
# mainstay_fuzzer(NAME [SOURCES ...] [DEPENDS ...])
#   One libFuzzer program (only with MAINSTAY_FUZZ); ctest runs it for a short while, on the corpus in corpus/<NAME> if there is one.
# mainstay_mutants_library(TARGET LAYERS ... [SOURCES ...])
#   The sources of these layers, and these, compiled once more with the planted bugs in them; built only for who links it.
# mainstay_mutation_gate(NAME LAYERS ... MUTANTS file.def SOURCES ... DEPENDS ...)
#   A program that proves GoogleTest tests: each bug of the list, planted in these layers, must make one fail. Built only when asked for.
set(MAINSTAY_INSTALL_TARGETS "" CACHE INTERNAL "")

# Everything that is generated from schemas; clang-tidy needs it before it can read the sources.
add_custom_target(mainstay_generated)
add_custom_target(mainstay_fuzzers)

# One precompiled header a kind of target, shared by all of that kind: the outside headers that nearly each of them includes anyway. Our own
# are left out, so that a change to one rebuilds only who uses it. The flags must be those of the users, hence -fPIE for programs.
set(MAINSTAY_STD_HEADERS <algorithm> <array> <chrono> <functional> <map> <memory> <optional> <string> <string_view> <unordered_map>
                         <utility> <variant> <vector>)

# Instrumented builds keep their own level: the thread sanitizer is too slow without optimization.
set(MAINSTAY_TEST_OPTIMIZATION -O0)
if(MAINSTAY_SANITIZE OR MAINSTAY_COVERAGE)
  set(MAINSTAY_TEST_OPTIMIZATION "")
endif()

function(mainstay_pch KIND)
  cmake_parse_arguments(ARG "PROGRAM" "" "HEADERS;DEPENDS" ${ARGN})
  if(NOT MAINSTAY_PCH)
    return()
  endif()
  set(target mainstay_pch_${KIND})
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${CMAKE_SOURCE_DIR}/config/cmake/pch.cpp)
  target_link_libraries(${target} PRIVATE mainstay_options ${ARG_DEPENDS})
  if(ARG_PROGRAM)
    set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    target_compile_options(${target} PRIVATE -fPIE ${MAINSTAY_TEST_OPTIMIZATION})
  endif()
  target_precompile_headers(${target} PRIVATE ${MAINSTAY_STD_HEADERS} ${ARG_HEADERS})
endfunction()

function(mainstay_use_pch TARGET KIND)
  if(MAINSTAY_PCH)
    target_precompile_headers(${TARGET} REUSE_FROM mainstay_pch_${KIND})
  endif()
endfunction()

mainstay_pch(runtime HEADERS <tl/expected.hpp> DEPENDS tl::expected)
mainstay_pch(actors HEADERS <tl/expected.hpp> <caf/all.hpp> DEPENDS tl::expected mainstay_caf)
if(MAINSTAY_TESTS)
  mainstay_pch(runtime_test PROGRAM HEADERS <tl/expected.hpp> <gmock/gmock.h> <gtest/gtest.h> DEPENDS tl::expected GTest::gmock)
  mainstay_pch(actors_test PROGRAM HEADERS <tl/expected.hpp> <gmock/gmock.h> <gtest/gtest.h> <caf/all.hpp>
               DEPENDS tl::expected GTest::gmock mainstay_caf)
endif()

function(mainstay_library NAME)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPENDS;PRIVATE_DEPENDS" ${ARGN})
  set(target mainstay_${NAME})
  if(ARG_SOURCES)
    add_library(${target} STATIC ${ARG_SOURCES})
    set(scope PUBLIC)
    target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:mainstay_options> ${ARG_PRIVATE_DEPENDS})
    # Adapters are plain classes, without actors.
    if(NAME MATCHES "^actors_" AND NOT NAME MATCHES "^actors_adapters_")
      mainstay_use_pch(${target} actors)
    else()
      mainstay_use_pch(${target} runtime)
    endif()
  else()
    add_library(${target} INTERFACE)
    set(scope INTERFACE)
  endif()
  target_include_directories(${target} ${scope} $<BUILD_INTERFACE:${CMAKE_SOURCE_DIR}> $<BUILD_INTERFACE:${CMAKE_BINARY_DIR}>
                                                $<INSTALL_INTERFACE:include/mainstay>)
  target_link_libraries(${target} ${scope} ${ARG_DEPENDS})
  target_compile_features(${target} ${scope} cxx_std_20) # for those who use the installed package
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${NAME})
  add_library(mainstay::${NAME} ALIAS ${target})
  set(MAINSTAY_INSTALL_TARGETS "${MAINSTAY_INSTALL_TARGETS};${target}" CACHE INTERNAL "")
endfunction()

function(mainstay_fuzzer NAME)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPENDS" ${ARGN})
  if(NOT MAINSTAY_FUZZ)
    return()
  endif()
  add_executable(${NAME} ${ARG_SOURCES})
  target_link_libraries(${NAME} PRIVATE mainstay_options ${ARG_DEPENDS} -fsanitize=fuzzer)
  add_dependencies(mainstay_fuzzers ${NAME})
  # New finds go to the build directory; the corpus in the tree is read only.
  set(found ${CMAKE_CURRENT_BINARY_DIR}/found/${NAME})
  file(MAKE_DIRECTORY ${found})
  set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${NAME})
  if(NOT IS_DIRECTORY ${corpus})
    set(corpus "")
  endif()
  add_test(NAME fuzz_${NAME} COMMAND ${NAME} -max_total_time=10 -seed=1 -rss_limit_mb=1024 -artifact_prefix=${found}/crash- ${found}
                                     ${corpus})
  set_tests_properties(fuzz_${NAME} PROPERTIES TIMEOUT 120 LABELS fuzz)
endfunction()

function(mainstay_mutants_library TARGET)
  cmake_parse_arguments(ARG "" "" "LAYERS;SOURCES" ${ARGN})
  set(sources ${ARG_SOURCES})
  set(libraries "")
  foreach(layer ${ARG_LAYERS})
    get_target_property(directory mainstay_${layer} SOURCE_DIR)
    get_target_property(layer_sources mainstay_${layer} SOURCES)
    list(FILTER layer_sources EXCLUDE REGEX "^/") # generated ones hold no planted bug: the layer itself has them
    list(TRANSFORM layer_sources PREPEND ${directory}/)
    list(APPEND sources ${layer_sources})
    get_target_property(layer_libraries mainstay_${layer} LINK_LIBRARIES)
    list(APPEND libraries ${layer_libraries})
  endforeach()
  list(REMOVE_DUPLICATES libraries)
  foreach(layer ${ARG_LAYERS})
    list(REMOVE_ITEM libraries mainstay_${layer})
  endforeach()
  add_library(${TARGET} STATIC EXCLUDE_FROM_ALL ${sources})
  target_compile_definitions(${TARGET} PUBLIC MAINSTAY_MUTANTS=1)
  target_include_directories(${TARGET} PUBLIC ${CMAKE_SOURCE_DIR})
  target_link_libraries(${TARGET} PUBLIC ${libraries})
endfunction()

function(mainstay_mutation_gate NAME)
  cmake_parse_arguments(ARG "" "MUTANTS" "LAYERS;SOURCES;DEPENDS" ${ARGN})
  mainstay_mutants_library(${NAME}-layers LAYERS ${ARG_LAYERS})
  add_executable(${NAME} EXCLUDE_FROM_ALL ${ARG_SOURCES})
  target_compile_definitions(${NAME} PRIVATE MAINSTAY_MUTANTS_LIST="${ARG_MUTANTS}")
  # The layers with the bugs first: what they define is taken from them.
  target_link_libraries(${NAME} PRIVATE mainstay_options mainstay_mutation_gate ${NAME}-layers ${ARG_DEPENDS} GTest::gmock)
endfunction()
