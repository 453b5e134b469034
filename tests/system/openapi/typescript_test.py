"""Generates TypeScript types from the OpenAPI description, compiles client.mts with them, and runs it against a node.

    python3 -m tests.system.openapi.typescript_test --build DIR

The generator comes from npm and is installed into the build directory. Without npm, the test is skipped.
"""
import argparse
import json
import pathlib
import shutil
import subprocess
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests, skip_module
from tests.system.lab.cluster import Cluster

OPTIONS = argparse.Namespace(build="build/check")
# The generator needs the API of TypeScript 5. TypeScript 7 compiles the client.
PACKAGES = ["openapi-typescript@7.13.0", "openapi-fetch@0.17.0", "typescript@5.9.3", "@typescript/native@npm:typescript@7.1.2"]


class TypeScriptTest(unittest.TestCase):
    def run_in(self, folder, *words):
        done = subprocess.run(words, cwd=folder, capture_output=True, text=True, timeout=200, check=False)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)
        return done.stdout

    def test_a_generated_client_posts_entries_and_filters_balances(self):
        folder = pathlib.Path(OPTIONS.build).resolve() / "npm" / "typescript"
        stamp = folder / "installed"
        if not stamp.exists() or stamp.read_text(encoding="ascii").split() != PACKAGES:
            folder.mkdir(parents=True, exist_ok=True)
            self.run_in(folder, "npm", "install", "--prefix", ".", "--silent", "--no-audit", "--no-fund", "--ignore-scripts", *PACKAGES)
            stamp.write_text(" ".join(PACKAGES), encoding="ascii")
        shutil.copy(pathlib.Path(__file__).with_name("client.mts"), folder)
        self.run_in(folder, "node_modules/.bin/openapi-typescript", pathlib.Path("schemas/openapi.yaml").resolve(), "-o", "mainstay.ts")
        compiler = "node_modules/@typescript/native/bin/tsc"
        self.run_in(folder, compiler, "--strict", "--target", "es2022", "--module", "nodenext", "client.mts")

        place = scratch.make("typescript")
        self.addCleanup(scratch.remove, place)
        cluster = Cluster(place, nodes=1, build=OPTIONS.build)
        self.addCleanup(cluster.stop)
        cluster.start()
        self.assertEqual([[["3", "15"]], [".."]], json.loads(self.run_in(folder, "node", "client.mjs", cluster.endpoint(1))))


if __name__ == "__main__":
    if shutil.which("npm") is None or shutil.which("node") is None:
        skip_module("npm and node are not installed")
    run_tests(OPTIONS)
