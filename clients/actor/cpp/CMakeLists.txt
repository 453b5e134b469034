cmake_minimum_required(VERSION 4.4)
set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "The type of the build")
project(my_kind_actor LANGUAGES C CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # clang-tidy and ccache do not work with module scanning.
find_package(mainstay 0.9 REQUIRED COMPONENTS actor actor_sandbox)

add_library(handlers OBJECT handlers.cpp)
target_link_libraries(handlers PUBLIC mainstay::actor)

add_executable(my_kind_actor main.cpp)
target_link_libraries(my_kind_actor PRIVATE handlers)

add_executable(handlers_test handlers_test.cpp)
target_link_libraries(handlers_test PRIVATE handlers mainstay::actor_sandbox)
add_custom_target(check COMMAND handlers_test DEPENDS my_kind_actor)
