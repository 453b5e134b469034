"""A pair of regions with one node each, beside the lab's cluster. North's node has a zone."""
import tempfile

from tests.system.lab.regions import Regions


def start_regions(lab):
    """The nodes are the real daemon, because the lab's daemon has no console."""
    pair = lab.regions = Regions(tempfile.mkdtemp(dir=lab.directory), lab.cluster.build, short_times=False)
    lab.stack.callback(pair.stop)
    pair.north.options["node.zone"] = "east"
    pair.start_north()
    pair.north.declare("parts", conflict="keep_both")
    pair.north.declare("orders", conflict="home_region")
    pair.join()
    return {region.region: {"origin": f"https://{region.endpoint(1)}", "token": region.token} for region in (pair.north, pair.south)}


def write_in_both_regions(lab, key, first, second):
    """North's value is written first, so it loses. The values are JSON texts."""
    lab.regions.north.run_tool("put", "parts", key, first)
    lab.regions.south.run_tool("put", "parts", key, second)


def region_tool(lab, name, *words):
    return getattr(lab.regions, name).run_tool(*words)


def region_conflicts(lab, name):
    return getattr(lab.regions, name).conflicts()


def lose_region(lab, name):
    lab.regions.lose(getattr(lab.regions, name))


def stop_regions(lab):
    if hasattr(lab, "regions"):
        lab.regions.stop()
