"""A yard system in PostgreSQL, connected through ODBC. Its table of moves has rows from before go-live, and it deletes the tasks that it
has fetched."""
import collections

from .. import definitions
from ..properties import AGREE, check, noticed, was_reported
from ..sequence import event
from ..site import record_path
from ..world import STOCK
from .application import daily

TABLES = """create table moves (id int primary key, quantity int, status char(1));
            create table tasks (task varchar(40));
            create table markers (operation_id char(32) primary key, operation_key varchar(400), content_hash char(32));
            insert into moves values (1, 60, 'Y'), (2, 40, 'Y'), (900000, 7, 'Y')"""


class Yard:
    def __init__(self, connection):
        self.cursor, self.moves, self.fetched = connection.cursor(), {}, collections.Counter()
        self.cursor.execute(TABLES)

    def move(self, quantity):
        number = 3 + len(self.moves)
        self.moves[f"MOVE-{number}"] = {"YARD": quantity}
        self.cursor.execute("insert into moves values (%s, %s, 'N')", (number, quantity))
        return f"MOVE-{number}"

    def collect(self):
        self.cursor.execute("delete from tasks returning task")
        self.fetched.update(task for task, in self.cursor.fetchall())


@event("!yard", sets="yard", weight=6)
def connect_yard(world, dice):
    from tests.system.integration.odbc.servers import Postgres  # Only the stage installs its modules.
    server = Postgres()
    world.callback(server.stop)
    world.yard = Yard(server.start().connect("postgres"))
    world.declare(yard_stock=STOCK, yard_tasks={})
    world.define(definitions.yard(server.odbc("postgres")))
    world.receive("go-live of the yard")
    work_in_yard(world, dice)


@daily
@event("yard")
def work_in_yard(world, dice):
    task = f"TASK-{len(world.model.tasks) + 1}"
    world.model.tasks.append(task)
    world.perform("tasks", [task], lambda: world.request("PUT", record_path("yard_tasks", task), {}))
    world.receive(world.yard.move(dice.randint(1, 99)))


def is_skipped(world, move, posted):
    """If the go-live itself was lost, the hub cannot tell the rows of the lost time from older ones. It must then say so."""
    return (not posted and {move, "go-live of the yard"} <= world.model.journal.doubtful
            and was_reported(world, move, posted, "move" in noticed(world, "yard", "lost_period", "unsent_period")))


@check(AGREE, "yard")
def the_yard_agrees(world):
    for site in world.current_sites():
        posted = site.postings("yard_stock")
        for move in posted.keys() | world.yard.moves.keys():
            if move not in world.yard.moves:
                yield move, f"it is from before go-live, but {site.name} has posted {posted[move]}"
            elif posted[move] != world.yard.moves[move] and not is_skipped(world, move, posted[move]):
                yield move, f"it should be posted as {world.yard.moves[move]}, but {site.name} has {posted[move]}"
    for task in world.model.tasks:
        if world.yard.fetched[task] != 1:
            yield task, f"the yard has fetched it {world.yard.fetched[task]} times"
