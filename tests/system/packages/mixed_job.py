"""Tests a cluster whose nodes run two builds of one release, made on different systems. They must never differ in their state hashes.

Node 1 runs the first daemon and node 2 the second. Node 3 changes at each start, like a host that is upgraded and rolled back.
"""
import argparse
import json
import pathlib
import re
import shlex
import subprocess
import time
from contextlib import closing

from tests.system.lab.cluster import PATIENT_ELECTIONS, Cluster
from tests.system.lab.process import wait_until
from tests.system.packages.mixed_inputs import DOCUMENTS, PATTERNS, TEXTS

# It starts no other program, because torture preloads its fault injection library into it.
LAUNCHER = """#!/bin/sh
first={first} second={second} last=
case $2 in
  */node1/*) exec "$first" "$@" ;;
  */node2/*) exec "$second" "$@" ;;
  */node3/*)
    [ ! -e "$2.daemon" ] || read -r last <"$2.daemon"
    [ "$last" != "$first" ] || first=$second
    echo "$first" >"$2.daemon"
    ;;
esac
exec "$first" "$@"
"""
LIBRARIES = re.compile(r"lib(?:re2|boost_json)\.so[.\d]*")
# A diverged node takes a snapshot from the others, so equal hashes at the end prove too little.
DIVERGED = re.compile(r"diverged|differs from the state hash")
IMPOSSIBLE_FAULTS = re.compile(r"left out: (?:network|disk|disk-full) faults.*")


def require(holds, problem):
    if not holds:
        raise SystemExit(f"FAILED: {problem}")


def libraries_of(pid):
    return frozenset(LIBRARIES.findall(pathlib.Path(f"/proc/{pid}/maps").read_text(encoding="utf-8")))


def require_no_divergence(logs):
    found = [f"{log}: {line}" for log in logs for line in log.read_text("utf-8", "replace").splitlines() if DIVERGED.search(line)]
    require(not found, "\n".join(found))


# --- the inputs ---

def write_inputs(client, prefix):
    """Returns the outcome of each write, without the name of its collection."""
    outcomes = {}

    def write(what, method, path, body, media_type="application/json"):
        # With an idempotency key, a refusal is stored and hashed, too.
        headers = {"Idempotency-Key": f"{prefix}-{len(outcomes)}", "Content-Type": media_type}
        answer = client.request(method, f"/v1/collections/{prefix}-{path}", body, headers)
        require(answer.status < 500, f"{what}: {answer.status} {answer.body[:300]!r}")
        accepted = answer.status < 300
        outcomes[what] = "accepted" if accepted else answer.json()["detail"].replace(prefix, "")
        return accepted

    for number, pattern in enumerate(PATTERNS):
        if write(pattern, "PUT", f"p{number}", json.dumps({"schema": {"properties": {"text": {"pattern": pattern}}}})):
            for key, text in enumerate(TEXTS):
                write(f"{pattern} on {text!a}", "PUT", f"p{number}/records/{key}", json.dumps({"text": text}))
    declaration = {"schema": {"properties": {"n": {"minimum": -1e30}}}, "indexes": [{"name": "n", "pointer": "/n"}]}
    require(write("documents", "PUT", "documents", json.dumps(declaration)), outcomes["documents"])
    require(write("target", "PUT", "documents/records/patched", "{}"), outcomes["target"])
    for key, document in enumerate(DOCUMENTS):
        write(f"put {document[:60]!r}", "PUT", f"documents/records/{key}", document)
        write(f"patch {document[:60]!r}", "PATCH", "documents/records/patched", document, "application/merge-patch+json")
    return outcomes


def require_equal_hashes(cluster):
    written = max(cluster.view(node)["applied"] for node in cluster.ids)
    # The leader compares the hashes after this write, even if it has just done so.
    cluster.declare(f"after-{written}")

    def compared():
        views = [cluster.view(node) for node in cluster.ids]
        return all(view and view["checked_index"] > written and view["hashes_agree"] for view in views)
    wait_until(compared, 60, "equal state hashes on all nodes")


