"""The table of notices has exactly the kinds that the code raises, and the manual's page is made from it.

With MAINSTAY_REWRITE=1, the test writes the page again."""
import os
import pathlib
import re
import unittest

TOP = pathlib.Path(__file__).resolve().parents[2]
TABLE = TOP / "runtime/integration/hub/status/notices.def"
PAGE = TOP / "docs/integration/notices.md"
SOURCES = ("runtime/integration", "actors/adapters", "actors/adapter_host")
# These folders raise no notices, but build other lists that look alike.
NOT_SOURCES = (TOP / "runtime/integration/api", TOP / "runtime/integration/operations")
INTRODUCTION = """# Notices

A notice names a document, file or table that a person should check. Unlike a [dead letter](dead-letters.md), it blocks nothing and sends no
alert. To list and dismiss notices, use [`mainstay flow notices`](dead-letters.md#check-notices). A dismissed notice returns if its text
changes.

This page is generated from `runtime/integration/hub/status/notices.def`.
"""
KIND = r'"([a-z]+(?:_[a-z]+)*)"'
# A notice is a braced list that begins with its kind. It is an argument of one of these calls, or a value of one of these types.
CALLS = r"(?:\w*notices?|note|report\w*|notice_changes|(?:push|emplace)_back)\((?![^;{]*\bobject\()[^;{]*?\{?"
RAISES = rf"(?:\bNotice(?: \w+)?|\bDifference\{{|{CALLS})\s*\{{\s*"


def table_rows():
    return re.findall(r'(?m)^(GROUP|NOTICE)\("?([^",]+)"?(?:, "(.+)", "(.+)")?\)$', TABLE.read_text(encoding="utf-8"))


def page():
    lines = [INTRODUCTION.rstrip("\n")]
    for macro, name, meaning, remedy in table_rows():
        lines += ["", f"## {name}", "", "| Kind | Meaning | What to do |", "|---|---|---|"] if macro == "GROUP" else [
            f"| `{name}` | {meaning} | {remedy} |"]
    return "\n".join(lines) + "\n"


def constants_in(source):
    return re.findall(rf"constexpr (?:const char\*|std::string_view) (\w+) = {KIND};", source)


def kinds_in(source, headers=""):
    """A kind is written in the notice itself, or in a constant of the file or of a header."""
    source = re.sub(r"//.*", "", source)
    if not re.search(r"Notice|notice|\b(note|report)\(", source):
        return set()
    named = {name for first in re.findall(RAISES + r"([\w ?:]+),", source) for name in re.findall(r"\w+", first)}
    return {*re.findall(RAISES + KIND + ",", source), *re.findall(rf"note_operation\([^;\"]*{KIND},", source),
            *(kind for name, kind in constants_in(source + headers) if name in named or name == "kind" or name.endswith("_notice"))}


class NoticesTest(unittest.TestCase):
    maxDiff = None

    def test_the_table_has_the_kinds_that_the_code_raises(self):
        texts = {file: file.read_text(encoding="utf-8") for folder in SOURCES for file in (TOP / folder).rglob("*.?pp")
                 if file.parent not in NOT_SOURCES}
        headers = "\n".join(re.findall(r"inline constexpr .*", "".join(text for file, text in texts.items() if file.suffix == ".hpp")))
        raised = set().union(*(kinds_in(text, headers) for text in texts.values()))
        listed = sorted(name for macro, name, _, _ in table_rows() if macro == "NOTICE")
        self.assertEqual(sorted(raised), listed, f"the code (first) and {TABLE.name} (second)")

    def test_a_new_kind_is_found(self):
        for statement in ('plan.notice({"wet", key, "the pallet is wet"});', 'return Notice{\n    "wet", key};',
                          'TRY(notices_.report({{"wet", key}}));', 'notice_changes(view, name, {{"wet", key}});',
                          'constexpr const char* damp = "wet";\nnotices.push_back({is_dry ? other : damp, key});'):
            self.assertEqual(kinds_in(statement), {"wet"}, statement)

    def test_each_row_has_a_meaning_and_a_remedy(self):
        rows = [row for row in table_rows() if row[0] == "NOTICE" and all(row)]
        self.assertEqual(len(rows), TABLE.read_text(encoding="utf-8").count("\nNOTICE("))

    def test_the_page_is_the_table(self):
        if os.environ.get("MAINSTAY_REWRITE"):
            PAGE.write_text(page(), encoding="utf-8")
        self.assertEqual(PAGE.read_text(encoding="utf-8"), page(), "MAINSTAY_REWRITE=1 writes it again")


if __name__ == "__main__":
    unittest.main()
