# Installs this build once, as the fixture installed_package, and builds projects outside the tree with it. Instrumented builds cannot be
# installed.
if(NOT MAINSTAY_SANITIZE AND NOT MAINSTAY_COVERAGE AND NOT MAINSTAY_MUTANTS AND NOT MAINSTAY_FUZZ)
  mainstay_system_test(install_package MODULE tests.system.install.package ARGS install LABELS system)
  mainstay_system_test(install_cleanup MODULE tests.system.install.package ARGS remove LABELS system)
  set_tests_properties(install_package PROPERTIES FIXTURES_SETUP installed_package)
  set_tests_properties(install_cleanup PROPERTIES FIXTURES_CLEANUP installed_package)

  mainstay_system_test(install_test MODULE tests.system.install.install_test EACH_CASE LABELS system)
  get_property(cases DIRECTORY PROPERTY TESTS)
  list(FILTER cases INCLUDE REGEX "^install_test")
  set_tests_properties(${cases} PROPERTIES FIXTURES_REQUIRED installed_package)
endif()