def check_inputs(options, launcher):
    cluster = Cluster(options.directory / "inputs", build=options.build, options=PATIENT_ELECTIONS)
    cluster.daemon = launcher
    outcomes = {}
    try:
        cluster.start()
        first, second = (libraries_of(cluster.processes[node].pid) for node in (1, 2))
        print(f"node 1 uses {' and '.join(sorted(first))}, node 2 uses {' and '.join(sorted(second))}", flush=True)
        require(len(first) == len(second) == 2 and not first & second, "the daemons must differ in both libraries")
        for leader in (1, 2):
            wait_until(lambda: cluster.leader() == leader or cluster.run_tool("transfer", "--to", leader, check=False).returncode == 0,
                       60, f"node {leader} leads")
            with closing(cluster.client([leader])) as client:
                outcomes[leader] = write_inputs(client, f"through-{leader}")
            require(cluster.leader() == leader, f"node {leader} lost its leadership during the writes")
            require_equal_hashes(cluster)
    finally:
        cluster.stop()
        # A diverged node exits, so this also explains a failure above.
        require_no_divergence(cluster.node_directory(node) / "mainstayd.log" for node in cluster.processes)
    different = [f"{what}: {outcomes[1].get(what)}, but {outcomes[2].get(what)}"
                 for what in sorted(outcomes[1] | outcomes[2]) if outcomes[1].get(what) != outcomes[2].get(what)]
    require(not different, "the builds answer differently:\n" + "\n".join(different))
    accepted = list(outcomes[1].values()).count("accepted")
    print(f"each leader accepted the same {accepted} of {len(outcomes[1])} writes, and the state hashes are equal", flush=True)


# --- torture ---

def running_daemons(directory, daemons):
    """Those of the daemons that run with a configuration in this directory. Their paths differ in torture's mount namespace."""
    found = set()
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            if f"--config\0{directory}/node".encode() in (process / "cmdline").read_bytes():
                found |= {daemon for daemon in daemons if daemon.samefile(process / "exe")}
        except OSError:
            continue  # It has ended.
    return found


def check_torture(options, launcher):
    directory = options.directory / "torture"
    command = [options.build / "bin/mainstay", "torture", "--minutes", options.minutes, "--daemon", launcher, "--directory", directory]
    samples = []
    verdict = options.directory / "torture.txt"
    with verdict.open("wb") as output, subprocess.Popen(command, stdout=output) as torture:
        while torture.poll() is None:
            samples.append(running_daemons(directory, (options.first, options.second)))
            time.sleep(1)
    printed = verdict.read_text(encoding="utf-8")
    print(printed, flush=True)
    require(torture.returncode == 0, f"mainstay torture exited with {torture.returncode}")
    require_no_divergence(directory / f"node{node}.log" for node in (1, 2, 3))
    impossible = IMPOSSIBLE_FAULTS.findall(printed)
    require(not impossible, "; ".join(impossible))
    mixed = sum(len(sample) == 2 for sample in samples)
    require(2 * mixed > len(samples), f"both builds ran in only {mixed} of {len(samples)} seconds")
    print(f"both builds ran in {mixed} of {len(samples)} seconds, and no node diverged")


def main():
    def path(text):
        return pathlib.Path(text).resolve()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("first", type=path)
    parser.add_argument("second", type=path)
    parser.add_argument("--directory", type=path, required=True, help="a new directory for the report and the logs")
    parser.add_argument("--build", type=path, default="/usr", help="where bin/mainstay is")
    parser.add_argument("--minutes", default="5", help="of torture, up to 20")
    options = parser.parse_args()
    options.directory.mkdir(parents=True)
    launcher = options.directory / "mainstayd"
    launcher.write_text(LAUNCHER.format(first=shlex.quote(str(options.first)), second=shlex.quote(str(options.second))), encoding="utf-8")
    launcher.chmod(0o755)
    check_inputs(options, launcher)
    check_torture(options, launcher)


if __name__ == "__main__":
    main()
