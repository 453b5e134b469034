"""Installs the locked test tools from npm into build/npm/console, so that the source tree holds no third-party code."""
import fcntl
import os
import pathlib
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parents[2]
TOOLS = TOP / "build" / "npm" / "console"


def require(*programs):
    missing = [program for program in programs if shutil.which(program) is None]
    if missing:
        sys.exit(f"The console's tests need {', '.join(missing)} on the PATH. Install Node.js 26, and run ./check --packages.")


def install():
    """Returns the environment in which Node.js finds the tools. Tests that start at the same time share one installation."""
    require("node", "npm")
    TOOLS.mkdir(parents=True, exist_ok=True)
    wanted, stamp = (HERE / "package-lock.json").read_bytes(), TOOLS / "installed"
    with open(TOOLS / "lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_bytes() != wanted:
            stamp.unlink(missing_ok=True)
            for name in ("package.json", "package-lock.json"):
                shutil.copy(HERE / name, TOOLS)
            subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier"], cwd=TOOLS, check=True)
            stamp.write_bytes(wanted)
    return {**os.environ, "NODE_PATH": str(TOOLS / "node_modules")}
