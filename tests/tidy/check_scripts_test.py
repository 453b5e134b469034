"""The scripts behind ./check fail when they should: on a skip that is not listed, a linter's finding, or a changed tree.

    python3 -m tests.tidy.check_scripts_test
"""
import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests

OPTIONS = argparse.Namespace()
TOP = pathlib.Path.cwd()
MODULE = """
import unittest
from tests.system.lab.cases import run_cases
class Cases(unittest.TestCase):
    def test_passes(self): pass
    def test_fails(self): self.fail()
    def test_skips_as_listed(self): self.skipTest("strace may not trace here")
    def test_skips_otherwise(self): self.skipTest("no wish to run")
run_cases(__import__("sys").argv[1:])
"""


class ScriptTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("check"))
        self.addCleanup(scratch.remove, self.place)

    def run_here(self, *words):
        run = subprocess.run(words, cwd=self.place, env={**os.environ, "PYTHONPATH": str(TOP)}, stdout=subprocess.PIPE,
                             stderr=subprocess.STDOUT, text=True, timeout=100, check=False)
        return run.returncode, run.stdout

    def write(self, name, text):
        (self.place / name).parent.mkdir(parents=True, exist_ok=True)
        (self.place / name).write_text(text, encoding="utf-8")

    def commit(self, **files):
        for name, text in files.items():
            self.write(name, text)
        for words in (["init"], ["add", "."], ["-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-m", "test"]):
            self.assertEqual(self.run_here("git", *words)[0], 0)
        return self.run_here("git", "rev-parse", "HEAD")[1].strip()

    def judge(self, name, *cases):
        """Runs the cases under a real ctest. Returns the exit code of the check of skips, and the closing line."""
        self.write("module.py", MODULE)
        self.write("CTestTestfile.cmake", f"add_test({name} {sys.executable} -B module.py -k {' -k '.join(cases)})\n"
                                          f"set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)\n")
        self.run_here("ctest", "--output-junit", "report.xml")
        return self.run_here(TOP / ".ci/results", "skips", "report.xml")[0], self.run_here(TOP / ".ci/results", "counts", ".")[1].strip()

    def test_a_skip_is_counted_and_needs_its_name_and_reason_in_the_list(self):
        skipped = "0 passed, 0 failed, 1 skipped"
        self.assertEqual(self.judge("system_balancer_test", "passes"), (0, "1 passed, 0 failed, 0 skipped"))
        self.assertEqual(self.judge("system_balancer_test", "passes", "as_listed"), (0, skipped))
        self.assertEqual(self.judge("system_balancer_test", "as_listed", "otherwise"), (1, skipped))
        self.assertEqual(self.judge("another_test", "as_listed"), (1, skipped))

    def test_a_failure_beside_a_skip_and_a_run_without_cases_fail(self):
        for cases in (("fails", "as_listed"), ("no_such_case",)):
            self.assertEqual(self.judge("system_balancer_test", *cases)[1], "0 passed, 1 failed, 0 skipped")

    def test_linters_read_new_files_only(self):
        bad = {"flake8": ("tests/a.py", "import os\n"), "shellcheck": ("tests/a", "#!/bin/sh\nrm $1\n"),
               "mypy": ("bench/a", "#!/usr/bin/env python3\ndef untyped(x):\n    return x\n")}
        first = self.commit(README="")
        second = self.commit(**dict(bad.values()))
        for linter, (name, _) in bad.items():
            code, said = self.run_here("/usr/bin/python3", TOP / ".ci/lint", linter, "--since", first)
            self.assertEqual(code, 1, said)
            self.assertIn(name, said)
            self.assertEqual(self.run_here("/usr/bin/python3", TOP / ".ci/lint", linter, "--since", second)[0], 0)

    def shell(self, script):
        sources = "".join(f". '{TOP}/.ci/{name}.sh'; " for name in ("setup", "steps", "tests", "stages"))
        return self.run_here("bash", "-euc", f"top=$PWD again=false pattern=; {sources}build_for() {{ :; }}; {script}")[1]

    def test_a_missing_or_old_tool_is_named(self):
        for version in ("4.4.0", "4.10.1", "10.0"):
            self.assertEqual("ok\n", self.shell(f"require_version CMake 4.4 echo cmake version {version}; echo ok"))
        self.assertRegex(self.shell("require_version CMake 4.4 echo cmake version 3.25.1; echo ok"),
                         r"^Mainstay needs CMake 4.4 or later, but .* is version 3.25.1.\n$")
        self.assertEqual("Mainstay needs GCC 16 or later. Install it, and put no-gcc on the PATH.\n",
                         self.shell("require_version GCC 16 no-gcc; echo ok"))

    def test_clang_tidy_gets_the_files_of_every_commit_since_its_base(self):
        base = self.commit(**{"old.cpp": ""})
        self.commit(**{".ci/tidy-base": base, "first.hpp": ""})
        self.commit(**{"second.cpp": ""})
        self.write("untracked.cpp", "")
        self.assertEqual(self.shell("changed_files").split(), ["first.hpp", "second.cpp", "untracked.cpp"])

    def test_clang_tidy_says_that_a_shallow_clone_hides_changes(self):
        self.commit(**{".ci/tidy-base": 40 * "1", "old.cpp": ""})
        self.commit(**{"new.cpp": ""})
        notice, *files = self.shell("changed_files").splitlines()
        self.assertIn("needs the git history", notice)
        self.assertEqual(files, ["new.cpp"])

    def test_the_proof_of_equal_code_tells_comments_from_names_and_literals(self):
        def verdicts(text):
            self.commit(**{"a.cpp": text})
            script = TOP / "tests/tidy/same_code.py"
            return [self.run_here(sys.executable, script, *mode, "HEAD~..HEAD")[0] for mode in ([], ["--literals"])]
        self.commit(**{"a.cpp": 'auto a = "// one";  // old'})
        self.assertEqual([0, 0], verdicts('// new\nauto a = "// one";'))
        self.assertEqual([1, 0], verdicts('auto b = "// one";'))
        self.assertEqual([1, 1], verdicts('auto b = "// two";'))

    def test_every_test_is_in_exactly_one_group(self):
        # A ctest in the build directory itself would replace the log of the ctest that runs this test.
        self.write("CTestTestfile.cmake", f'subdirs("{pathlib.Path(OPTIONS.build).resolve()}")')
        names = [test["name"] for test in json.loads(self.run_here("ctest", "--show-only=json-v1")[1])["tests"]]
        grouped = self.shell('for group in in-process smoke system timed "${special_groups[@]}"; do tests_of $group .; done')
        self.assertCountEqual(names, grouped.split())
        listed = [line for line in (TOP / "tests/smoke.txt").read_text(encoding="utf-8").splitlines() if line[:1].isalpha()]
        self.assertCountEqual(listed, self.shell("tests_of smoke .").split())

    def test_every_case_of_a_shared_program_is_in_exactly_one_test(self):
        def cases(*command):
            names, suite = [], ""
            for line in self.run_here(*command, "--gtest_list_tests")[1].splitlines():
                if line.startswith("  "):
                    names.append(suite + line.split()[0])
                elif line:
                    suite = line.split()[0]
            return names
        self.write("CTestTestfile.cmake", f'subdirs("{pathlib.Path(OPTIONS.build).resolve()}")')
        selected = {}
        for test in json.loads(self.run_here("ctest", "--show-only=json-v1", "-E", "^full_")[1])["tests"]:
            _, program, *paths = test.get("command", ["", ""])
            if program.endswith("_tests"):
                selected.setdefault(program, []).extend(cases(program, *paths))
        self.assertTrue(selected)
        for program, names in selected.items():
            self.assertEqual(sorted(cases(program)), sorted(names), program)

    def test_a_pattern_reaches_a_special_stage_only_if_no_other_test_matches(self):
        tests = {"a_unit": "", "a_nodes": "system", "a_limit": "system;timed", "a_server": "integration"}
        self.write("build/check/CTestTestfile.cmake", "".join(
            f'add_test({name} true)\nset_tests_properties({name} PROPERTIES LABELS "{labels}")\n' for name, labels in tests.items()))
        for pattern, stages in ("a_", "tests system timed"), ("limit", "timed"), ("server", "integration"), ("typo", ""):
            self.assertEqual(self.shell(f"pattern={pattern}; stages_with_pattern").splitlines()[-1], stages)
        self.assertIn("./check --stage integration 'a_'", self.shell("pattern=a_; stages_with_pattern"))

    def test_the_packages_that_earlier_releases_need_are_listed(self):
        def names(text, groups):
            return set(re.findall(rf"^(?:{groups}) +([^\s|]+)", text, re.MULTILINE))
        listed = names((TOP / ".ci/packages").read_text(encoding="utf-8"), "build|earlier")
        for commit in TOP.glob("tests/compat/released/0.9.0/commit"):
            code, earlier = self.run_here("git", "-C", TOP, "show", commit.read_text(encoding="ascii").strip() + ":.ci/packages")
            if code == 0:  # A shallow clone cannot build that release either.
                self.assertEqual(set(), names(earlier, "build") - listed, commit.parent.name)

    def test_a_test_has_its_own_directory_and_keeps_its_exit_code(self):
        code, directory = self.run_here(TOP / ".ci/isolate", "sh", "-c", 'touch "$TMPDIR/left" && printf %s "$TMPDIR" && exit 77')
        self.assertEqual((code, os.path.dirname(directory), os.path.exists(directory)), (77, str(self.place.parent), False))

    def test_a_stage_is_remembered_only_for_the_tree_that_it_passed_on(self):
        self.commit(**{".gitignore": "/build/\n"})
        stage = "stage_one() {{ step one {}; }}; run_stage one"
        self.assertIn("FAILED", self.shell(stage.format("false")))
        self.assertIn("one: ok", self.shell(stage.format("true")))
        self.assertIn("already passed", self.shell(stage.format("false")))
        self.write("new.cpp", "")
        self.assertIn("FAILED", self.shell(stage.format("false")))


if __name__ == "__main__":
    run_tests(OPTIONS)
