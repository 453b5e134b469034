# Adapts the system's CAF to the checks of this build.

# When CAF 0.17 starts a function-based actor without arguments, it dereferences a null pointer to the empty tuple of arguments. That is
# harmless until the standard library's assertions end the process. Our code uses a copy of the header that always creates the tuple.
set(header caf/detail/init_fun_factory.hpp)
file(READ ${CAF_INCLUDE_DIR}/${header} text)
string(REPLACE "sizeof...(Ts) > 0" "true" text "${text}")
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/caf/include/${header} CONTENT "@text@" @ONLY)
target_include_directories(mainstay_caf SYSTEM BEFORE INTERFACE ${CMAKE_BINARY_DIR}/caf/include)

# Builds CAF with the thread sanitizer, from its source and the installed headers. CAF orders the turns of actors with atomic operations.
# Unless those are instrumented, every message looks like a race, and a rule that suppresses these reports hides the real races too.
if(MAINSTAY_SANITIZE STREQUAL "thread")
  set(caf ${CMAKE_BINARY_DIR}/caf)
  if(NOT IS_DIRECTORY ${caf}/source)
    execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/caf_source.sh ${caf} COMMAND_ERROR_IS_FATAL ANY)
  endif()
  file(GLOB_RECURSE caf_sources ${caf}/source/libcaf_core/src/*.cpp ${caf}/source/libcaf_io/src/*.cpp)
  add_library(sanitized_caf SHARED ${caf_sources}) # The node replaces one of its functions.
  target_link_options(sanitized_caf INTERFACE LINKER:-rpath,${CMAKE_BINARY_DIR})
  set_target_properties(sanitized_caf PROPERTIES CXX_STANDARD 14 UNITY_BUILD_BATCH_SIZE 16 DEFINE_SYMBOL "")
  # This file repeats a private name of its neighbor.
  set_property(SOURCE ${caf}/source/libcaf_io/src/io/network/native_socket.cpp PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
  target_compile_options(sanitized_caf PRIVATE -w)
  target_include_directories(sanitized_caf PRIVATE ${caf}/include)
  set_target_properties(mainstay_caf PROPERTIES INTERFACE_LINK_LIBRARIES "sanitized_caf;Threads::Threads")
endif()
