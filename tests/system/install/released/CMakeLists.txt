# Code that was written against a release, one program per release. Each program also compiles with its own release. Never adapt it to a
# change in this tree: such a change would break the code of users too.
cmake_minimum_required(VERSION 3.25)
project(released LANGUAGES C CXX)

find_package(mainstay 99 QUIET)
if(mainstay_FOUND)
  message(FATAL_ERROR "find_package accepted a request for a later release")
endif()
foreach(version 0.5 0.5.0 0.5.1 0.6 0.6.0 0.7 0.7.0 0.8 0.8.0 0.9 0.9.0 0.10)
  find_package(mainstay ${version} REQUIRED COMPONENTS actors_kit integration)
endforeach()

add_executable(for_0_5_0 for_0_5_0.cpp)
target_link_libraries(for_0_5_0 PRIVATE mainstay::actors_node mainstay::integration mainstay::tool)
add_executable(for_0_5_1 for_0_5_1.cpp)
target_link_libraries(for_0_5_1 PRIVATE mainstay::actors_kit mainstay::integration)
add_executable(for_0_6_0 for_0_6_0.cpp)
target_link_libraries(for_0_6_0 PRIVATE mainstay::actors_sandbox mainstay::integration)
add_executable(for_0_7_0 for_0_7_0.cpp)
target_link_libraries(for_0_7_0 PRIVATE mainstay::actor_sandbox mainstay::actors_kit)
add_executable(for_0_8_0 for_0_8_0.cpp)
target_link_libraries(for_0_8_0 PRIVATE mainstay::actor_sandbox)
