"""The Java and .NET clients of the previous release pass its conformance tests against the current nodes.

    ./check --stage clients released_clients

That stage provides Java 8 and the .NET SDK. Its Python client runs in released_programs_test.py.
"""
import argparse
import os
import pathlib
import subprocess
import sys
import unittest

from tests.compat.releases import PREVIOUS, share_ports, unpack_source
from tests.system.conformance.build import JAVA_8
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests

OPTIONS = argparse.Namespace(build="build/check")


class ReleasedClientsTest(unittest.TestCase):
    def test_they_pass_the_conformance_tests_of_their_release(self):
        build = pathlib.Path(OPTIONS.build).resolve()
        environment = {**os.environ, "JAVA8_HOME": str(JAVA_8.parent)}
        with scratch.directory("released-clients") as place:
            unpack_source(PREVIOUS, place)
            share_ports(place)
            for module, *words in (["build"], ["conformance_test", "--build", build]):
                subprocess.run([sys.executable, "-B", "-m", f"tests.system.conformance.{module}", *words], cwd=place, env=environment,
                               check=True)


if __name__ == "__main__":
    run_tests(OPTIONS)
