# What packages install as /usr/bin/mainstayd. In a build the daemon has that name.
add_executable(mainstay-starter main.cpp)
target_link_libraries(mainstay-starter PRIVATE mainstay_options mainstay_config mainstay_sys mainstay_upgrade)
mainstay_use_pch(mainstay-starter runtime ${MAINSTAY_PRODUCT_LEVEL})
set_target_properties(mainstay-starter PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin"
                                                  INSTALL_RPATH "$ORIGIN/../${MAINSTAY_RUNTIME_DIR}" BUILD_WITH_INSTALL_RPATH ON)
