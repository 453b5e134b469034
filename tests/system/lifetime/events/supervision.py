"""A user's service misbehaves beside the plant, and supervision repairs it."""
import pathlib
import uuid

from ..properties import TRUE, check
from ..sequence import event
from ..site import record_path


@event("!old-release !soaking !node-down !service-has-hung", sets="service-has-hung", weight=0.5)
def service_hangs(world, _):
    """The hung thread stays, so later events meet a node that cannot stop its service."""
    for name in ("requests", "answers"):
        world.command("collection", "declare", name)
    definition = pathlib.Path(world.site.cluster.options["services.directory"], "careless.toml")
    library = world.build / "tests/system/service/libcareless_service.so"
    definition.write_text(f'kind = "careless"\nlibrary = "{library}"\nanswers_within = "2s"\n', encoding="utf-8")
    world.wait(lambda: world.site.ask(record_path("hub-service-positions", "careless")), "the service starts")
    world.request("PUT", record_path("requests", "hang-once"), str(world.directory / f"hung-{uuid.uuid4()}"))
    world.wait(lambda: world.site.ask(record_path("answers", "hang-once")) is not None, "the hung service is replaced")
    definition.unlink()
    world.command("service", "forget", "careless")


@check(TRUE, audit_only=True)
def tree_shows_what_runs(world):
    for node in world.site.ask("/v1/nodes")["nodes"]:
        shown = {actor["name"] for actor in (node["report"] or {}).get("actors", [])}
        placed = {*(node["runs"]["services"] or []), *(f"adapter {name}" for name in node["runs"]["adapters"] or [])}
        for name in placed - shown:
            yield name, f"it is placed on node {node['id']}, but is not in that node's supervision tree"
