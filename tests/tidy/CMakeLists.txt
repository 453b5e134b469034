mainstay_test(tidy_test
  OWN_PROGRAM
  SOURCES documents.cpp includes.cpp kinds.cpp rules_test.cpp source.cpp text.cpp tidy_test.cpp tree.cpp)

# The linters for Python and shell. .ci/lint says which files each of them reads.
foreach(linter flake8 shellcheck mypy)
  mainstay_add_test(lint_${linter} COMMAND ${MAINSTAY_DEBIAN_PYTHON} .ci/lint ${linter} --cache ${CMAKE_CURRENT_BINARY_DIR}/mypy)
endforeach()

# The scripts of ./check must fail when they should.
mainstay_system_test(check_scripts_test MODULE tests.tidy.check_scripts_test)

# The site builds without warnings, and needs nothing outside of its own directory.
mainstay_add_test(tidy_site_test COMMAND ${MAINSTAY_DEBIAN_PYTHON} -B tests/tidy/site_test.py LABELS system)

# The Chinese pages have the commands, figures and structure of the English pages.
mainstay_add_test(tidy_translation_test COMMAND ${MAINSTAY_DEBIAN_PYTHON} -B tests/tidy/translation_test.py)

# Findings and alerts link to procedures that exist in both languages.
mainstay_add_test(tidy_runbooks_test COMMAND ${MAINSTAY_DEBIAN_PYTHON} -B tests/tidy/runbooks_test.py)

# The console translates each cause of a dead letter.
mainstay_add_test(tidy_causes_test COMMAND ${MAINSTAY_DEBIAN_PYTHON} -B tests/tidy/causes_test.py)

# Each kind of notice has a row in its table, from which its page is made.
mainstay_add_test(tidy_notices_test COMMAND ${MAINSTAY_DEBIAN_PYTHON} -B tests/tidy/notices_test.py)
