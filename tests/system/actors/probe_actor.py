"""An account that uses every effect, and that misbehaves on request."""
import os
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from mainstay_actor import Kind, serve

probe = Kind("probe")
leaked = []


@probe.on
def add(turn):
    turn.state["total"] = turn.state.get("total", 0) + turn.field("amount", int)
    turn.count("additions")
    return turn.state["total"]


@probe.on
def give(turn):
    turn.state["total"] = turn.state.get("total", 0) - 1
    turn.send("probe", turn.body, "add", {"amount": 1})
    return turn.state["total"]


@probe.on
def arm(turn):
    if turn.body is None:
        turn.cancel_timer("add/later")
    else:
        turn.set_timer("add/later", turn.body, {"amount": 100})


@probe.on
def move(turn):
    turn.put("notes", "new", {"a": 1, "b": 2})
    turn.patch("notes", "new", {"a": None, "moved": turn.body})
    turn.remove("notes", "old")
    turn.post("stock", turn.body["quantity"], {"at": turn.body["from"]}, {"at": turn.body["to"]})
    return [turn.balance("stock", {"at": "STORE"}), turn.list("notes"), turn.get("notes", "old")]


@probe.on
def gather(turn):
    with ThreadPoolExecutor(4) as pool:
        return list(pool.map(lambda key: turn.get("probe", key), turn.body))


@probe.on
def echo(turn):
    return {"key": turn.key, "body": turn.body, "edition": 1}


@probe.on
def environment(turn):
    return sorted(os.environ)


@probe.on
def pid(turn):
    return subprocess.Popen(["sleep", "600"]).pid if turn.body == "child" else os.getpid()


@probe.on
def misbehave(turn):
    turn.state["total"] = -1
    how = turn.body["how"]
    turn.log(f"about to {how}")
    if how == "crash":
        os.kill(os.getpid(), signal.SIGSEGV)
    if how == "read":
        turn.get("probe", "other")
    if how == "dawdle":
        time.sleep(0.03)
    if how == "throw":
        raise RuntimeError("planted")
    if how == "overwrite":
        turn.put("probe", turn.key, {"total": 7})
    if how == "garbage":
        os.write(3, b"garbage\n")
    while how == "spin":
        pass
    while how == "leak":
        leaked.append(bytes(8 << 20))


if __name__ == "__main__":
    serve(probe)
