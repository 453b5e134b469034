"""Splits a page into its procedures, for tests that follow them in another order than the page's."""
import pathlib
import re

from .docs_commands import PIECE, Expected, commands

Procedure = list[tuple[str, Expected]]


def procedures(page: str) -> dict[str, Procedure]:
    """Heading -> commands, for each second-level section that has commands. The text before the first heading has the key ""."""
    parts = ["", *re.split(r"^## (.*)\n", pathlib.Path(page).read_text(encoding="utf-8"), flags=re.MULTILINE)]
    return {heading: found for heading, text in zip(parts[::2], parts[1::2]) if (found := commands(text))}


def shell_procedures(page: str) -> dict[str, list[str]]:
    """Heading of any level below the title -> the lines of its ```sh blocks, for each section that has some."""
    parts = re.split(r"^##+ (.*)\n", pathlib.Path(page).read_text(encoding="utf-8"), flags=re.MULTILINE)
    found = {heading: [line.strip() for piece in PIECE.finditer(text) if piece["language"] == "sh" for line in piece["body"].splitlines()]
             for heading, text in zip(parts[1::2], parts[2::2])}
    return {heading: lines for heading, lines in found.items() if lines}
