"""The clusters on which the transcripts of the tool run. A line "! name" in a transcript calls the method `name` of its scene."""
import os
import pathlib
import shutil
import subprocess
import time

from tests.compat.declarations import upgrade_directory
from tests.compat.releases import unpack_source
from tests.compat.transcript import step_matches
from tests.system.alerts.receivers import WebServer
from tests.system.lab import scratch
from tests.system.lab.cluster import PATIENT_ELECTIONS, Cluster
from tests.system.lab.process import SLOWNESS, Process, free_ports, wait_until
from tests.system.lab.regions import Regions
from tests.system.upgrade.hosts import GOOD, Hosts

SECONDS = 60 * SLOWNESS


class Scene:
    """A scratch directory without a cluster. The commands use the tool in the build `tool`, and the nodes run the daemon in `nodes`.
    `cleanups` is a contextlib.ExitStack."""

    def __init__(self, release, tool, nodes, cleanups):
        self.place = pathlib.Path(cleanups.enter_context(scratch.directory("transcript"))).resolve()
        self.nodes, self.cleanups, self.cluster = nodes, cleanups, None
        unpack_source(release, self.place / "release")
        unused = f"127.0.0.1:{free_ports(1)[0]}"
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MAINSTAY_", "XDG_"))}
        self.environment = {**inherited, "PATH": f"{pathlib.Path(tool).resolve()}/bin:{os.environ['PATH']}", "HOME": str(self.place),
                            "TZ": "UTC", "MAINSTAY_ENDPOINTS": unused, "UNUSED": unused}
        self.set_up()

    def set_up(self):
        pass

    def use(self, cluster):
        self.cluster = cluster
        self.cleanups.callback(cluster.stop)
        self.environment["MAINSTAY_ENDPOINTS"] = ",".join(cluster.endpoints)

    def run(self, command):
        return subprocess.run(["bash", "-o", "pipefail", "-c", command], cwd=self.place, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=2 * SECONDS, check=False)

    def play(self, step):
        """Returns the last run of the step's command if it does not match, and None otherwise."""
        if step.kind == "!":
            getattr(self, step.command)()
            return None
        deadline, pause = time.monotonic() + SECONDS, 0.05
        while not step_matches(step, (run := self.run(step.command)).returncode, run.stdout):
            if step.kind != "~" or time.monotonic() > deadline:
                return run
            time.sleep(pause)
            pause = min(1.5 * pause, 1)
        return None


class Records(Scene):
    """One node that requires a token."""

    def set_up(self):
        self.environment["MAINSTAY_TOKEN"] = "mst_" + 52 * "a"
        self.use(Cluster(self.place / "cluster", nodes=1, build=self.nodes, token=self.environment["MAINSTAY_TOKEN"]))
        self.cluster.start()


class Members(Scene):
    """Three nodes."""

    def set_up(self):
        self.use(Cluster(self.place / "cluster", build=self.nodes, options=PATIENT_ELECTIONS))
        self.cluster.start()

    def stop_node_3(self):
        self.cluster.terminate(3)


class Zones(Members):
    """Three nodes in the zones a, b and c."""

    def set_up(self):
        self.use(Cluster(self.place / "cluster", build=self.nodes, options=PATIENT_ELECTIONS))
        self.cluster.prepare()
        for node, zone in zip(self.cluster.ids, "abc"):
            self.cluster.write_configuration(node, {"node.zone": zone})
        self.cluster.start()


class Pair(Scene):
    """Two regions of one node, with the contexts north (the default) and south. At first only north runs, and it is not paired."""

    def set_up(self):
        self.pair = Regions(self.place, self.nodes, short_times=False)
        self.cleanups.callback(self.pair.stop)
        (self.place / "token").write_text(self.pair.north.token, encoding="ascii")
        contexts = self.place / ".config/mainstay/context.toml"
        contexts.parent.mkdir(parents=True)
        contexts.write_text("".join(f'[{region.region}]\nendpoints = ["{region.endpoint(1)}"]\nca = "{region.ca}"\ntoken_file = "~/token"\n'
                                    for region in (self.pair.north, self.pair.south)), encoding="utf-8")
        del self.environment["MAINSTAY_ENDPOINTS"]
        self.environment["MAINSTAY_CONTEXT"] = "north"
        self.pair.start_north()
        self.pair.backups.wait_running()

    def start_south(self):
        self.pair.restore_south()
        self.pair.start_south()
        self.pair.wait_caught_up()

    def cut_link(self):
        self.pair.cut()

    def catch_up(self):
        self.pair.heal()
        self.pair.wait_caught_up()

    def lose_north(self):
        self.pair.lose(self.pair.north)


class Flows(Scene):
    """One node with the file adapter `wms` of the release's manual. The transcript may define services."""

    def set_up(self):
        shutil.copytree(self.place / "release/tests/system/docs_commands/adapters", self.place / "adapters")
        upgrade_directory(self.place / "adapters")
        for folder in ("exchange/in", "exchange/held", "services", "backups"):
            (self.place / folder).mkdir(parents=True)
        self.use(Cluster(self.place / "cluster", nodes=1, build=self.nodes,
                         options={f"{name}.directory": str(self.place / name) for name in ("adapters", "services")}))
        self.cluster.start()

    def stop_node(self):
        self.cluster.terminate(1)

    def start_node(self):
        self.cluster.start_node(1)
        self.cluster.wait_ready()

    def define_alerts(self):
        pager = WebServer()
        self.cleanups.callback(pager.close)
        definition = f'[channels.pager]\nkind = "webhook"\nurl = "{pager.url("webhook")}"\n'
        (self.place / "services/alerts.conf").write_text(definition, encoding="utf-8")

    def open_backup(self):
        """Serves the newest backup at the address $UNUSED, and writes the output of that command to open.log."""
        self.environment["MAINSTAY_TOKEN"] = "token-of-the-opened-backup"  # The upgrade notes require a token.
        command = 'exec mainstay restore open --from backups --identity recovery.key --listen "$UNUSED"'
        server = Process(["env", "-C", self.place, "bash", "-c", command], self.place / "open.log", env=self.environment)
        self.cleanups.callback(server.end)
        wait_until(lambda: server.log_tail() or not server.running(), SECONDS, "the output of mainstay restore open")


class Upgrade(Scene):
    """Three hosts with two installed releases. Both are the lab daemon under another release number."""

    def set_up(self):
        hosts = self.cleanups.enter_context(Hosts(str(self.place), self.nodes, dict.fromkeys(("9.0.0", "9.0.1"), GOOD)))
        self.cluster = hosts.cluster
        self.environment["MAINSTAY_ENDPOINTS"] = ",".join(hosts.cluster.endpoints)
        hosts.start()


SCENES = {"offline": Scene, "records": Records, "members": Members, "flows": Flows, "backup": Flows, "upgrade": Upgrade,
          "zones": Zones, "regions": Pair, "actors": Flows}


def scene_of(path):
    """A transcript is named SCENE.txt or SCENE-TOPIC.txt."""
    return SCENES[path.stem.partition("-")[0]]
