"""Makes the package for pip (PEP 517, PEP 660) with the standard library alone.

pip builds in an environment of its own, which it fills from an index with what a build requires. A plant has no index, so this build
requires nothing.

    python3 wheel_backend.py DIRECTORY

writes the wheel and the source package under both distribution names.
"""
from __future__ import annotations

import base64
import hashlib
import io
import pathlib
import re
import runpy
import sys
import tarfile
import zipfile
from typing import Any, Mapping, Optional

HERE = pathlib.Path(__file__).resolve().parent
read_toml = runpy.run_path(str(HERE / "src/mainstay/_toml.py"))["loads"]
PROJECT = read_toml((HERE / "pyproject.toml").read_text(encoding="utf-8"))["project"]
# On the Python Package Index, the name "mainstay" belongs to another project. The module is `mainstay` under either name.
PUBLIC_NAME = "mainstay-runtime-client"
Settings = Optional[Mapping[str, Any]]


def build_wheel(wheel_directory: str, config_settings: Settings = None, metadata_directory: str | None = None) -> str:
    return _write_wheel(wheel_directory, PROJECT["name"], _modules())


def build_editable(wheel_directory: str, config_settings: Settings = None, metadata_directory: str | None = None) -> str:
    return _write_wheel(wheel_directory, PROJECT["name"], {"mainstay.pth": f"{HERE / 'src'}\n".encode()})


def build_sdist(sdist_directory: str, config_settings: Settings = None) -> str:
    return _write_sdist(sdist_directory, PROJECT["name"])


def _modules() -> dict[str, bytes]:
    package = HERE / "src" / "mainstay"
    return {f"mainstay/{path.name}": path.read_bytes() for path in sorted(package.glob("*.py")) + [package / "py.typed"]}


def _release(distribution: str) -> str:
    """https://packaging.python.org/en/latest/specifications/binary-distribution-format/#escaping-and-unicode"""
    return f"{re.sub('[-_.]+', '_', distribution).lower()}-{PROJECT['version']}"


def _write_sdist(directory: str, distribution: str) -> str:
    """https://packaging.python.org/en/latest/specifications/source-distribution-format/"""
    release = _release(distribution)
    paths = [HERE / "LICENSE", *sorted(HERE.glob("*.*")), *sorted(HERE.glob("src/mainstay/*.*"))]
    files = {str(path.relative_to(HERE)): path.read_bytes() for path in paths if path.is_file()}
    files["pyproject.toml"] = re.sub(rb"(?m)^name = .*$", f'name = "{distribution}"'.encode(), files["pyproject.toml"], count=1)
    files["PKG-INFO"] = _metadata(distribution).encode()
    with tarfile.open(pathlib.Path(directory, f"{release}.tar.gz"), "w:gz") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(f"{release}/{name}")
            member.size, member.mtime = len(content), int(paths[0].stat().st_mtime)
            archive.addfile(member, io.BytesIO(content))
    return f"{release}.tar.gz"


def _metadata(distribution: str) -> str:
    """https://packaging.python.org/en/latest/specifications/core-metadata/"""
    fields = [("Metadata-Version", "2.1"), ("Name", distribution), ("Version", PROJECT["version"]), ("Summary", PROJECT["description"]),
              ("License", PROJECT["license"]["text"]), *(("Classifier", one) for one in PROJECT["classifiers"]),
              ("Requires-Python", PROJECT["requires-python"]), ("Description-Content-Type", "text/markdown")]
    text = pathlib.Path(HERE, str(PROJECT["readme"])).read_text(encoding="utf-8")
    return "".join(f"{name}: {value}\n" for name, value in fields) + "\n" + text


def _write_wheel(directory: str, distribution: str, files: dict[str, bytes]) -> str:
    """https://packaging.python.org/en/latest/specifications/binary-distribution-format/"""
    about = f"{_release(distribution)}.dist-info"
    files = {**files, f"{about}/LICENSE": (HERE / "LICENSE").read_bytes(), f"{about}/METADATA": _metadata(distribution).encode(),
             f"{about}/WHEEL": b"Wheel-Version: 1.0\nGenerator: mainstay\nRoot-Is-Purelib: true\nTag: py3-none-any\n"}
    record = ""
    for name, content in files.items():
        digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
        record += f"{name},sha256={digest},{len(content)}\n"
    files[f"{about}/RECORD"] = f"{record}{about}/RECORD,,\n".encode()
    wheel = f"{_release(distribution)}-py3-none-any.whl"
    with zipfile.ZipFile(pathlib.Path(directory, wheel), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return wheel


if __name__ == "__main__":
    for each in (PROJECT["name"], PUBLIC_NAME):
        print(_write_wheel(sys.argv[1], each, _modules()), _write_sdist(sys.argv[1], each), sep="\n")
