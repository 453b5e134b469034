# How much each target is optimized, and which precompiled header it uses. The optimizer takes most of the build time, so the default build
# type has three levels. In other build types, such as the packages' Release, the whole product has the level of that type.
#
#   speed  the layers that every request passes through
#   size   the rest of the product, including adapters, imports and backups
#   none   tests, and the tool's commands that handle no bulk data
#
# The quick build (MAINSTAY_QUICK) optimizes only the request layers, and only for size, which is the cheapest kind of optimization. It also
# has no debug information, and larger units.
set(MAINSTAY_REQUEST_LAYERS base sys consensus record wire store replica requests tls http metrics api
                            actors_kit actors_storage actors_peer_link actors_replica actors_gateway)

if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo")
  set(MAINSTAY_FLAGS_none -O0 -U_FORTIFY_SOURCE -fplt) # Fortification needs the optimizer. clang is faster without -fno-plt.
  set(MAINSTAY_FLAGS_size -Os)
  if(MAINSTAY_SANITIZE AND NOT MAINSTAY_SANITIZE STREQUAL "address") # The soak tests use that sanitizer alone, and need the speed.
    set(MAINSTAY_FLAGS_size -O0) # Instrumented code takes much longer to optimize.
  endif()
endif()

set(MAINSTAY_PRODUCT_LEVEL size)
if(MAINSTAY_QUICK)
  set(MAINSTAY_PRODUCT_LEVEL none)
  set(MAINSTAY_FLAGS_speed -Oz)
  string(APPEND CMAKE_CXX_FLAGS_RELWITHDEBINFO " -g0")
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0) # Each target is one unit, unless it sets its own size.
  add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:--param=ggc-min-heapsize=524288>) # Most units then collect no garbage.
  if(MAINSTAY_PCH AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(MAINSTAY_PCH_TEMPLATES ${CMAKE_CURRENT_LIST_DIR}/pch_templates.hpp) # mainstay_base defines the instances that it declares.
  endif()
endif()

# mainstay_split_units(TARGET) divides a large library of the quick build evenly into units, in the order of its list of sources. Smaller
# units would make edits cheaper and the first build slower, because each unit compiles its own copies of the templates that it uses.
function(mainstay_split_units TARGET)
  if(MAINSTAY_QUICK)
    set(sources_max 40)
    get_target_property(sources ${TARGET} SOURCES)
    list(LENGTH sources count)
    math(EXPR units "(${count} + ${sources_max} - 1) / ${sources_max}")
    math(EXPR size "(${count} + ${units} - 1) / ${units}")
    set_target_properties(${TARGET} PROPERTIES UNITY_BUILD_BATCH_SIZE ${size})
  endif()
endfunction()

# Each kind of precompiled header holds pch.hpp and these headers.
set(MAINSTAY_PCH_runtime "")
set(MAINSTAY_PCH_actors <caf/all.hpp>)
set(MAINSTAY_PCH_tool <CLI/CLI.hpp>)
set(MAINSTAY_PCH_runtime_test ${CMAKE_CURRENT_LIST_DIR}/pch_test.hpp)
set(MAINSTAY_PCH_actors_test ${MAINSTAY_PCH_runtime_test} <caf/all.hpp>)

# The Debian packages that these headers come from.
set(MAINSTAY_PCH_PACKAGES libc6-dev linux-libc-dev libclang-common-*-dev libstdc++-*-dev libfmt-dev)
set(MAINSTAY_PCH_PACKAGES_actors libcaf-dev)
set(MAINSTAY_PCH_PACKAGES_tool libcli11-dev)
set(MAINSTAY_PCH_PACKAGES_runtime_test libgmock-dev libgtest-dev)
set(MAINSTAY_PCH_PACKAGES_actors_test ${MAINSTAY_PCH_PACKAGES_runtime_test} libcaf-dev)
if(EXISTS /var/lib/dpkg/status)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS /var/lib/dpkg/status)
endif()

