# mainstay_library(NAME [SOURCES ...] [UNOPTIMIZED ...] [COLD ...] [DEPENDS ...] [PRIVATE_DEPENDS ...])
#   One static library per folder. NAME is the folder's layer name (base, consensus, actors_kit ...), the target mainstay_<NAME>,
#   for users of the package mainstay::<NAME>. Includes are written from the top of the tree: "runtime/base/result.hpp".
#   UNOPTIMIZED lists further sources, which never handle bulk data (MainstayOptimization.cmake). COLD lists further sources of a
#   request layer, which ordinary reads and writes do not pass through. Only the quick build leaves these unoptimized.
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

function(mainstay_library NAME)
  cmake_parse_arguments(ARG "" "" "SOURCES;UNOPTIMIZED;COLD;DEPENDS;PRIVATE_DEPENDS" ${ARGN})
  if(MAINSTAY_QUICK)
    list(APPEND ARG_UNOPTIMIZED ${ARG_COLD})
  else()
    list(APPEND ARG_SOURCES ${ARG_COLD})
  endif()
  set(target mainstay_${NAME})
  if(ARG_SOURCES)
    add_library(${target} STATIC ${ARG_SOURCES})
    set(scope PUBLIC)
    target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:mainstay_options> ${ARG_PRIVATE_DEPENDS})
    set(kind runtime)
    if(NAME STREQUAL "tool")
      set(kind tool)
    elseif(NAME MATCHES "^actors_" AND NOT NAME MATCHES "^actors_adapters_") # Adapters are plain classes, without actors.
      set(kind actors)
    endif()
    if(NAME IN_LIST MAINSTAY_REQUEST_LAYERS)
      mainstay_use_pch(${target} ${kind} speed)
    else()
      mainstay_use_pch(${target} ${kind} ${MAINSTAY_PRODUCT_LEVEL})
    endif()
    if(ARG_UNOPTIMIZED)
      add_library(${target}_unoptimized OBJECT ${ARG_UNOPTIMIZED})
      target_link_libraries(${target}_unoptimized PRIVATE mainstay_options ${ARG_DEPENDS} ${ARG_PRIVATE_DEPENDS})
      mainstay_use_pch(${target}_unoptimized ${kind})
      target_sources(${target} PRIVATE $<TARGET_OBJECTS:${target}_unoptimized>)
    endif()
  else()
    add_library(${target} INTERFACE)
    set(scope INTERFACE)
  endif()
  target_include_directories(${target} ${scope} $<BUILD_INTERFACE:${CMAKE_SOURCE_DIR}> $<BUILD_INTERFACE:${CMAKE_BINARY_DIR}>
                                                $<INSTALL_INTERFACE:include/mainstay>)
  target_link_libraries(${target} ${scope} ${ARG_DEPENDS})
  target_compile_features(${target} ${scope} cxx_std_20) # Installed headers stay valid C++20, for code written against a release.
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
  # In programs of this size, the entropic schedule takes more time than the parsers.
  add_test(NAME fuzz_${NAME} COMMAND ${NAME} -max_total_time=10 -seed=1 -entropic=0 -rss_limit_mb=1024 -artifact_prefix=${found}/crash-
                                     ${found} ${corpus})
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
  # The layers with the bugs first: what they define is taken from them. The C++ library precedes the layers without the bugs, because
  # the linker would otherwise take one of their objects for its copy of a std::string method.
  target_link_libraries(${NAME} PRIVATE mainstay_options mainstay_mutation_gate ${NAME}-layers -lstdc++ ${ARG_DEPENDS} GTest::gmock)
endfunction()
