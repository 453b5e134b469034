"""The events, by who causes them. Importing a module registers its events."""
from . import administrator, application, business, environment, lineage, operator, regions, releases  # noqa: F401
from . import actors, alerts, answers, authors, engineer, health, overload, purge, reports, rights, supervision, untidy  # noqa: F401
from . import arbiter, balancer, code, dispatch, follower, machines, restores, shares, supplier, yard  # noqa: F401

# The generator leaves these events out, because they fail through a known fault. Remove an entry together with its fault.
OFF = {}
# These events start PostgreSQL, Mosquitto or HAProxy.
WITH_SERVERS = ("connect-yard", "connect-press", "add-balancer")
