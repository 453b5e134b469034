"""A press and its terminal, connected through Mosquitto. The press has counted before go-live. The terminal forgets each report that the
hub has acknowledged, so nothing here can be read again."""
import collections

from .. import definitions
from ..properties import AGREE, check, noticed, was_reported
from ..sequence import event
from .application import daily
from .operator import part_of_repair


@event("!press", sets="press", weight=6)
def connect_press(world, dice):
    from tests.system.integration.mosquitto import broker, plant  # Only the stage installs their modules.
    server = broker.Broker()
    world.callback(server.stop)
    server.start()
    world.press, world.terminal = plant.Edge(server.port, order="JOB-1"), plant.Mes(server.port, resend=1)
    world.callback(world.press.stop)
    world.callback(world.terminal.stop)
    world.press.produce(5000)
    world.declare(output={})
    meets_old_release = any(world.has(flag) for flag in ("old-release", "old-version", "finalized"))
    world.define(definitions.press(world.build, server.port, meets_old_release))
    produce(world, dice)


def counted(site):
    totals = collections.Counter()
    for record in site.records("output").values():
        totals[record["order"]] += int(record["good"])
    return totals


def note(world, job, pieces):
    world.model.jobs[job] = pieces
    world.receive(job)


def count_on(world, pieces):
    press = world.press
    press.produce(pieces)
    world.wait(lambda: counted(world.site)[press.order] >= press.good or press.produce(0), f"the hub has the count of {press.order}")
    note(world, press.order, press.good)
    return f"{press.order} {press.good}"


@daily
@event("press")
def produce(world, dice):
    """Half of the time, the press first restarts with a new job and cleared counters."""
    press = world.press
    if world.model.jobs and dice.random() < 0.5:
        press.break_off()
        press.order = f"JOB-{len(world.model.jobs) + 1}"
        press.connect()
        world.wait(press.client.is_connected, "the press is connected")
    return count_on(world, dice.randint(100, 400))


@event("press")
def correct_count(world, dice):
    """The press counts too much, takes that back, and counts on. Release 0.9 takes a fall to half of the count for a reset."""
    press = world.press
    excess = dice.randint(press.good // 2, press.good * 9 // 10)
    count_on(world, excess)
    peak = world.wait(lambda: counted(world.site)[press.order], "the hub shows the count")
    press.produce(-excess)
    world.wait(lambda: counted(world.site)[press.order] < peak or press.produce(0), f"the hub has the correction of {press.order}")
    return f"{count_on(world, dice.randint(1, 20))} after {peak}"


def send_report(world, job, pieces):
    world.terminal.acknowledged.clear()
    world.terminal.say({"id": job, "order": job, "good": pieces})
    world.wait(lambda: job in world.terminal.acknowledged, f"the hub acknowledges {job}")
    note(world, job, world.model.jobs.get(job, 0) + pieces)


@daily
@event("press")
def report_rework(world, dice):
    send_report(world, f"REWORK-{len(world.model.jobs) + 1}", dice.randint(1, 40))


@event("press", sets="needs-repair")
def reuse_report_id(world, dice):
    """The terminal reports further pieces under the ID of its oldest report, which the inbox may have forgotten."""
    jobs = world.model.jobs
    job = next((job for job in jobs if job.startswith("REWORK") and job not in world.model.journal.doubtful), None)
    if not job:
        return report_rework(world, dice)
    world.model.reused_ids.add(job)
    send_report(world, job, jobs[job] + dice.randint(1, 40))  # An equal quantity would be a duplicate.
    return job


def is_in_noticed_period(world, job, kind):
    """The hub cannot name a message that it has lost, but only its type."""
    types = noticed(world, "press", kind)
    return job in world.model.journal.doubtful and ("count" if job.startswith("JOB") else "report") in types


@part_of_repair
def write_off_lost_pieces(world):
    if world.press and not world.is_apart():
        world.end_verification("press")
        if world.wait(lambda: [noticed(world, "press", "lost_period")], "the notices are listed")[0]:
            world.command("flow", "notices", "press", "--kind", "lost_period", "--dismiss")


@check(AGREE, "press")
def each_piece_counts_once(world):
    totals = counted(world.site)
    for job, pieces in world.model.jobs.items():
        excess = totals[job] - pieces
        if excess < 0 and is_in_noticed_period(world, job, "unsent_period") and world.is_apart():
            continue
        is_noticed = excess < 0 and is_in_noticed_period(world, job, "lost_period")
        if excess and not was_reported(world, job, excess, is_noticed):
            yield job, f"{pieces} pieces were made, the hub counts {totals[job]}, and nothing reports it"
