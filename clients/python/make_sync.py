"""Makes src/mainstay/client.py from src/mainstay/aio.py: the same client without await.

    python3 make_sync.py           writes it
    python3 make_sync.py --check   ends with 1 if it is not up to date
"""
import pathlib
import re
import sys

HERE = pathlib.Path(__file__).resolve().parent / "src" / "mainstay"
WORDS = [
    (r"\basync (def|with|for) ", r"\1 "),
    (r"\bawait ", ""),
    (r"\bAsync(ActorCalls|AdminCalls|AnswerCalls|Client|Collection|Discovery|Ledger|Transport|Stream)\b", lambda m: {
        "Transport": "SyncTransport", "Stream": "SyncStream"}.get(m[1], m[1])),
    (r"_async_(actors|admin|answers|discovery|transport)", r"_sync_\1"),
    (r"\bAsyncIterator\b", "Iterator"),
    (r"__aenter__", "__enter__"),
    (r"__aexit__", "__exit__"),
    (r"Use it from\n    one event loop; any number of calls at once\.", "Use it from\n    any number of threads."),
]


def made_from(name):
    source = (HERE / name).read_text(encoding="utf-8")
    _, _, body = source.partition('"""\n')  # without the words about itself
    for pattern, replacement in WORDS:
        body = re.sub(pattern, replacement, body)
    return f'"""The client for threads. Made from {name} by make_sync.py: change that one."""\n' + body


def main():
    parts = ("actors", "admin", "answers", "discovery")
    for source, target in (("aio.py", "client.py"), *((f"_async_{one}.py", f"_sync_{one}.py") for one in parts)):
        if "--check" not in sys.argv:
            (HERE / target).write_text(made_from(source), encoding="utf-8")
        elif (HERE / target).read_text(encoding="utf-8") != made_from(source):
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
