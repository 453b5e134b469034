"""Checks the console's sources and tests with the TypeScript compiler and ESLint.

    python3 -m tests.system.console.lint
"""
import subprocess
import sys

from . import npm


def main():
    environment = npm.install()
    modules = npm.TOOLS / "node_modules"
    # Two packages provide .bin/tsc, so the path names the one with TypeScript 7.
    commands = [[modules / "@typescript/native/bin/tsc", "--project", "clients/console"],
                [modules / ".bin/eslint", "--config", npm.HERE / "eslint.config.cjs", "--max-warnings", "0", "clients/console/src",
                 npm.HERE]]
    return max(subprocess.run(command, cwd=npm.TOP, env=environment, check=False).returncode != 0 for command in commands)


if __name__ == "__main__":
    sys.exit(int(main()))
