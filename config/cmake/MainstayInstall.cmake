# `cmake --install`: bin lib include share, and a CMake package so that others can write actors against Mainstay:
#   find_package(mainstay 0.5 REQUIRED COMPONENTS actors_kit)
#   target_link_libraries(mine PRIVATE mainstay::actors_kit)
# A component is a layer; its target mainstay::<layer> brings the layers below it and the outside libraries along.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

if(MAINSTAY_MUTANTS OR MAINSTAY_SANITIZE)
  install(CODE "message(FATAL_ERROR \"a build with planted bugs or sanitizers is not for installing\")")
elseif(MAINSTAY_QUICK)
  install(CODE [[message(WARNING "This is the quick build of ./quickstart and ./check. It is mostly unoptimized, "
                                 "and is not for production. For production, build the packages with release/make.")]])
endif()

set(MAINSTAY_PACKAGE_DIR ${CMAKE_INSTALL_LIBDIR}/cmake/mainstay)
set(MAINSTAY_HEADER_DIR ${CMAKE_INSTALL_INCLUDEDIR}/mainstay)

# Everything that `cmake --install` needs. ./quickstart builds this target, which omits the optional parts that no tutorial uses.
add_custom_target(mainstay_product)
add_dependencies(mainstay_product mainstayd mainstay ${MAINSTAY_INSTALL_TARGETS})
if(NOT MAINSTAY_QUICK)
  add_dependencies(mainstay_product mainstay_tryton)
endif()

# The programs install themselves, beside where they are made.
install(TARGETS ${MAINSTAY_INSTALL_TARGETS} EXPORT mainstay-targets ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
# Headers keep their path from the top of the tree: "runtime/base/result.hpp" reads the same inside and outside.
# Only listed headers are installed, because each installed path is a promise (CONTRIBUTING.md).
set(supported_headers ${CMAKE_CURRENT_LIST_DIR}/headers-supported.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${supported_headers})
file(STRINGS ${supported_headers} headers REGEX "^[a-z]")
foreach(header IN LISTS headers)
  cmake_path(GET header PARENT_PATH folder)
  install(FILES ${header} DESTINATION ${MAINSTAY_HEADER_DIR}/${folder})
endforeach()
install(DIRECTORY schemas DESTINATION ${CMAKE_INSTALL_DATADIR}/mainstay FILES_MATCHING PATTERN "*.capnp" PATTERN "*.json")
install(DIRECTORY config/ DESTINATION ${CMAKE_INSTALL_DATADIR}/mainstay FILES_MATCHING PATTERN "*.toml" PATTERN "*.service"
        PATTERN "*.json" PATTERN "*.sql" PATTERN "*.cfg" PATTERN "*.edi" PATTERN "*.xml" PATTERN "cmake" EXCLUDE PATTERN "metrics" EXCLUDE
        PATTERN "helm" EXCLUDE PATTERN "compose" EXCLUDE PATTERN "README.md" PATTERN "*.ini" REGEX "/examples/[^/]+/[^/]+\\.(py|js|cs)$"
        PATTERN "README.zh-CN.md" PATTERN "*.csv" PATTERN "*.xlsx" PATTERN "node_modules" EXCLUDE)
install(DIRECTORY docs/ DESTINATION ${CMAKE_INSTALL_DOCDIR} FILES_MATCHING PATTERN "*.md" PATTERN "*.svg" PATTERN "*.png"
        PATTERN "site" EXCLUDE)
foreach(page CHANGELOG.md LICENSE)
  install(FILES ${page} DESTINATION ${CMAKE_INSTALL_DOCDIR} OPTIONAL)
endforeach()

# `mainstay demo` finds its program relative to the tool. The link gives the build directory the same layout as an installation.
install(DIRECTORY clients/demo DESTINATION ${CMAKE_INSTALL_DATADIR}/mainstay FILES_MATCHING PATTERN "*.py" PATTERN "__pycache__" EXCLUDE)
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/share/mainstay)
file(CREATE_LINK ${CMAKE_SOURCE_DIR}/clients/demo ${CMAKE_BINARY_DIR}/share/mainstay/demo SYMBOLIC)
# `mainstay actor new` finds its templates in the same way.
install(DIRECTORY clients/actor DESTINATION ${CMAKE_INSTALL_DATADIR}/mainstay PATTERN "__pycache__" EXCLUDE)
file(CREATE_LINK ${CMAKE_SOURCE_DIR}/clients/actor ${CMAKE_BINARY_DIR}/share/mainstay/actor SYMBOLIC)

# The crash kit for the adapters of others: docs/writing-an-adapter.md.
set(MAINSTAY_PYTHON_DIR ${CMAKE_INSTALL_DATADIR}/mainstay/python)
configure_file(config/mainstay-crash-kit.in ${CMAKE_BINARY_DIR}/mainstay-crash-kit @ONLY)
install(PROGRAMS ${CMAKE_BINARY_DIR}/mainstay-crash-kit DESTINATION ${CMAKE_INSTALL_BINDIR})
foreach(module lab/__init__ lab/client lab/cluster lab/process lab/scratch
               crash_kit/__init__ crash_kit/__main__ crash_kit/books crash_kit/description crash_kit/kit crash_kit/rules)
  get_filename_component(folder ${module} DIRECTORY)
  install(FILES tests/system/${module}.py DESTINATION ${MAINSTAY_PYTHON_DIR}/mainstay_tests/${folder})
endforeach()

# The users of the package find the same outside libraries by the same file as this build.
install(EXPORT mainstay-targets NAMESPACE mainstay:: DESTINATION ${MAINSTAY_PACKAGE_DIR})
configure_package_config_file(config/cmake/mainstay-config.cmake.in ${CMAKE_BINARY_DIR}/mainstay-config.cmake
                              INSTALL_DESTINATION ${MAINSTAY_PACKAGE_DIR})
# Code written for an earlier release still builds, so find_package(mainstay 0.5) accepts this release.
write_basic_package_version_file(${CMAKE_BINARY_DIR}/mainstay-config-version.cmake COMPATIBILITY AnyNewerVersion)
install(FILES ${CMAKE_BINARY_DIR}/mainstay-config.cmake ${CMAKE_BINARY_DIR}/mainstay-config-version.cmake
              config/cmake/MainstayDependencies.cmake config/cmake/no-gnu-unique.specs
        DESTINATION ${MAINSTAY_PACKAGE_DIR})
install(DIRECTORY ${CMAKE_BINARY_DIR}/caf/include DESTINATION ${MAINSTAY_PACKAGE_DIR}/caf)
# The build directory is a package too, so that an actor builds against ./quickstart without an installation.
export(TARGETS ${MAINSTAY_INSTALL_TARGETS} mainstay_options NAMESPACE mainstay:: FILE ${CMAKE_BINARY_DIR}/mainstay-targets.cmake)
configure_file(config/cmake/MainstayDependencies.cmake ${CMAKE_BINARY_DIR} COPYONLY)
configure_file(config/cmake/no-gnu-unique.specs ${CMAKE_BINARY_DIR} COPYONLY)
