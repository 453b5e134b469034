# `make` builds build/my_kind_actor, and `make check` also runs the unit test.
MAKEFLAGS += --no-print-directory
.PHONY: my_kind_actor check
my_kind_actor check:
	cmake -B build
	+cmake --build build --target $@
