cmake_minimum_required(VERSION 4.4)
set(CMAKE_BUILD_TYPE Debug CACHE STRING "The type of the build")
project(reservation LANGUAGES C CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # clang-tidy and ccache do not work with module scanning.
find_package(mainstay 0.9 REQUIRED COMPONENTS actor)

add_executable(reservation reservation.cpp)
target_link_libraries(reservation PRIVATE mainstay::actor)
