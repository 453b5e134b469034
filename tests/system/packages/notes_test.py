"""The notes of a release stand alone: release/notes."""
import pathlib
import runpy
import tomllib
import unittest

NOTES = pathlib.Path("release/notes")
WORDS_MAX = 1150
CHANGES = """# Changes

## 0.5.10, not yet released

- Later.

## 0.5.1

One line
and its end.

- A [page](docs/a.md#part) and [b.md](docs/b.md#part), in
  two lines.
- `x`

## 0.5.0
"""


class NotesTest(unittest.TestCase):
    def test_a_section_becomes_a_text_of_its_own(self) -> None:
        notes_of = runpy.run_path(str(NOTES))["notes_of"]
        self.assertEqual("One line and its end.\n\n- A page (docs/a.md) and docs/b.md, in two lines.\n- `x`\n", notes_of("0.5.1", CHANGES))
        self.assertEqual("- Later.\n", notes_of("0.5.10", CHANGES))
        self.assertEqual("", notes_of("0.5", CHANGES))

    def test_tables_and_steps_keep_their_lines(self) -> None:
        notes_of = runpy.run_path(str(NOTES))["notes_of"]
        blocks = "| a | b |\n|---|---|\n| c | d |\n\n1. One.\n2. Two.\n"
        self.assertEqual(f"See fixes.\n\n{blocks}", notes_of("1.0", f"## 1.0\n\nSee [fixes](#fixes).\n\n{blocks}"))

    def test_the_present_release_has_some(self) -> None:
        script = runpy.run_path(str(NOTES))
        release = tomllib.loads(pathlib.Path("clients/python/pyproject.toml").read_text(encoding="utf-8"))["project"]["version"]
        notes = script["notes_of"](release, script["CHANGES"].read_text(encoding="utf-8"))
        self.assertGreater(len(notes.splitlines()), 1)
        self.assertNotIn("](", notes)
        self.assertLessEqual(len(notes.split()), WORDS_MAX, "leave out topics, or move upgrade steps to docs/upgrade-notes.md")


if __name__ == "__main__":
    unittest.main()
