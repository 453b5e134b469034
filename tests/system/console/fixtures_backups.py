"""Accidents in the repository of the separate cluster that fixtures_operations.py starts."""
import shutil

from tests.system.console.lab import Lab


def damage_full_backups(lab: Lab) -> None:
    """Changes one bit in each, so that only a checksum shows the damage."""
    for rows in lab.vault.repository.glob("*/full-*/rows-*.age"):
        content = bytearray(rows.read_bytes())
        content[-1] ^= 1
        rows.write_bytes(content)


def empty_repository(lab: Lab) -> None:
    # The service keeps writing, so the files are moved away in one step.
    former = lab.vault.repository.rename(lab.vault.repository.with_name("former"))
    lab.vault.repository.mkdir()
    shutil.rmtree(former)


def backup_status_code(lab: Lab) -> int:
    return int(lab.separate.run_tool("backup", "status", check=False).returncode)
