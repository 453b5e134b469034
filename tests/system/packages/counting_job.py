"""counting_job.py STOP-FILE: writes with the Python client until the file exists, and checks that the feed has each write once."""
import os
import sys
import time

from mainstay import Client

with Client() as client:
    counts, written = client.collection("counts"), []
    counts.declare()
    while not os.path.exists(sys.argv[1]):
        written.append(f"螺栓 {len(written)}")
        last = counts.put(written[-1], {})
        time.sleep(0.2)
    changes = [change for change in client.changes(until=last.revision) if change.collection == "counts"]
    assert [change.key for change in changes] == written, changes
    assert all(change.time for change in changes), changes
    print(len(written))
