"""Writes the headers that headers-forwarding.txt lists.

    forwarding_headers.py DIRECTORY
"""
import pathlib
import sys

TABLE = pathlib.Path(__file__).with_name("headers-forwarding.txt")
OPENING = "// Generated. This header keeps the path and the names of an earlier release working.\n#pragma once\n\n"


def forwarding_headers() -> dict[str, str]:
    """Maps each old path to the text of its header."""
    headers: dict[str, str] = {}
    path = ""
    for line in TABLE.read_text(encoding="utf-8").splitlines():
        if line.startswith("  "):
            headers[path] += line[2:] + "\n"
        elif line and not line.startswith("#"):
            path, *includes = line.split()
            if path in headers:
                raise ValueError(f"{TABLE.name} lists {path} twice")
            headers[path] = OPENING + "".join(f'#include "{include}"\n' for include in includes)
    return headers


def write_headers(directory: pathlib.Path) -> None:
    for path, text in forwarding_headers().items():
        (directory / path).parent.mkdir(parents=True, exist_ok=True)
        (directory / path).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    write_headers(pathlib.Path(sys.argv[1]))
