"""Separate clusters for the tests of backups and upgrades, which damage a repository and restart nodes. One of them runs at a time."""
import contextlib
import json
import time
import uuid

from tests.system.console.lab import PATIENCE_SECONDS
from tests.system.lab.backups import Backups
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until
from tests.system.upgrade.bad_releases import BAD
from tests.system.upgrade.hosts import GOOD, Hosts


def _adopt(lab, cluster):
    """Gives the cluster the first token and the election times of the main one. Returns the stack that `stop_separate` closes."""
    cluster.token = lab.cluster.token
    cluster.options.update({name: value for name, value in lab.cluster.options.items() if name.startswith(("auth.", "raft."))})
    cluster.use_https()
    lab.separate, lab.separate_stack = cluster, lab.stack.enter_context(contextlib.ExitStack())
    return lab.separate_stack


def _describe(lab):
    cluster = lab.separate
    operator = separate_request(lab, "POST", "v1/tokens", {"name": "lab-operator", "role": "operator"})["token"]
    return {"origin": f"https://{cluster.endpoint(cluster.leader(PATIENCE_SECONDS))}", "operator": operator, "admin": cluster.token}


def stop_separate(lab):
    lab.separate_stack.close()


def separate_request(lab, method, path, body=None):
    """Returns the JSON of a successful response. The request is repeated with the same key while the cluster is busy."""
    headers = {**lab.separate.authorization(), **({} if method == "GET" else {"Idempotency-Key": uuid.uuid4().hex})}

    def attempt():
        with contextlib.closing(lab.separate.client()) as client:
            response = client.request(method, f"/{path}", None if body is None else json.dumps(body), headers, deadline=PATIENCE_SECONDS)
        return [response] if response.status not in (503, 504) else None
    [response] = wait_until(attempt, PATIENCE_SECONDS, f"a response to {method} {path}")
    if response.status >= 400:
        raise RuntimeError(f"{method} {path}: {response.status} {response.body!r}")
    return response.json()


def start_upgradable(lab, old, new, crashing=None):
    """Starts three nodes that run the old release. They have the new one installed, and perhaps one that crashes when a node runs it."""
    programs = {old: GOOD, **({crashing: BAD["crash"].script} if crashing else {}), new: GOOD}
    hosts = Hosts(str(lab.directory / f"upgrade-{uuid.uuid4().hex[:8]}"), str(lab.cluster.build), programs)
    _adopt(lab, hosts.cluster).enter_context(hosts)
    hosts.start()
    hosts.wait_able(new)
    return _describe(lab)


def start_without_backups(lab):
    """Starts one node that has no services yet."""
    directory = lab.directory / f"vault-{uuid.uuid4().hex[:8]}"
    (directory / "services").mkdir(parents=True)
    cluster = Cluster(directory, nodes=1, build=lab.cluster.build, options={"services.directory": str(directory / "services")})
    _adopt(lab, cluster).callback(cluster.stop)
    cluster.start(PATIENCE_SECONDS)
    separate_request(lab, "PUT", "v1/collections/parts", {})
    return _describe(lab)


def define_backup(lab):
    """Returns the location of the repository."""
    lab.vault = Backups(lab.separate.directory / "backups", lab.separate)
    return str(lab.vault.repository)


def define_drill(lab):
    lines = ['kind = "drill"', "[settings]", f'repository = "{lab.vault.repository}"', f'identity = "{lab.vault.key}"']
    draft = lab.separate.directory / "drill.toml"
    draft.write_text("\n".join(lines) + "\n", encoding="utf-8")
    draft.rename(lab.separate.directory / "services" / "drill.toml")


def save_part(lab, key):
    """Writes a record, and waits until the repository has it."""
    separate_request(lab, "PUT", f"v1/collections/parts/records/{key}", {})
    lab.vault.wait_restorable(time.time(), PATIENCE_SECONDS)


def lose_log_files(lab):
    """Deletes the log files of one write from between those of two others."""
    def log_files():
        return set(lab.vault.repository.glob("*/log/*/*.age"))
    save_part(lab, "before-the-gap")
    earlier = log_files()
    save_part(lab, "in-the-gap")
    lost = wait_until(lambda: log_files() - earlier, PATIENCE_SECONDS, "a new log file")
    save_part(lab, "after-the-gap")
    for file in lost:
        file.unlink()


def unmount_repository(lab):
    lab.vault.take_away()
