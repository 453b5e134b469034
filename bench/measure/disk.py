"""The disk space of the nodes, measured and predicted."""
import pathlib


def allocated(directory: pathlib.Path) -> dict[str, int]:
    """The allocated bytes of each file below the directory."""
    found = {}
    for path in sorted(directory.rglob("*")):
        try:
            if path.is_file():
                found[str(path.relative_to(directory))] = 512 * path.stat().st_blocks
        except FileNotFoundError:
            continue
    return found


def predicted(records: int, value_bytes: int, rate: float, window_seconds: float) -> int:
    """The bytes of the record file, by "Estimate disk space" in docs/operations.md."""
    return round(records * 2 * value_bytes + rate * window_seconds * (1.4 * value_bytes + 600))
