# The Python client: its own tests, its types, how it is installed. Against a real cluster: tests/system/client, tests/system/records.
file(GLOB modules CONFIGURE_DEPENDS tests/test_*.py)
list(TRANSFORM modules REPLACE ".*/test_(.*)\\.py" "\\1")
set(labels_of_faults timed)
foreach(module IN LISTS modules)
  mainstay_add_test(client_python_test.${module} COMMAND python3 -W error -m unittest tests.test_${module} LABELS ${labels_of_${module}}
                    DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} ENVIRONMENT PYTHONPATH=src PYTHONDONTWRITEBYTECODE=1)
endforeach()
mainstay_add_test(client_python_types_test DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
                  COMMAND ${MAINSTAY_DEBIAN_PYTHON} -m mypy --config-file pyproject.toml --cache-dir ${CMAKE_CURRENT_BINARY_DIR}/mypy
                          src wheel_backend.py)
mainstay_add_test(client_python_install_test DIRECTORY ${CMAKE_CURRENT_BINARY_DIR} LABELS system
                  COMMAND ${MAINSTAY_DEBIAN_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/tests/install.py ${CMAKE_CURRENT_BINARY_DIR}/install)
