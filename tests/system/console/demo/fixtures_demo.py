"""What the browser tests do to the demo."""
import pathlib
import shutil
from typing import Any

from clients.demo.plant.files import write_whole
from tests.system.console.demo_lab import DemoLab
from tests.system.lab.findings import MACHINE_FINDINGS


def tool(lab: DemoLab, *words: object) -> dict[str, Any]:
    """A failure is a result too, because the exit code is one of the tool's verdicts."""
    done = lab.run_tool(*words)
    return {"code": done.returncode, "output": done.stdout, "errors": done.stderr}


def machine_findings(_: DemoLab) -> list[str]:
    return sorted(MACHINE_FINDINGS)


def read_file(lab: DemoLab, name: str) -> str:
    return (lab.data / name).read_text(encoding="utf-8")


def write_file(lab: DemoLab, name: str, text: str) -> None:
    write_whole(lab.data / name, text)


def damage_full_backups(lab: DemoLab) -> list[pathlib.Path]:
    """Changes one bit in the largest file of each full backup, and returns these files."""
    files = [max(folder.rglob("*.age"), key=lambda file: file.stat().st_size) for folder in lab.data.glob("repository/**/*full-*/")]
    for file in files:
        content = bytearray(file.read_bytes())
        content[len(content) // 2] ^= 1
        file.chmod(0o600)
        file.write_bytes(content)
    return files


def empty_repository(lab: DemoLab) -> None:
    """Moves each entry away in one step, because the backup service keeps writing."""
    for entry in list((lab.data / "repository").iterdir()):
        shutil.move(entry, lab.directory / f"removed-{entry.name}")


def heal(_: DemoLab) -> None:
    """ctest gives each test a demo of its own. Tests that you start together share one, so a failure can make the later ones fail."""
