"""The unfinished work of durable actors in a stored plant, backup or pair of regions. It begins with release 0.7.0."""
import json
import pathlib
import tarfile
import typing
import unittest

from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, wait_until

WORKERS = pathlib.Path(__file__).resolve().parent / "workers"
KIND = "probe"
SOON_SECONDS, DISTANT_SECONDS = 15, 50 * 365 * 86400
PENDING = [(5, 2, 1, 1), (0, 0, 1, 0)]
# A paused kind accepts messages only from other actors.
COURIER = """from mainstay_actor import Kind, serve
courier = Kind("courier")
@courier.on
def deliver(turn):
    turn.send("probe", "A", "add", {"amount": 20})
    turn.send("probe", "A", "give", "B")
serve(courier)
"""
ASKING_KIND = "asker"
ASKER = """from mainstay_actor import Kind, serve
asker = Kind("asker")
@asker.on
def ask(turn):
    turn.state["answers"] = []
    turn.send("probe", "R", "add", {"amount": 7}, reply_to="hear")
@asker.on
def hear(turn):
    turn.state["answers"].append(turn.body)
serve(asker)
"""


def install_actors(services: pathlib.Path) -> None:
    with tarfile.open(WORKERS / "0.7.0.tar.xz") as archive:
        archive.extractall(services / "actors")
    (services / "actors/courier.py").write_text(COURIER, encoding="utf-8")
    (services / "actors/courier.toml").write_text('[settings]\nprogram = ["python3", "courier.py"]\n', encoding="utf-8")


def install_asker(services: pathlib.Path) -> None:
    """It needs the library of 0.8.0, and therefore has its own directory."""
    with tarfile.open(WORKERS / "0.8.0.tar.xz") as archive:
        archive.extract("mainstay_actor.py", services / "actors/asker")
    (services / "actors/asker/asker.py").write_text(ASKER, encoding="utf-8")
    (services / "actors/asker.toml").write_text('[settings]\nprogram = ["python3", "asker/asker.py"]\n', encoding="utf-8")


def actor(cluster: Cluster, verb: str, *words: object) -> typing.Any:
    return json.loads(cluster.run_tool("--deadline", "50s", "actor", verb, KIND, *words, "--json"))


def leave_work(cluster: Cluster) -> None:
    """Leaves the kind paused, with a dead letter, two messages, a timer that is overdue later, and a distant timer."""
    actor(cluster, "call", "A", "add", '{"amount":5}')
    actor(cluster, "send", "A", "add", "{}")
    wait_until(lambda: actor(cluster, "show", "A")["dead_letters"], 30, "a dead letter")
    actor(cluster, "call", "A", "arm", DISTANT_SECONDS)
    actor(cluster, "call", "B", "arm", SOON_SECONDS)
    cluster.run_tool("service", "pause", KIND)
    cluster.run_tool("actor", "call", "courier", "C", "deliver")
    assert summary(cluster) == PENDING, summary(cluster)


def leave_question(cluster: Cluster) -> None:
    """Call it after leave_work."""
    cluster.run_tool("--deadline", "50s", "actor", "call", ASKING_KIND, "Q", "ask")
    assert len(actor(cluster, "show", "R")["messages"]) == 1


def check_answer_arrives(case: unittest.TestCase, cluster: Cluster) -> None:
    """Call it after check_work_continues."""
    cluster.run_tool("service", "resume", ASKING_KIND)  # A restore pauses every service.
    answers = wait_until(lambda: json.loads(cluster.run_tool("get", ASKING_KIND, "Q"))["answers"], 60 * SLOWNESS, "the answer")
    case.assertEqual([{"reply": 7}], answers)


def summary(cluster: Cluster) -> list[tuple[int, ...]]:
    """The total and the numbers of messages, timers and dead letters, for the actors A and B."""
    return [((shown["state"] or {}).get("total", 0), *(len(shown[part]) for part in ("messages", "timers", "dead_letters")))
            for shown in (actor(cluster, "show", key) for key in "AB")]


def check_work_continues(case: unittest.TestCase, cluster: Cluster) -> None:
    case.assertEqual(PENDING, summary(cluster))
    cluster.run_tool("service", "resume", KIND)
    wait_until(lambda: summary(cluster) == [(24, 0, 1, 1), (101, 0, 0, 0)], 60 * SLOWNESS,
               lambda: f"each message and the overdue timer arrive once: {summary(cluster)}")
