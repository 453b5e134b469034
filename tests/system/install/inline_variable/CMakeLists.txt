# Builds one inline variable without Mainstay, as part of an adapter, and as part of a service.
cmake_minimum_required(VERSION 4.4)
project(inline_variable LANGUAGES C CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # clang-tidy and ccache do not work with module scanning.
find_package(mainstay REQUIRED)
set(CMAKE_CXX_STANDARD 23)
foreach(library plain adapter service)
  add_library(${library} MODULE counter.cpp)
endforeach()
target_link_libraries(adapter PRIVATE mainstay::integration)
target_link_libraries(service PRIVATE mainstay::actors_kit)
