"""Scripts written for the previous release's tool keep working: each command, option, exit code, JSON field and result line remains.

    python3 -m tests.compat.commands_test --build DIR
"""
import argparse
import contextlib
import unittest

from tests.compat.releases import PREVIOUS, RELEASED, rows_of
from tests.compat.scenes import Scene, scene_of
from tests.compat.transcript import parse
from tests.system.lab.cases import run_tests

OPTIONS = argparse.Namespace(build="build/check")
REMOVED_OPTION = " --require-token"  # It has a step in the upgrade notes.


def transcripts(scene=""):
    """Fails if there is none, so that a loop over them cannot pass without running."""
    paths = sorted((RELEASED / PREVIOUS / "commands").glob(f"{scene}*.txt"))
    if not paths:
        raise FileNotFoundError(f"release {PREVIOUS} has no transcript {scene}*.txt")
    return paths


def check_transcript(case, path, tool, nodes, before_step=lambda scene, step: None, is_released_node=False):
    text = path.read_text(encoding="utf-8")
    if not is_released_node:
        # Current nodes give a new collection another default conflict rule.
        text = text.replace('"conflict":"last_writer_wins"', '"conflict":"keep_both"')
    steps = parse(text)
    case.assertTrue(steps, path)
    with contextlib.ExitStack() as cleanups:
        scene = scene_of(path)(PREVIOUS, tool, nodes, cleanups)
        for step in steps:
            before_step(scene, step)
            with case.subTest(f"{path}:{step.line}"):
                if run := scene.play(step):
                    expected = "\n".join(step.lines)
                    case.fail(f"{step.command}\n--- expected exit code {step.exit_code} and\n{expected}\n"
                              f"--- got exit code {run.returncode} and\n{run.stdout}--- on standard error\n{run.stderr}")


def probe_options(scene, row):
    """Passes a command with all its options to the tool, followed by unknown options so that nothing is executed.

    The tool names the first word that it does not know. Each value looks like an unknown option, and so it is named if its option no
    longer takes a value. Each switch is followed by such a pair, which exposes a switch that now takes a value."""
    words = []
    for word in row.split():
        if word.endswith("="):
            words += [word[:-1], "--stray-value"]
        else:
            words += [word, "--endpoint", "--stray-value"] if word.startswith("--") else [word]
    run = scene.run(f"{' '.join(words)} --first-unknown --second-unknown")
    return run.returncode, run.stderr


class CommandsTest(unittest.TestCase):
    def check(self, scene):
        for path in transcripts(scene):
            check_transcript(self, path, OPTIONS.build, OPTIONS.build)

    def test_options(self):
        with contextlib.ExitStack() as cleanups:
            scene = Scene(PREVIOUS, OPTIONS.build, OPTIONS.build, cleanups)
            for row in ("mainstay no-such-command", "mainstay get --no-such-option", "mainstay get --level", "mainstay list --all="):
                self.assertNotIn("--first-unknown", probe_options(scene, row)[1], f"this test would not notice: {row}")
            for row in rows_of(RELEASED / PREVIOUS / "options.txt"):
                with self.subTest(command=row):
                    exit_code, message = probe_options(scene, row.replace(REMOVED_OPTION, ""))
                    self.assertEqual(2, exit_code, message)
                    self.assertIn("--first-unknown", message)

    def test_offline(self):
        self.check("offline")

    def test_records(self):
        self.check("records")

    def test_members(self):
        self.check("members")

    def test_flows(self):
        self.check("flows")

    def test_actors(self):
        self.check("actors")

    def test_backup(self):
        self.check("backup")

    def test_zones(self):
        self.check("zones")

    def test_regions(self):
        self.check("regions")

    def test_upgrade(self):
        self.check("upgrade")


if __name__ == "__main__":
    run_tests(OPTIONS)
