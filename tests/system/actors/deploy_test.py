"""`mainstay actor deploy` on nodes of this host. tests/system/deploy/deploy_test.py covers other hosts."""
import contextlib
import pathlib
import re
import shlex
import shutil
import sqlite3
import subprocess

from tests.system.actors.short_loop import OPTIONS, ShortLoopTest, program
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

SANITIZED = r"""#include <stdio.h>
int main(void) {
  dprintf(3, "{\"protocol\":1,\"methods\":[\"ask\"]}\n");
  FILE* node = fdopen(3, "r");
  static char line[4096];
  if (!fgets(line, sizeof line, node)) return 0;
  while (fgets(line, sizeof line, node)) dprintf(3, "{\"end\":\"done\",\"reply\":\"7\"}\n");
}
"""


class DeployTest(ShortLoopTest):
    def installed(self):
        return {file: file.read_bytes() for node in self.cluster.ids for file in self.actors(node).rglob("*") if file.is_file()}

    def test_the_commands_of_the_manual(self):
        self.start()
        block = re.search("```console\n(.*?)```", pathlib.Path("docs/actor-code.md").read_text(), re.DOTALL)[1]
        commands = re.findall(r"^\$ mainstay (.*)\n((?:[^$].*\n)*)", block, re.MULTILINE)
        self.assertEqual(3, len(commands))
        for command, expected in commands:
            self.assertIn(expected.partition("…")[0], self.tool(*shlex.split(command)))

    def test_the_first_call_runs_the_new_code_and_other_kinds_keep_running(self):
        self.start(3)
        for node in self.cluster.ids:
            self.actors(node).mkdir()
            shutil.copy("clients/actor/python/mainstay_actor.py", self.actors(node))
            (self.actors(node) / "copied.py").write_text(program(kinds=("copied",)))
            (self.actors(node) / "copied.toml").write_text('settings.program = ["python3", "copied.py"]')
        self.write("neighbour.py", program(kinds=("neighbour",)))
        self.deploy("neighbour.py")
        others = [self.call(kind, "pid") for kind in ("copied", "neighbour")]
        self.write("shop.toml", "shards = 3")
        for version in range(4):
            self.write("main.py", program(version))
            self.assertEqual("deployed shop on 3 nodes\n", self.deploy("main.py"))
            self.assertEqual({version}, self.on_all_shards())
            (self.home / "shop.toml").unlink(missing_ok=True)
        self.wait_until_spread("shop")
        self.assertEqual(3, len(self.on_all_shards(method="pid")), "a program without a definition keeps the installed settings")
        self.assertEqual(others, [self.call(kind, "pid") for kind in ("copied", "neighbour")])
        self.assertEqual(2, len(list((self.actors(2) / "shop.program").iterdir())))
        workers = self.on_all_shards(method="pid")
        self.deploy("main.py")
        self.assertEqual(workers, self.on_all_shards(method="pid"))

    def test_a_mistake_changes_nothing(self):
        self.start()
        self.write("shop/main.py", program())
        self.deploy("shop")
        before, worker = self.installed(), self.call(method="pid")
        self.write("shop/main.py", "def (")
        self.assertRegex(self.deploy("shop/main.py", code=4), "(?s)line 1.*SyntaxError")
        self.write("shop/shop.toml", 'settings.program = ["python3", "main.py"]')
        self.assertRegex(self.deploy("shop", code=4), 'SyntaxError.*File "(./)?main.py", line 1')
        self.write("shop/main.py", program())
        self.write("shop/shop.toml", 'shard = 2\nsettings.program = ["python3", "main.py"]')
        self.assertIn("shard", self.deploy("shop/shop.toml", code=2))
        self.assertIn("no methods for the kind 'other'", self.deploy("shop/main.py", "--kind", "other", code=4))
        self.assertIn("absent", self.deploy("absent", code=3))
        self.write("notes.txt", "")
        self.assertIn("neither a Python script nor an executable", self.deploy("notes.txt", code=2))
        self.assertEqual((before, worker), (self.installed(), self.call(method="pid")))

    def test_one_failing_or_stopped_node_leaves_the_previous_code_everywhere(self):
        self.start(3)
        self.write("shop.toml", "shards = 3")
        self.write("main.py", program(1))
        self.deploy("main.py")
        before = self.installed()
        self.write("main.py", program(2, "assert '/node3/' not in os.getcwd(), 'planted'"))
        self.assertRegex(self.deploy("main.py", code=4), "cannot start on node 3.*planted")
        self.assertEqual((before, {1}), (self.installed(), self.on_all_shards()))
        self.assertNotIn("planted", self.tool("actor", "list"))
        self.cluster.kill(3)
        wait_until(lambda: not self.cluster.view(1)["members"][2]["connected"], 30, "the closed link")
        self.assertIn("node 3 is down", self.deploy("main.py", code=5))
        self.assertEqual(before, self.installed())

    def test_a_script_brings_what_it_loads_and_a_directory_brings_everything(self):
        self.start()
        files = {"lib/rates.py": "RATE = 5", "limit.txt": "2", "unrelated.txt": "", ".env": "", "venv/pyvenv.cfg": "",
                 "main.py": program("RATE * LIMIT", "from lib.rates import RATE\nLIMIT = int(open('limit.txt').read())", ("shop", "till"))}
        for name, text in files.items():
            self.write(f"project/{name}", text)
        self.assertEqual("deployed shop on 1 node\ndeployed till on 1 node\n", self.deploy("project/main.py"))
        self.assertEqual([10, 10], [self.call(), self.call("till")])
        names = {"shop.toml", "till.toml", "rates.py", "limit.txt", "main.py", "mainstay_actor.py"}
        self.assertEqual(names, {file.name for file in self.installed()})
        self.deploy("project", "--kind", "till")
        self.assertEqual(names | {"unrelated.txt"}, {file.name for file in self.installed()})

    def test_a_script_brings_its_files_however_it_loads_them(self):
        self.start()
        start = """import sqlite3, sys
sys.path.insert(0, "lib")
import first, second
ROW = sqlite3.connect("rates.db").execute("pragma user_version").fetchone()"""
        answer = "[config.parser.getint('room', 'limit', fallback=0), first.X, second.X, *ROW]"
        files = {"lib/first.py": "X = 2", "second.py": "X = 3", "plant.ini": "[room]\nlimit = 1",
                 "config.py": "import configparser\nparser = configparser.ConfigParser()\nparser.read('plant.ini')",
                 "main.py": "import config\n" + program(answer, start)}
        for name, text in files.items():
            self.write(name, text)
        with contextlib.closing(sqlite3.connect(self.home / "rates.db")) as database:
            database.execute("pragma user_version = 4")
        self.deploy("main.py")
        self.assertEqual([1, 2, 3, 4], self.call())

    def test_a_script_finds_the_library_after_it_restarts_its_interpreter(self):
        self.start()
        restart = "import os, sys\nif not sys.flags.optimize:\n    os.execv(sys.executable, [sys.executable, '-O', *sys.argv])\n"
        self.write("main.py", restart + program("sys.flags.optimize"))
        self.deploy("main.py")
        self.assertEqual(1, self.call())

    def test_a_script_gets_the_arguments_of_its_definition(self):
        self.start()
        self.write("north.txt", "N")
        self.write("shop.toml", 'settings.program = ["python3", "main.py", "north.txt"]')
        self.write("main.py", program("SITE", "import sys\nSITE = open(sys.argv[1]).read()"))
        self.deploy("main.py")
        self.assertEqual("N", self.call())
        (self.home / "shop.toml").unlink()
        self.write("main.py", program("SITES", "import sys\nSITES = [open(name).read() for name in sys.argv[1:]]"))
        self.deploy("main.py")
        self.assertEqual(["N"], self.call(), "the installed definition supplies them")

    def test_a_built_program_is_found_in_its_build_directory(self):
        self.start()
        self.write("probe/build/CMakeCache.txt", "")
        shutil.copy(f"{OPTIONS.build}/tests/system/actors/probe_actor", self.home / "probe/build")
        self.assertEqual("deployed probe on 1 node\n", self.deploy("probe/build/probe_actor"))
        self.write("probe/probe.toml", 'shards = 2\nsettings.program = ["./probe_actor"]')
        self.deploy("probe")
        self.assertEqual(2, len(self.on_all_shards("probe", "pid")))
        self.assertEqual({"probe.toml", "probe_actor"}, {file.name for file in self.installed()})

    def test_a_sanitized_program_needs_no_memory_setting(self):
        self.start()
        subprocess.run(["gcc", "-fsanitize=address", "-xc", "-", "-o", self.home / "checked"], input=SANITIZED, text=True, check=True)
        self.assertIn("Use --kind", self.deploy("checked", code=2))
        self.deploy("checked", "--kind", "shop")
        self.assertEqual(7, self.call())


if __name__ == "__main__":
    run_tests(OPTIONS)
