"""`mainstay actor run` with real debuggers."""
import json
import os
import signal
import subprocess

from tests.system.actors.short_loop import OPTIONS, ShortLoopTest, program
from tests.system.lab.cases import run_tests
from tests.system.lab.process import can_trace, wait_until

ATTACHED = "run in this terminal"


class Terminal:
    """A command in the background, with its input and its output."""

    def __init__(self, test, *words):
        self.log = test.place / f"terminal-{id(self)}"
        with self.log.open("w") as log:
            self.process = subprocess.Popen(["mainstay", *words], cwd=test.home, env=test.environment, stdin=subprocess.PIPE, stdout=log,
                                            stderr=log, text=True, start_new_session=True)
        test.addCleanup(self.close)

    def type(self, *lines):
        print(*lines, sep="\n", file=self.process.stdin, flush=True)

    def wait_for(self, text, times=1):
        try:
            wait_until(lambda: self.log.read_text().count(text) >= times, 60, text)
        except Exception as error:
            raise AssertionError(self.log.read_text()) from error

    def result(self):
        return self.process.wait(60), self.log.read_text().splitlines()[-1]

    def close(self):
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()


class RunTest(ShortLoopTest):
    def attach(self, *command):
        terminal = Terminal(self, "actor", "run", *command)
        terminal.wait_for(ATTACHED)
        return terminal

    def test_a_breakpoint_in_gdb_holds_a_call_beyond_all_limits(self):
        if not can_trace():
            self.skipTest("gdb may not trace here")
        self.start(3)
        probe = os.path.abspath(f"{OPTIONS.build}/tests/system/actors/probe_actor")
        self.write("probe/probe.toml", f'shards = 3\nsettings.program = ["{probe}"]')
        self.deploy("probe")
        self.wait_until_spread("probe")
        epochs = [json.loads(line)["epoch"] for line in self.tool("service", "list", "--json").splitlines()]
        gdb = Terminal(self, "actor", "run", "--", "gdb", "-nx", "-q", "-iex", "set debuginfod enabled off", probe)
        gdb.type("set confirm off", "set breakpoint pending on", "break mainstay::actor::Kind::run", "run")
        gdb.wait_for(ATTACHED)
        call = Terminal(self, "actor", "call", "probe", "A", "add", '{"amount": 2}')
        gdb.wait_for("Breakpoint 1, ")
        call.wait_for("waiting for the worker")
        # The host would replace a silent shard after 20 seconds.
        self.tool("actor", "call", "probe", "A", "pid", "--deadline", "15s", code=6)
        self.assertIn("a turn is held", self.tool("actor", "list"))
        gdb.type("run")
        gdb.wait_for("Breakpoint 1, ", times=2)
        gdb.type("delete", "continue")
        self.assertEqual((0, "2"), call.result())
        self.assertEqual(1, len(self.on_all_shards("probe", "pid")))
        self.assertEqual(epochs, [json.loads(line)["epoch"] for line in self.tool("service", "list", "--json").splitlines()])
        gdb.close()
        self.assertEqual(3, len(self.on_all_shards("probe", "pid")))

    def test_pdb_runs_a_kind_that_is_not_deployed(self):
        self.start()
        self.write("main.py", program("turn.settings['unit']"))
        self.write("shop.toml", 'settings.values.unit = "EUR"')
        pdb = Terminal(self, "actor", "run", "--", "python3", "-m", "pdb", "main.py")
        pdb.type("break 5", "continue")
        pdb.wait_for(ATTACHED)
        call = Terminal(self, "actor", "call", "shop", "A", "ask")
        pdb.wait_for("main.py(5)ask()")
        pdb.type("continue")
        self.assertEqual((0, '"EUR"'), call.result())
        pdb.process.terminate()
        self.assertEqual(128 + signal.SIGTERM, pdb.process.wait(60))
        self.assertEqual([], list(self.actors().iterdir()))
        self.assertIn("not defined", self.tool("actor", "list"))
        self.assertNotIn("cannot start", self.cluster.processes[1].log_tail(1000))

    def test_the_installed_code_finishes_the_turn_of_a_crashed_worker(self):
        self.start()
        self.write("main.py", program("turn.state['calls']"))
        self.deploy("main.py")
        self.write("main.py", program("'attached' if turn.key == 'B' else os._exit(9)"))
        worker = self.attach("--", "python3", "main.py")
        self.assertEqual("attached", self.call(key="B"))
        self.assertIn("another `mainstay actor run`", self.tool("actor", "run", "--", "python3", "main.py", code=4))
        self.assertEqual(1, self.call())
        self.assertEqual(9, worker.process.wait(60))

    def test_output_of_the_start_appears_while_the_worker_runs(self):
        self.start()
        self.write("main.py", program(start="print('prices loaded')"))
        self.assertIn("prices loaded", self.attach("--", "python3", "main.py").log.read_text())

    def test_a_program_may_detach_close_or_replace_its_output(self):
        self.start()
        for calls, start in enumerate(("raw = sys.stdout.detach()", "sys.stdout.close()", "sys.stdout = io.StringIO()"), 1):
            self.write("main.py", program("turn.state['calls']", start=f"import io, sys; {start}"))
            worker = self.attach("--", "python3", "main.py")
            self.assertEqual(calls, self.call())
            worker.process.send_signal(signal.SIGINT)
            worker.process.wait(60)

    def test_a_killed_tool_leaves_nothing_in_the_way(self):
        self.start()
        self.write("main.py", program(1))
        self.attach("--", "python3", "main.py").close()
        self.assertIn("not deployed", self.tool("actor", "call", "shop", "A", "ask", "--deadline", "2s", code=5))
        worker = self.attach("--", "python3", "main.py")
        self.write("main.py", program(2))
        self.deploy("main.py")
        self.assertEqual(1, self.call())
        worker.process.send_signal(signal.SIGINT)
        worker.process.wait(60)
        self.assertEqual(2, self.call())

    def test_another_user_cannot_attach(self):
        if os.geteuid() != 0:
            self.skipTest("running as another user needs root")
        self.start()
        # The descriptor lets that user start the tool wherever it was built.
        with open(self.cluster.tool, "rb") as tool:
            for words in (["run", "--kind", "shop", "--", "true"], ["deploy", "/bin/true"]):
                done = subprocess.run(["mainstay", "actor", *words], executable=f"/proc/self/fd/{tool.fileno()}", pass_fds=[tool.fileno()],
                                      user=65534, group=65534, extra_groups=[], cwd="/", capture_output=True, text=True,
                                      env={"MAINSTAY_ENDPOINTS": self.cluster.endpoint(1)})
                self.assertEqual(7, done.returncode, done.stderr)
                self.assertIn("as another user", done.stderr)
        self.assertFalse(self.actors().exists())

    def test_root_does_not_take_another_users_process_for_a_node(self):
        if os.geteuid() != 0:
            self.skipTest("running as another user needs root")
        self.start()
        self.write("main.py", program(1))
        self.deploy("main.py")
        self.write("other/identity.json", next(self.cluster.node_directory(1).rglob("identity.json")).read_text())
        with open(self.home / "other/lock", "w") as lock:
            other = subprocess.Popen(["mainstayd", "600"], executable="/bin/sleep", stdout=lock, user=65534, cwd="/")
        self.addCleanup(other.wait)
        self.addCleanup(other.kill)
        self.assertIn("both claim to be node 1", self.deploy("main.py", code=4))

    def test_the_kind_must_be_clear(self):
        self.start()
        self.write("main.py", program(kinds=("shop", "till")))
        for choice in ([], ["--kind", "other"]):
            self.assertIn("these kinds: shop, till", self.tool("actor", "run", *choice, "--", "python3", "main.py", code=2))
        self.assertIn("absent", self.tool("actor", "run", "--", "./absent", code=3))
        # A program of an earlier library does not know the variable.
        earlier = ("--", "env", "-u", "MAINSTAY_ACTOR_TOOL", "python3", "main.py")
        self.assertIn("Use --kind", self.tool("actor", "run", *earlier, code=2))
        self.attach("--kind", "shop", *earlier)
        self.assertEqual(1, self.call())


if __name__ == "__main__":
    run_tests(OPTIONS)
