"""The hardening and the sanitizers report faults that are planted in an actor. Each build runs the class for its own checks.

    python3 -m tests.system.memory.planted_test --build DIR Hardened|Address|Undefined|Thread
"""
import argparse
import os
import pathlib
import subprocess
import unittest

from tests.system.lab.cases import run_tests

OPTIONS = argparse.Namespace(build="build/check")
SUPPRESSIONS = pathlib.Path(".ci/tsan.suppressions").resolve()


class Planted(unittest.TestCase):
    def commit(self, fault):
        # The stage's own options apply, but it must not collect these reports.
        options = {name: f"{os.environ.get(name, '')}:log_path=stderr" for name in ("ASAN_OPTIONS", "UBSAN_OPTIONS", "TSAN_OPTIONS")}
        options["TSAN_OPTIONS"] += f":suppressions={SUPPRESSIONS}"
        return subprocess.run([f"{OPTIONS.build}/tests/system/memory/planted_faults", fault], env={**os.environ, **options},
                              capture_output=True, text=True, timeout=120, check=False)

    def expect(self, fault, report):
        run = self.commit(fault)
        self.assertRegex(run.stderr, report)
        self.assertNotEqual(run.returncode, 0)

    def test_a_correct_program_is_not_reported(self):
        run = self.commit("none")
        self.assertEqual((run.returncode, run.stderr), (0, ""))

    def test_an_index_past_the_end(self):
        self.expect("index", r"Assertion '__n < this->size\(\)' failed")


class Hardened(Planted):
    def test_an_overwritten_stack(self):
        self.expect("stack", "stack smashing detected")

    def test_a_library_call_past_the_end(self):
        self.expect("memset", "buffer overflow detected")

    def test_the_programs_have_the_same_checks(self):
        for program in "mainstayd", "mainstay":
            imported = subprocess.check_output(["nm", "--dynamic", "--undefined-only", f"{OPTIONS.build}/bin/{program}"], text=True)
            for symbol in "__stack_chk_fail", "__glibcxx_assert_fail", "_chk@":
                self.assertIn(symbol, imported, program)


class Address(Planted):
    def test_a_heap_overflow(self):
        self.expect("heap", "heap-buffer-overflow")


class Undefined(Planted):
    def test_an_integer_overflow(self):
        self.expect("integer", "signed integer overflow")

    def test_a_cast_to_the_wrong_class(self):
        self.expect("downcast", "downcast of address .* which does not point to an object of type")


class Thread(Planted):
    def test_a_race_between_a_handler_and_a_thread(self):
        self.expect("race", "(?s)data race.*unguarded")


if __name__ == "__main__":
    run_tests(OPTIONS)
