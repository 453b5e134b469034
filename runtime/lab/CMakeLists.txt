# The program mainstay-torture. ./quickstart does not build it, so an installation takes it and its hook only if they were built.
include(GNUInstallDirs)

add_subdirectory(linearizability)
add_subdirectory(torture)

add_executable(mainstay-torture commands.cpp main.cpp)
target_compile_definitions(mainstay-torture PRIVATE MAINSTAY_LIBDIR="${CMAKE_INSTALL_LIBDIR}")
target_link_libraries(mainstay-torture PRIVATE mainstay_options mainstay_torture mainstay_tool_common CLI11::CLI11 fmt::fmt)
mainstay_use_pch(mainstay-torture tool)
mainstay_link_first(mainstay-torture base sys record wire store http client linearizability torture)
set_target_properties(mainstay-torture PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin"
                                                  INSTALL_RPATH "$ORIGIN/../${MAINSTAY_RUNTIME_DIR}" BUILD_WITH_INSTALL_RPATH ON)
install(TARGETS mainstay-torture RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} OPTIONAL)
