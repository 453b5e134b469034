"""Runs the console block of docs/clients.md that installs the client, where there is no index, and uses what it installed. Then the
same with each package of a release, under both distribution names.

    python3 install.py DIRECTORY
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys

SOURCE = pathlib.Path(__file__).resolve().parents[1]
PAGE = SOURCE.parents[1] / "docs" / "clients.md"


def make_repository(place):
    """What a reader has cloned, as far as it matters here."""
    shutil.copytree(SOURCE, place / "clients/python", symlinks=True, ignore=shutil.ignore_patterns("__pycache__", "*.egg-info"))
    for words in (["init"], ["add", "."], ["-c", "user.name=test", "-c", "user.email=test", "commit", "-m", "The client"]):
        subprocess.run(["git", *words, "--quiet"] if words[0] != "add" else ["git", *words], cwd=place, check=True)


def run(command, work):
    done = subprocess.run(["bash", "-c", command], cwd=work, capture_output=True, text=True,
                          env={**os.environ, "PIP_NO_INDEX": "1", "PIP_DISABLE_PIP_VERSION_CHECK": "1"})
    if done.returncode != 0:
        sys.exit(f"{command}\n{done.stdout}{done.stderr}")


def check_installed(work):
    installed, = work.glob("client/lib/python3*/site-packages/mainstay")
    wanted = {path.name for path in (SOURCE / "src/mainstay").glob("*.py")} | {"py.typed"}
    if not wanted <= {path.name for path in installed.iterdir()}:
        sys.exit(f"{installed} lacks {sorted(wanted - {path.name for path in installed.iterdir()})}")


def main():
    work = pathlib.Path(sys.argv[1]).resolve()
    shutil.rmtree(work, ignore_errors=True)
    make_repository(work / "mainstay")
    block, = re.findall(r"^```console\n(.*?)^```", PAGE.read_text(encoding="utf-8"), re.DOTALL | re.MULTILINE)
    for command in re.findall(r"^\$ (.*)$", block, re.MULTILINE):
        run(command.replace("/usr/src/mainstay", str(work / "mainstay")), work)
    check_installed(work)
    run("client/bin/pip uninstall --quiet --yes mainstay", work)
    run("python3 -B mainstay/clients/python/wheel_backend.py .", work)
    for name, files in (("mainstay", "mainstay-*"), ("mainstay-runtime-client", "mainstay_runtime_client-*")):
        for suffix in (".whl", ".tar.gz"):
            run(f"client/bin/pip install --quiet ./{files}{suffix} && client/bin/python -I -c 'import mainstay'", work)
            check_installed(work)
            run(f"client/bin/pip uninstall --quiet --yes {name} && ! client/bin/python -I -c 'import mainstay'", work)
    shutil.rmtree(work)


if __name__ == "__main__":
    main()
