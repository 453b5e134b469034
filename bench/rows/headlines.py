"""The figures of a comparison that people ask for first: one line each, of all the rows of a report."""
import typing

Row = dict[str, typing.Any]


class Headline(typing.NamedTuple):
    """`figure` of the rows that it is about, in words."""
    what: str
    concerns: typing.Callable[[Row], bool]
    figure: typing.Callable[[Row], float | None]
    worst: typing.Callable[..., typing.Any] = max


def _ratio(row: Row) -> float | None:
    return row["ratio"]


def _ours(*path: str) -> typing.Callable[[Row], float | None]:
    def figure(row: Row) -> float | None:
        value = row["mainstay"]
        for name in path:
            value = value[name]
        return value
    return figure


def _at(row_name: str, **fields: object) -> typing.Callable[[Row], bool]:
    return lambda row: row["row"] == row_name and all(row.get(name) == value for name, value in fields.items())


def _writes(clients: int) -> list[Headline]:
    rows = _at("writes", clients=clients)
    return [Headline("writes/s", rows, _ours("ops_per_s"), min), Headline("write latency, p99 ms", rows, _ours("p99_ms"))]


HEADLINES = [
    *_writes(1),
    *_writes(16),
    *_writes(64),
    *_writes(256),
    Headline("µs CPU per write", _at("writes", clients=64), _ours("cpu_us_per_op")),
    Headline("write throughput relative to etcd HTTP", _at("writes", clients=64, peer="etcd HTTP"), _ratio, min),
    Headline("write throughput relative to etcd gRPC", _at("writes", clients=64, peer="etcd gRPC"), _ratio, min),
    Headline("read throughput relative to etcd gRPC", _at("reads", clients=64, peer="etcd gRPC"), _ratio, min),
    Headline("mixed reads and writes: completed requests/s", _at("mixed", rate=10_000), _ours("ops_per_s"), min),
    Headline("mixed reads and writes: latency, p99 ms", _at("mixed", rate=10_000), _ours("p99_ms")),
    Headline("follower lag, p99 ms", _at("lag"), _ours("lag_ms", "p99")),
    Headline("memory of an idle node, MiB", _at("memory"), _ours("resident_mib")),
    Headline("write latency with many records, relative to an empty store", _at("records"), _ours("write_growth")),
    Headline("time until a restarted node is ready, s", _at("records"), _ours("ready_s")),
    Headline("write pause in ms after the leader is killed: median of the runs", _at("kill"), _ours("gap_ms")),
    Headline("write pause in ms after the leader is killed: worst run", _at("kill"), _ours("worst_ms")),
    Headline("write pause in ms after the leader hangs: median of the runs", _at("hang"), _ours("gap_ms")),
    Headline("write pause in ms after the leader hangs: worst run", _at("hang"), _ours("worst_ms")),
    Headline("failed requests during a rolling restart", _at("rolling"), _ours("failed")),
]


def headlines(rows: list[Row]) -> list[tuple[str, float, str]]:
    """[(what, figure, case of its row)]: the worst of the rows that a headline is about, for each that has any of ours."""
    found = []
    for headline in HEADLINES:
        figures = [(headline.figure(row), row["case"]) for row in rows if row["mainstay"] and headline.concerns(row)]
        seen = [one for one in figures if one[0] is not None]
        if seen:
            figure, case = headline.worst(seen, key=lambda one: one[0])
            found.append((headline.what, figure, case))
    return found
