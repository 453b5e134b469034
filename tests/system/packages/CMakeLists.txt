# What release/make makes of text alone. Its packages: ./check --all, fresh_debian.sh.
mainstay_add_test(release_notes_test COMMAND python3 -B -m unittest tests.system.packages.notes_test)
