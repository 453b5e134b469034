"""Two paired lab clusters with TLS and tokens, and a link between them that a test can cut in each direction."""
import itertools
import json
import pathlib
import secrets
import shutil
import subprocess
import urllib.parse
from contextlib import closing
from typing import Any

from .backups import RESTORE_SECONDS_MAX, Backups
from .client import Answer
from .cluster import PATIENT, PATIENT_ELECTIONS, Cluster
from .process import SLOWNESS, wait_until
from .relay import Relay

PATIENCE_SECONDS = 60 * SLOWNESS
# A stall of a busy machine can let this lease expire, so a test that uses it must wait for the renewal.
SHORT_LEASE = ("--lease", "6s", "--silence", "12s")
PATIENT_LEASE = ("--lease", "30s", "--silence", "1m")
MARKERS, ARBITER_COLLECTION = "lab-markers", "region-arbiter"


def _settings(section: str, settings: dict[str, Any]) -> str:
    return f"[{section}]\n" + "".join(f"{name} = {json.dumps(value, default=str)}\n" for name, value in settings.items())


def _new_idempotency_key() -> dict[str, str]:
    return {"Idempotency-Key": secrets.token_hex(16)}


class Region(Cluster):
    """A cluster with a certificate authority of its own. `link_settings` and `arbiter_settings` become its file region.toml."""

    def __init__(self, region: str, directory: pathlib.Path, nodes: int, build: str, options: dict[str, Any],
                 environment: dict[str, str] | None, token: str) -> None:
        super().__init__(directory / region, nodes, build, options, environment, token)
        self.region = region
        self.services = self.directory / "services"
        self.options["services.directory"] = str(self.services)
        self.token_file = self.directory / "link.token"
        self.link_settings: dict[str, Any] = {}
        self.arbiter_settings: dict[str, Any] = {}
        self.use_https()
        self.prepare()
        self.services.mkdir()

    def write_link(self) -> None:
        arbiter = _settings("settings.arbiter", self.arbiter_settings) if self.arbiter_settings else ""
        (self.services / "region.toml").write_text('kind = "region"\n' + _settings("settings", self.link_settings) + arbiter, "utf-8")

    def launch(self) -> None:
        """Starts all nodes with the current `options`, and waits until they are ready."""
        for node in self.ids:
            self.write_configuration(node)
            self.start_node(node)
        self.wait_ready(PATIENCE_SECONDS)

    def kill_all(self) -> None:
        for node in self.processes:
            self.kill(node)

    def restart(self) -> None:
        self.kill_all()
        self.launch()

    def call(self, method: str, path: str, body: Any = None, headers: dict[str, str] | None = None) -> Answer:
        """Sends a request as an administrator. `body` is a JSON value."""
        with closing(self.client()) as client:
            answer: Answer = client.request(method, path, None if body is None else json.dumps(body),
                                            {**self.authorization(), **(headers or {})})
        return answer

    def call_patiently(self, method: str, path: str, body: Any = None, headers: dict[str, str] | None = None) -> Answer:
        """Repeats an idempotent request while the cluster is unavailable."""
        answers: list[Answer] = []

        def answered() -> bool:
            answers.append(self.call(method, path, body, headers))
            return bool(answers[-1].status < 500)
        wait_until(answered, PATIENCE_SECONDS, lambda: f"{self.region} answers {method} {path}: {answers[-1].body!r}")
        return answers[-1]

    def read(self, path: str) -> Any:
        """Returns the JSON of a GET request, or None for status 404."""
        answer = self.call_patiently("GET", path)
        if answer.status not in (200, 404):
            raise RuntimeError(f"GET {path} in {self.region}: {answer.status} {answer.body!r}")
        return answer.json() if answer.status == 200 else None

    def put(self, collection: str, key: str, value: Any, **headers: str) -> Answer:
        return self.call_patiently("PUT", f"/v1/collections/{collection}/records/{key}", value,
                                   {**_new_idempotency_key(), **{name.replace("_", "-"): text for name, text in headers.items()}})

    def delete(self, collection: str, key: str) -> Answer:
        return self.call_patiently("DELETE", f"/v1/collections/{collection}/records/{key}", None, _new_idempotency_key())

    def give_homes(self, *words: str) -> None:
        """Runs `mainstay region WORDS`, and repeats it while it is refused because the lease or the link has to recover from a stall."""
        def attempt() -> Any:
            run = self.run_tool("region", *words, "--deadline", "50s", check=False)
            return None if "its lease has expired" in run.stderr or "while the link is down" in run.stderr else run
        run = wait_until(attempt, PATIENCE_SECONDS, lambda: f"{self.region} has its lease and its link: {self.status()}")
        if run.returncode != 0:
            raise RuntimeError(f"mainstay region {' '.join(words)}: exit code {run.returncode}: {run.stderr.strip()}")

    def value(self, collection: str, key: str) -> Any:
        return self.read(f"/v1/collections/{collection}/records/{key}")

    def records(self, collection: str) -> dict[str, Any]:
        return {row["key"]: row["value"] for row in self._listed(f"/v1/collections/{collection}/records", "records")}

    def conflicts(self) -> list[dict[str, Any]]:
        return self._listed("/v1/conflicts", "conflicts")

    def status(self) -> dict[str, Any]:
        return dict(self.read("/v1/region"))

    def _listed(self, path: str, member: str) -> list[dict[str, Any]]:
        page = self.read(f"{path}?limit=1000")
        rows = list(page[member])
        while page.get("next"):
            page = self.read(f"{path}?" + urllib.parse.urlencode({"limit": 1000, "after": page["next"]}, quote_via=urllib.parse.quote))
            rows += page[member]
        return rows


