"""The wall clock of the plant's hosts. The library of `mainstay torture` shifts it for the processes of one run only."""
import struct
import time

HOUR, DAY = 3600, 86400


class Clock:
    def __init__(self, directory, build):
        library = build / "lib/mainstay/mainstay_torture_hook.so"
        if not library.exists():
            raise FileNotFoundError(f"{library} is missing. Build the target mainstay_torture_hook")
        self.ahead, self._page = 0, directory / "clock"
        self._page.write_bytes(bytes(4096))
        self.environment = {"LD_PRELOAD": str(library), "TORTURE_CONTROL": str(self._page), "TORTURE_DATA": str(directory / "nothing")}

    def now(self):
        return time.time() + self.ahead

    def text(self, seconds_ahead):
        return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.now() + seconds_ahead))

    def advance(self, seconds):
        self.ahead += seconds
        with open(self._page, "r+b") as page:
            page.write(struct.pack("=q", self.ahead * 1000))
