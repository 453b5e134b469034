"""Generates C# clients as docs/api.md says, compiles Program.cs with each, and runs it against a restored cluster.

It needs dotnet with ASP.NET Core 8, and npm. ./check --stage clients provides them.
"""
import argparse
import pathlib
import re
import shutil
import subprocess
import sys
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
# The SDK's own copy of Newtonsoft.Json makes NuGet unnecessary.
PROJECT = """<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType><TargetFramework>net8.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>
    <RunAnalyzers>false</RunAnalyzers><UseAppHost>false</UseAppHost>
  </PropertyGroup>
  <ItemGroup><Reference Include="$(MSBuildToolsPath)/Newtonsoft.Json.dll"/></ItemGroup>
</Project>"""


class CSharpTest(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(scratch.make("csharp")).resolve()
        self.addCleanup(scratch.remove, self.home)
        adapters = shutil.copytree("tests/system/docs_commands/adapters", self.home / "adapters")
        for folder in ("exchange/in", "exchange/held", "services/actors"):
            (self.home / folder).mkdir(parents=True)
        self.cluster = Cluster(self.home / "cluster", nodes=1, build=OPTIONS.build, options={"adapters.directory": str(adapters)})
        self.addCleanup(self.cluster.stop)
        backups = Backups(self.home, self.cluster)
        self.shell(self.home, f"{self.cluster.tool} actor new counter && cp counter/*_actor.py counter/counter.toml services/actors")
        self.cluster.start()
        self.cluster.declare("things")
        self.cluster.run_tool("put", "things", "old", "{}")
        backups.wait_restorable(time.time(), 90)
        backups.lose_site()
        backups.restore_site()
        self.cluster.run_tool("restore", "resume")
        wait_until(lambda: self.cluster.run_tool("actor", "call", "counter", "A", "forget", check=False).returncode == 0, 60, "actors run")

    def shell(self, folder, command):
        done = subprocess.run(["sh", "-ec", command], cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=400)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)
        return done.stdout

    def generate_and_run(self, options="", settings=None):
        manual = pathlib.Path("docs/api.md").read_text(encoding="utf-8").split("## Generate a client\n")[1]
        commands = re.search(r"(?s)```sh\n(.*?)\n```", manual)[1].replace("127.0.0.1:7400", self.cluster.endpoint(1))
        project = self.home / "project"
        project.mkdir()
        self.shell(project, f"{commands} {options}")
        shutil.copy(pathlib.Path(__file__).with_name("Program.cs"), project)
        if settings:
            shutil.copy(f"config/examples/nswag/{settings}", project)
        (project / "Program.csproj").write_text(PROJECT)
        (project / "nuget.config").write_text("<configuration><packageSources><clear/></packageSources></configuration>")
        self.shell(project, "dotnet build --disable-build-servers --output out")
        return self.shell(project, f"dotnet out/Program.dll http://{self.cluster.endpoint(1)}").strip()

    def test_default_options(self):
        self.assertEqual("1234567890.1234567", self.generate_and_run())

    def test_newtonsoft_with_exact_numbers(self):
        self.assertEqual("1234567890.123456789", self.generate_and_run("/GenerateOptionalPropertiesAsNullable:true", "Newtonsoft.cs"))

    def test_system_text_json(self):
        self.assertEqual("1234567890.123456789", self.generate_and_run("/JsonLibrary:SystemTextJson", "SystemTextJson.cs"))


if __name__ == "__main__":
    if missing := [name for name in ("dotnet", "npm") if not shutil.which(name)]:
        sys.exit(f"This test needs {' and '.join(missing)}. Run ./check --stage clients.")
    run_tests(OPTIONS)
