"""What was made for the previous release works with today's programs: the commands of its documents, and its Python client.

    python3 -m tests.compat.released_programs_test --build DIR

source.tar.xz holds that release's documents, client, tests and examples; `corrected.txt` names commands whose printed answer was wrong
then. `prose.txt` replaces explanations in the documented answers with wildcards, because later releases may reword them.
"""
import os
import pathlib
import re
import subprocess
import sys
import unittest

from tests.compat.declarations import upgrade_directory, upgrade_page
from tests.compat.releases import PREVIOUS, RELEASED, rows_of, share_ports, unpack_source
from tests.system.docs_commands.docs_commands import ADAPTERS, documents
from tests.system.flows import harness
from tests.system.lab import scratch
from tests.system.lab.process import SLOWNESS, free_ports

SECONDS = 240 * SLOWNESS


class ReleasedProgramsTest(unittest.TestCase):
    def run_module(self, tree: str | pathlib.Path, module: str, *words: str) -> None:
        """A module of the unpacked release, or today's, against today's build."""
        command = [sys.executable, "-B", "-m", module, "--build", str(pathlib.Path(harness.OPTIONS.build).resolve()), *words]
        # What is asked here is whether it works. How quick a failover is, today's client measures, in several rounds if it must.
        environment = {**os.environ, "PYTHONPATH": str(tree), "MAINSTAY_TEST_SLOWNESS": str(10 * SLOWNESS)}
        run = subprocess.run(command, cwd=tree, capture_output=True, text=True, timeout=SECONDS, env=environment)
        self.assertEqual(0, run.returncode, f"{' '.join(command)}\n{run.stdout[-4000:]}{run.stderr[-8000:]}")

    def prepare_documents(self, tree: pathlib.Path) -> None:
        """Applies prose.txt and the upgrade step, and gives a reserved port to the member that the API guide invents."""
        rows = rows_of(RELEASED / PREVIOUS / "prose.txt")
        replacements = {old.removeprefix("- "): new.removeprefix("+ ") for old, new in zip(rows[::2], rows[1::2], strict=True)}
        unused, port = set(replacements), free_ports(1)[0]
        for page in tree.rglob("*.md"):
            lines = re.sub(r"127\.0\.0\.1:9\b", f"127.0.0.1:{port}", page.read_text(encoding="utf-8")).split("\n")
            unused -= set(lines)
            page.write_text(upgrade_page("\n".join(replacements.get(line, line) for line in lines)), encoding="utf-8")
        for folder in (ADAPTERS, "config/examples/adapters/file", "config/examples/first-connection"):
            upgrade_directory(tree / folder)
        self.assertEqual(set(), unused, "prose.txt names lines that no document has")

    def test_commands_of_its_documents(self) -> None:
        with scratch.directory("released") as place:
            unpack_source(PREVIOUS, place)
            only = [word for page in documents(pathlib.Path(place)) for word in ("--only", str(page))]
            self.prepare_documents(pathlib.Path(place))
            self.run_module(pathlib.Path.cwd(), "tests.system.docs_commands.docs_commands", "--tree", place, *only,
                            "--corrected", str(RELEASED / PREVIOUS / "corrected.txt"))

    def test_its_python_client(self) -> None:
        with scratch.directory("released") as place:
            unpack_source(PREVIOUS, place)
            share_ports(place)
            self.run_module(place, "tests.system.client.cluster_test")


if __name__ == "__main__":
    harness.main()
