cmake_minimum_required(VERSION 4.4)
# C only for the checks of imported packages (CapnProto looks for libatomic in C).
project(mainstay VERSION 0.10.0 DESCRIPTION "Actor-based runtime for operational records" LANGUAGES C CXX)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/config/cmake")

option(MAINSTAY_TESTS "Build the tests" ON)
option(MAINSTAY_STAGES "Also register the tests of the further stages of ./check" OFF)
option(MAINSTAY_BENCH "Build the benchmarks" OFF)
option(MAINSTAY_QUICK "Optimize only the request path, as ./quickstart does (not for production)" OFF)
option(MAINSTAY_FUZZ "Build the fuzzers (clang only)" OFF)
option(MAINSTAY_COVERAGE "Count which lines the tests reach (clang only)" OFF)
option(MAINSTAY_MUTANTS "Compile the planted bugs of tests/sim/mutants.def in (never install such a build)" OFF)
option(MAINSTAY_NEXT "Build the test release 0.11.0 instead, which knows a later cluster version (tests/next)" OFF)
set(MAINSTAY_SANITIZE "" CACHE STRING "Sanitizers: empty, 'address', 'address,undefined' or 'thread'")

set(MAINSTAY_RUNTIME_DIR lib/mainstay/runtime) # Packages put the compiler's C++ runtime there (release/debian/rules).
set(MAINSTAY_KNOWN_FORMS versions/known_forms.cpp)
if(MAINSTAY_NEXT)
  include(tests/next/CMakeLists.txt)
endif()
set(MAINSTAY_SHIPPED_ADAPTERS_DIR lib/mainstay/releases/${PROJECT_VERSION}/adapter-libraries) # runtime/daemon/adapter_libraries.hpp

include(MainstaySettings)     # language level, warnings, hardening, sanitizers, ccache, linker
include(MainstayDependencies) # one target per outside library
include(MainstayCaf)          # CAF with hardening and with the thread sanitizer
include(MainstayOptimization) # optimization levels, precompiled headers
include(MainstayTargets)      # mainstay_library()

if(MAINSTAY_TESTS)
  enable_testing()
  include(MainstayTests) # mainstay_test(), mainstay_system_test()
  # Debian's mypy belongs to Debian's Python, whichever else is first on the PATH.
  find_program(MAINSTAY_DEBIAN_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)
endif()

add_subdirectory(schemas)
add_subdirectory(runtime)
add_subdirectory(actors)
add_subdirectory(runtime/daemon)
add_subdirectory(runtime/tool)
add_subdirectory(runtime/lab)
if(MAINSTAY_TESTS)
  add_subdirectory(tests)
  add_subdirectory(clients/dotnet)
  add_subdirectory(clients/java)
  add_subdirectory(clients/python)
endif()
if(MAINSTAY_BENCH)
  add_subdirectory(bench)
endif()

add_dependencies(mainstay_generated mainstay_schemas)
include(MainstayInstall)
