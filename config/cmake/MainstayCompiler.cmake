# Included before project(). On Debian 12, the default compiler is clang 14, which builds this tree faster than gcc 12. Other systems keep
# their own default. The variable CXX or CMAKE_CXX_COMPILER overrides the choice.
cmake_host_system_information(RESULT host_system QUERY DISTRIB_ID DISTRIB_VERSION_ID)
if(host_system STREQUAL "debian;12" AND NOT CMAKE_CXX_COMPILER AND NOT CMAKE_TOOLCHAIN_FILE AND NOT DEFINED ENV{CXX})
  find_program(host_clang clang++-14 NO_CACHE)
  if(host_clang)
    set(ENV{CXX} ${host_clang}) # CMake reads this variable only when it creates a build directory.
  endif()
endif()
