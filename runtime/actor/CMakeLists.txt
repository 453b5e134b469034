# The node's side of durable actors.
mainstay_library(actor_engine
  SOURCES draft.cpp follow.cpp settings.cpp shard.cpp shard_scan.cpp turn.cpp worker.cpp draft_queries.cpp follow_position.cpp
          program_files.cpp checked_program.cpp shard_group.cpp recovery.cpp follow_echo.cpp follow_notices.cpp follow_page.cpp
          attached_worker.cpp sanitized_program.cpp shard_letters.cpp shard_report.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_record mainstay_sys
  PRIVATE_DEPENDS mainstay_config mainstay_placement)

# For the authors of actors. Their programs must survive upgrades, so they keep no shared library but those of the compiler.
mainstay_library(actor SOURCES actor.cpp failure_line.cpp inspect.cpp json.cpp stored_form.cpp DEPENDS mainstay_base mainstay_backtrace)
# A failure names its source line, which it reads from the debug information. failure_line.cpp defines the function that each `throw` calls,
# so it cannot share a unit with code that throws.
target_compile_options(mainstay_actor INTERFACE $<INSTALL_INTERFACE:-g>)
cmake_path(GET BACKTRACE_LIBRARY PARENT_PATH backtrace_folder)
set_source_files_properties(failure_line.cpp PROPERTIES COMPILE_OPTIONS -idirafter${backtrace_folder}/include SKIP_UNITY_BUILD_INCLUSION ON
                                                        SKIP_PRECOMPILE_HEADERS ON)
# The standard library comes early. Otherwise, its templates would be taken from any object file that has a copy, with all that it needs.
target_link_options(mainstay_actor INTERFACE "LINKER:--as-needed,--whole-archive,-l:libboost_json.a,--no-whole-archive,-lstdc++")
set(python_library_file ${CMAKE_SOURCE_DIR}/clients/actor/python/mainstay_actor.py)
file(READ ${python_library_file} python_library)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${python_library_file})
configure_file(python_library.cpp.in python_library.cpp @ONLY)
mainstay_library(actor_sandbox SOURCES sandbox.cpp ${CMAKE_CURRENT_BINARY_DIR}/python_library.cpp
  DEPENDS mainstay_actor PRIVATE_DEPENDS mainstay_actor_engine)
