cmake_minimum_required(VERSION 4.4)
set(CMAKE_BUILD_TYPE Debug CACHE STRING "The type of the build")
project(reservation LANGUAGES C CXX)
find_package(mainstay 0.9 REQUIRED COMPONENTS actor)

add_executable(reservation reservation.cpp)
target_link_libraries(reservation PRIVATE mainstay::actor)
