"""What was made for a released version works with today's programs: the commands of its documents, and its Python client.

    python3 -m tests.compat.released_programs_test --build DIR

source.tar.xz holds that release's documents, client, tests and examples; `corrected.txt` names commands whose printed answer was wrong
then.
"""
import os
import pathlib
import subprocess
import sys
import unittest

from tests.compat.stored_plant import RELEASED, unpack_source
from tests.system.flows import harness
from tests.system.lab import scratch
from tests.system.lab.process import SLOWNESS

SECONDS = 240


class ReleasedProgramsTest(unittest.TestCase):
    def run_module(self, tree: str | pathlib.Path, module: str, *words: str) -> None:
        """A module of the unpacked release, or today's, against today's build."""
        command = [sys.executable, "-B", "-m", module, "--build", str(pathlib.Path(harness.OPTIONS.build).resolve()), *words]
        # What is asked here is whether it works. How quick a failover is, today's client measures, in several rounds if it must.
        environment = {**os.environ, "PYTHONPATH": str(tree), "MAINSTAY_TEST_SLOWNESS": str(4 * SLOWNESS)}
        run = subprocess.run(command, cwd=tree, capture_output=True, text=True, timeout=SECONDS, env=environment)
        self.assertEqual(0, run.returncode, f"{' '.join(command)}\n{run.stdout[-4000:]}{run.stderr[-8000:]}")

    def test_commands_of_its_documents(self) -> None:
        for release in RELEASED.iterdir():
            with self.subTest(release=release.name), scratch.directory("released") as place:
                unpack_source(release.name, place)
                self.run_module(pathlib.Path.cwd(), "tests.system.docs_commands.docs_commands", "--tree", place,
                                "--corrected", str(release / "corrected.txt"))

    def test_its_python_client(self) -> None:
        for release in RELEASED.iterdir():
            with self.subTest(release=release.name), scratch.directory("released") as place:
                unpack_source(release.name, place)
                self.run_module(place, "tests.system.client.cluster_test")


if __name__ == "__main__":
    harness.main()
