# Installs this build into a temporary directory and builds an actor outside the tree against it. Instrumented builds are not for
# installing.
if(NOT MAINSTAY_SANITIZE AND NOT MAINSTAY_COVERAGE AND NOT MAINSTAY_MUTANTS AND NOT MAINSTAY_FUZZ)
  add_test(NAME install_test
           COMMAND ${CMAKE_COMMAND} -DBUILD=${CMAKE_BINARY_DIR} -DCONSUMER=${CMAKE_CURRENT_SOURCE_DIR}/consumer
                   -DRELEASED=${CMAKE_SOURCE_DIR}/tests/compat/released -DWORK=${CMAKE_CURRENT_BINARY_DIR}/work
                   -DCOMPILER=${CMAKE_CXX_COMPILER} -DPYTHON=${MAINSTAY_DEBIAN_PYTHON}
                   -P ${CMAKE_CURRENT_SOURCE_DIR}/install_test.cmake)
  # It copies and compiles so much that nodes beside it would wait for the disk.
  set_tests_properties(install_test PROPERTIES TIMEOUT 400 LABELS slow RESOURCE_LOCK machine)
endif()