class Regions:
    """North, which is the primary, and south. Nothing runs before `start()`. With `short_times=False`, the nodes are the real daemon
    (unless `environment` is given), with the default election timeouts. `short_lease` is for tests that wait for a take-over."""

    def __init__(self, directory: str | pathlib.Path, build: str = "build/check", nodes: int = 1, options: dict[str, Any] | None = None,
                 environment: dict[str, str] | None = None, arbiter: bool = False, short_times: bool = True,
                 short_lease: bool = False) -> None:
        self.directory = pathlib.Path(directory).resolve()
        self.times = SHORT_LEASE if short_lease else PATIENT_LEASE if PATIENT and short_times else ()
        token = f"mst_bootstrp_{secrets.token_urlsafe(32)}"
        options = {**(PATIENT_ELECTIONS if short_times and nodes > 1 else {}), **(options or {})}
        if short_times and environment is None:
            environment = {}
        self.north, self.south = (
            Region(name, self.directory, nodes, build, options, None if environment is None else dict(environment), token)
            for name in ("north", "south"))
        self.arbiter = Region("arbiter", self.directory, 1, build, {}, None, token) if arbiter else None
        self.backups = Backups(self.directory / "backups", self.north)
        self._relays: dict[tuple[str, str], list[Relay]] = {}  # by the names of the caller and the called
        self._markers = itertools.count(1)
        for region in (self.north, self.south):
            region.link_settings = self._connect(region, self.peer_of(region), region.token_file)
            if self.arbiter:
                region.arbiter_settings = self._connect(region, self.arbiter, self.arbiter.token_file)
            region.token_file.write_text("no token has been created yet\n", encoding="ascii")

    def _connect(self, caller: Region, called: Region, token_file: pathlib.Path) -> dict[str, Any]:
        relays = [Relay(int(endpoint.rpartition(":")[2])) for endpoint in called.endpoints]
        self._relays[caller.region, called.region] = relays
        return {"endpoints": [relay.endpoint for relay in relays], "ca": called.ca, "token_file": token_file}

    def peer_of(self, region: Region) -> Region:
        return self.south if region is self.north else self.north

    # --- pairing ---

    def start(self) -> None:
        self.start_north()
        self.join()

    def start_north(self) -> None:
        if self.arbiter:
            self.arbiter.launch()
            self.arbiter.declare(ARBITER_COLLECTION)
            self.arbiter.token_file.write_text(self.arbiter.make_token("writer") + "\n", encoding="ascii")
        self.north.write_link()
        self.north.launch()
        self.north.declare(MARKERS)

    def join(self) -> None:
        self.add_south()
        self.restore_south()
        self.start_south()
        self.wait_caught_up()

    def add_south(self) -> None:
        """Pairs north, and waits for a backup that contains the pairing."""
        token = self.north.run_tool("token", "create", f"link-{next(self._markers)}", "--role", "region", "--deadline", "50s")
        for region in (self.north, self.south):
            region.token_file.write_text(token, encoding="ascii")
        self.north.run_tool("region", "add", "south", "--this", "north", *self.times, "--deadline", "50s")
        self.backups.wait_running()
        self.north.run_tool("backup", "run", "--wait", seconds=2 * PATIENCE_SECONDS)

    def restore_south(self, *words: str, check: bool = True) -> "str | subprocess.CompletedProcess[str]":
        """Wipes south's disks, and restores its first node from north's backup."""
        self.south.kill_all()
        for node in self.south.ids:
            shutil.rmtree(self.south.node_directory(node) / "data", ignore_errors=True)
            self.south.write_configuration(node)
        result: "str | subprocess.CompletedProcess[str]" = self.south.run_tool(
            "restore", "cluster", "--from", self.backups.repository, "--identity", self.backups.key, "--config",
            self.south.node_directory(1) / "mainstayd.toml", "--as-region", "south", *words, check=check, seconds=RESTORE_SECONDS_MAX)
        return result

    def start_south(self) -> None:
        self.south.write_link()
        self.south.launch()

    def stop(self) -> None:
        for region in (self.north, self.south, self.arbiter):
            if region:
                region.stop()
        for relay in self._all_relays():
            relay.close()

    # --- faults ---

    def cut(self, source: Region | None = None) -> None:
        """Cuts both directions. With `source`, only that region's changes stop reaching its peer."""
        for region in [source] if source else [self.north, self.south]:
            for relay in self._relays[self.peer_of(region).region, region.region]:
                relay.cut()

    def cut_arbiter(self, region: Region) -> None:
        for relay in self._relays[region.region, "arbiter"]:
            relay.cut()

    def heal(self) -> None:
        for relay in self._all_relays():
            relay.heal()

    def delay(self, seconds: float) -> None:
        """Sets the delay of each direction."""
        for relay in self._all_relays():
            relay.delay = seconds

    def lose(self, region: Region) -> None:
        region.kill_all()

    def revive(self, region: Region) -> None:
        region.launch()

    def _all_relays(self) -> list[Relay]:
        return [relay for relays in self._relays.values() for relay in relays]

    # --- waiting ---

    def wait_arrived(self, source: Region, seconds: float = PATIENCE_SECONDS) -> None:
        """Waits until the peer has everything that `source` has written so far."""
        peer, marker = self.peer_of(source), next(self._markers)
        wait_until(lambda: source.put(MARKERS, source.region, marker).status < 300, seconds, f"{source.region} accepts a write")
        wait_until(lambda: peer.value(MARKERS, source.region) == marker, seconds,
                   lambda: f"a write in {source.region} reaches {peer.region}: {peer.status()}")

    def wait_caught_up(self, seconds: float = PATIENCE_SECONDS) -> None:
        """Waits until both regions have all writes so far, and the conflicts that arose from them."""
        for source in (self.north, self.south, self.north):
            self.wait_arrived(source, seconds)
