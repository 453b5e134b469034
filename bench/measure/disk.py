"""The disk space of the nodes, measured and predicted."""
import pathlib

LOG_BYTES_MIN = 300e6
LOG_BYTES_MAX = 8 * 2 ** 30
BYTES_PER_WRITE_DURING_BACKUP = 12_000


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


def predicted(records: int, value_bytes: int, rate: float, window_seconds: float, backup_seconds: float) -> dict[str, int]:
    """Bytes by "Estimate disk space" in docs/operations.md. Only the node that takes the backup needs the part `backup`."""
    store = records * 2 * value_bytes + rate * window_seconds * (1.4 * value_bytes + 600)
    return {"records": round(store), "log": round(min(max(store / 8, LOG_BYTES_MIN), LOG_BYTES_MAX)),
            "backup": round(rate * backup_seconds * BYTES_PER_WRITE_DURING_BACKUP)}
