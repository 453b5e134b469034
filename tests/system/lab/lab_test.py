"""Tests that are killed leave no directories behind.

    python3 -m tests.system.lab.lab_test --build DIR [-k name]
"""
import argparse
import fcntl
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import Process

OPTIONS = argparse.Namespace(build="build/check")


class LabTest(unittest.TestCase):
    """With a temporary folder of its own."""

    def setUp(self):
        self.folder = scratch.make("lab")
        self.addCleanup(scratch.remove, self.folder)
        self.temporary = pathlib.Path(self.folder) / "tmp"
        self.temporary.mkdir()

    def start(self, *words):
        child = subprocess.Popen([sys.executable, "-B", *words], text=True,
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                 env={**os.environ, "TMPDIR": str(self.temporary)})
        self.addCleanup(child.stdout.close)
        self.addCleanup(child.stdin.close)
        self.addCleanup(child.wait, 10)
        self.addCleanup(child.kill)
        return child

    def left(self):
        return sorted(path.name for path in self.temporary.iterdir())

    def test_a_child_has_its_own_process_group_in_the_session_of_the_test(self):
        child = Process(["sleep", "300"], self.temporary / "log")
        self.addCleanup(child.end)
        self.assertEqual((child.pid, os.getsid(0)), (os.getpgid(child.pid), os.getsid(child.pid)))

    def test_what_a_killed_test_left_is_removed_by_the_next_one(self):
        code = "import sys, time; from tests.system.lab import scratch; print(scratch.make('first'), flush=True); sys.stdin.read()"
        killed, lives = self.start("-c", code), self.start("-c", code)
        places = [child.stdout.readline().strip() for child in (killed, lives)]
        self.assertEqual(sorted(map(os.path.basename, places)), self.left())
        killed.kill()
        killed.wait(10)
        before = tempfile.tempdir
        tempfile.tempdir = str(self.temporary)
        try:
            scratch.sweep()
        finally:
            tempfile.tempdir = before
        self.assertEqual([os.path.basename(places[1])], self.left(), "what is in use stays")

    def test_a_new_directory_survives_a_sweep_just_before_it_is_locked(self):
        flock, sweeps = fcntl.flock, []

        def sweep_then_lock(file, operation):
            if not operation & fcntl.LOCK_NB:
                scratch.sweep()
                sweeps.append(file.name)
            flock(file, operation)

        with mock.patch.object(tempfile, "tempdir", str(self.temporary)), mock.patch.object(fcntl, "flock", sweep_then_lock):
            with scratch.directory("new") as place:
                self.assertEqual([os.path.basename(place)], self.left())
        self.assertEqual(1, len(sweeps))


if __name__ == "__main__":
    run_tests(OPTIONS)
