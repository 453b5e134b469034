"""Proves that commits change only the comments of C++ files, or that they leave every literal as it is.

    python3 tests/tidy/same_code.py RANGE             each commit changes only comments and spacing
    python3 tests/tidy/same_code.py --literals RANGE  each commit keeps all strings, characters and numbers, as a rename must

RANGE selects commits as it does for git log, such as main..HEAD.
"""
import argparse
import collections
import re
import subprocess
import sys

TOKEN = re.compile(r"""
    (?P<comment> //[^\n]* | /\*.*?\*/ )
  | (?P<include> \#\s*include\s*[<"][^>"\n]+[>"] )
  | (?P<literal> (?:u8|[uUL])? (?: R"(?P<mark>[^(\s]*)\(.*?\)(?P=mark)" | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])+' )
               | \.?\d (?:[eEpP][+-]|'?[\w.])* )
  | \w+ | \+\+ | -- | && | \|\| | \S""", re.DOTALL | re.VERBOSE)


def git(*words: str) -> str:
    return subprocess.check_output(["git", *words], encoding="utf-8")


def tokens(blob: str, only_literals: bool) -> list[str]:
    """Returns the tokens of a file's version. Git names a missing version with zeros."""
    text = git("cat-file", "blob", blob) if blob.strip("0") else ""
    return [token[0] for token in TOKEN.finditer(text) if (token["literal"] if only_literals else not token["comment"])]


def count_words(literals: list[str]) -> collections.Counter[str]:
    """Counts the literals. Strings count by their words, because the formatter may split a long string at another space."""
    return collections.Counter(word for literal in literals for word in literal.strip('"').split())


def differences(commit: str, only_literals: bool) -> list[str]:
    found = []
    before: list[str] = []
    after: list[str] = []
    for line in git("diff-tree", "-r", "--no-commit-id", commit).splitlines():
        _, _, old, new, _, path = line.split(maxsplit=5)
        is_cpp = path.endswith((".cpp", ".hpp", ".def", ".cpp.in"))
        if only_literals and is_cpp:
            before += tokens(old, True)
            after += tokens(new, True)
        elif not only_literals and (not is_cpp or tokens(old, False) != tokens(new, False)):
            found.append(f"changes more than comments in {path}")
    removed, added = count_words(before), count_words(after)
    return found + [f"removes {text}" for text in removed - added] + [f"adds {text}" for text in added - removed]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--literals", action="store_true")
    parser.add_argument("range")
    options = parser.parse_args()
    commits = git("rev-list", "--reverse", options.range).split()
    problems = [f"{commit[:8]} {problem}" for commit in commits for problem in differences(commit, options.literals)]
    print(*problems, f"{len(commits)} commits, {len(problems)} differences", sep="\n")
    return 1 if problems or not commits else 0


if __name__ == "__main__":
    sys.exit(main())