function(mainstay_add_pch NAME KIND LEVEL)
  add_library(${NAME} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/pch.cpp)
  target_include_directories(${NAME} PRIVATE ${CMAKE_SOURCE_DIR})
  target_compile_options(${NAME} PRIVATE ${MAINSTAY_FLAGS_${LEVEL}})
  target_link_libraries(${NAME} PRIVATE mainstay_options fmt::fmt)
  if(KIND MATCHES "^actors")
    target_link_libraries(${NAME} PRIVATE mainstay_caf)
  endif()
  if(KIND MATCHES "_test$")
    target_link_libraries(${NAME} PRIVATE GTest::gmock)
  endif()
  target_precompile_headers(${NAME} PRIVATE ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/pch.hpp ${MAINSTAY_PCH_TEMPLATES} ${MAINSTAY_PCH_${KIND}})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # clang stores absolute paths in a precompiled header, so clones cannot share one. They can still share object files: ccache hashes the
    # .sum file instead, and sees the headers themselves in the preprocessor's output.
    set(header ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${NAME}.dir/cmake_pch.hxx)
    set_target_properties(${NAME} PROPERTIES CXX_COMPILER_LAUNCHER "")
    file(CONFIGURE OUTPUT ${header}.pch.sum CONTENT ${NAME})
    # clang rejects the file after a system header has changed. The build cannot see that from the header's date, because an upgraded header
    # has the date of its package. The precompiled header therefore also depends on a file with the versions of its packages.
    execute_process(COMMAND dpkg-query --show ${MAINSTAY_PCH_PACKAGES} ${MAINSTAY_PCH_PACKAGES_${KIND}}
                    OUTPUT_VARIABLE versions ERROR_QUIET)
    string(REGEX MATCHALL "[^\n]+\t[^\n]+" installed "${versions}")
    file(CONFIGURE OUTPUT ${header}.packages CONTENT "${installed}")
    set_property(SOURCE ${header}.cxx APPEND PROPERTY OBJECT_DEPENDS ${header}.packages)
  endif()
endfunction()

# mainstay_use_pch(TARGET KIND [LEVEL]) compiles the target at this level, with a precompiled header of this kind. The default is `none`.
function(mainstay_use_pch TARGET KIND)
  set(level ${ARGN})
  if(NOT level)
    set(level none)
  endif()
  target_compile_options(${TARGET} PRIVATE ${MAINSTAY_FLAGS_${level}})
  if(MAINSTAY_PCH)
    set(pch mainstay_pch_${KIND}_${level})
    if(NOT TARGET ${pch})
      mainstay_add_pch(${pch} ${KIND} ${level})
    endif()
    target_compile_options(${TARGET} PRIVATE -fPIC) # Programs then have the same flags as libraries.
    target_precompile_headers(${TARGET} REUSE_FROM ${pch})
    if(MAINSTAY_PCH_TEMPLATES AND NOT "${TARGET}" STREQUAL "mainstay_base")
      target_link_libraries(${TARGET} PRIVATE mainstay_base)
    endif()
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang") # These options show the precompiled headers' text to ccache.
      get_target_property(headers ${pch} PRECOMPILE_HEADERS)
      list(TRANSFORM headers REPLACE "^<?([^>]+)>?$" "SHELL:-include \"\\1\"")
      target_compile_options(${TARGET} PRIVATE ${headers})
    endif()
  endif()
endfunction()

# mainstay_link_first(PROGRAM LAYER...) puts these layers before all libraries. The linker keeps the first copy of an inline function or a
# template, so the layers would otherwise call copies that were optimized less.
function(mainstay_link_first PROGRAM)
  foreach(layer IN LISTS ARGN)
    target_sources(${PROGRAM} PRIVATE $<TARGET_OBJECTS:mainstay_${layer}>)
  endforeach()
endfunction()
