# Services that do wrong, built against the installed package.
cmake_minimum_required(VERSION 4.4)
project(outside LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # clang-tidy and ccache do not work with module scanning.
find_package(mainstay 0.5 REQUIRED COMPONENTS actors_kit)
add_library(troubled MODULE troubled.cpp)
target_link_libraries(troubled PRIVATE mainstay::actors_kit)
add_library(foreign MODULE foreign.cpp)
target_link_libraries(foreign PRIVATE mainstay::actors_kit)
add_library(crashing MODULE crashing.cpp)
target_link_libraries(crashing PRIVATE mainstay::actors_kit mainstay::integration)
add_library(weighing MODULE weighing.cpp)
target_link_libraries(weighing PRIVATE mainstay::actors_kit)
