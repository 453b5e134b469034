# A project outside the tree: all it knows of Mainstay is the installed package.
cmake_minimum_required(VERSION 4.4)
project(consumer LANGUAGES C CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # clang-tidy and ccache do not work with module scanning.
find_package(mainstay 0.5 REQUIRED COMPONENTS base actors_kit integration)
add_executable(consumer consumer.cpp)
target_link_libraries(consumer PRIVATE mainstay::actors_kit)
add_library(line_printer MODULE line_printer.cpp)
target_link_libraries(line_printer PRIVATE mainstay::integration)
