cmake_minimum_required(VERSION 4.4)
if(NOT TARGET mainstay::actor)  # Mainstay's own tests include this directory.
  project(allocator LANGUAGES C CXX)
  set(CMAKE_CXX_STANDARD 23)
  set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # clang-tidy and ccache do not work with module scanning.
  find_package(mainstay 0.9 REQUIRED COMPONENTS actor actor_sandbox)
endif()

add_library(allocator OBJECT allocator.cpp)
target_link_libraries(allocator PUBLIC mainstay::actor)

add_executable(allocator_actor main.cpp)
target_link_libraries(allocator_actor PRIVATE allocator)

add_executable(allocator_test allocator_test.cpp)
target_link_libraries(allocator_test PRIVATE allocator mainstay::actor_sandbox)
