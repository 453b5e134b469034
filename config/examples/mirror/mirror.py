"""Keeps a copy of Mainstay collections in PostgreSQL. See docs/integration/reporting.md.

The cluster comes from the settings of the tool, such as MAINSTAY_ENDPOINTS. The database comes from those of psql, such as PGDATABASE.
"""
from __future__ import annotations

import argparse
import contextlib
import decimal
import json
import logging
import re
import sys
import time
from typing import Any, Iterable

import mainstay
import psycopg2
import psycopg2.extras

PAUSE_SECONDS = 1
ROWS_PER_STATEMENT = 50
UNSTORABLE = re.compile("[\0\ud800-\udfff]")
DIGITS_MAX = 16383  # PostgreSQL's limit for decimal places.
UPSERT = """insert into mainstay.records values %s on conflict (collection, key) do update
            set (version, revision, value, altered, quantity) =
                (excluded.version, excluded.revision, excluded.value, excluded.altered, excluded.quantity)"""


class Jsonb:
    """A value as JSON text that PostgreSQL accepts. Numbers keep their digits."""

    def __init__(self, value: Any) -> None:
        self.altered = False
        self.text = self._encode(value)

    def _encode(self, value: Any) -> str:
        if isinstance(value, dict):
            return "{" + ",".join(f"{self._encode(name)}:{self._encode(field)}" for name, field in value.items()) + "}"
        if isinstance(value, list):
            return "[" + ",".join(map(self._encode, value)) + "]"
        if isinstance(value, str):
            value, replaced = UNSTORABLE.subn("\ufffd", value)
            self.altered |= replaced > 0
        elif value is not None and not isinstance(value, bool):
            number = decimal.Decimal(value)
            if max(number.adjusted(), -int(number.as_tuple().exponent)) <= DIGITS_MAX:
                return str(number)
            value, self.altered = str(number), True
        return json.dumps(value, ensure_ascii=False)


class Update:
    """One database transaction, which ends at a commit of the cluster. Reports therefore never see a part of a commit or rebuild."""

    def __init__(self, client: mainstay.Client, sql: Any, names: list[str]) -> None:
        self.client, self.sql, self.names = client, sql, names
        self.kinds: dict[str, str] = {}

    def run(self) -> None:
        self.sql.execute("select collections, history, revision from mainstay.status for update")  # A second mirror waits here.
        kinds, history, revision = self.sql.fetchone()
        now = self.client.changes_page("now")
        self.kinds = {one["name"]: one["declaration"]["kind"] for one in self.client.collections() if one["name"] in self.names}
        if history is None:
            self.copy_all()
            # The pages show different moments. The changes since the first page bring them all to the same one.
            revision = self.follow(now.history, now.next, self.client.changes_page("now").next)
        elif kinds != self.kinds:
            return self.demand_rebuild("the list of collections has changed")
        else:
            try:
                revision = self.follow(history, revision, now.next)
            except (mainstay.Compacted, mainstay.InvalidArgument, mainstay.TooLarge) as error:
                # The position has expired or is from before a restore, or one commit does not fit a page.
                return self.demand_rebuild(f"the change feed cannot continue ({error.kind})")
        self.sql.execute("update mainstay.status set (current_at, collections, history, revision) = (now(), %s, %s, %s)",
                         (json.dumps(self.kinds), now.history, revision))

    def demand_rebuild(self, reason: str) -> None:
        logging.warning("rebuilding the mirror, because %s", reason)
        self.sql.execute("update mainstay.status set current_at = null, history = null")

    def copy_all(self) -> None:
        self.sql.execute("delete from mainstay.records")  # Unlike truncate, this lets reports continue.
        for name in self.kinds:
            logging.info("copying %s", name)
            self.store(self.client.collection(name).list())

    def follow(self, history: str | None, revision: int, until: int) -> int:
        while self.kinds:
            page = self.client.changes_page(revision, list(self.kinds), history=history)
            latest = {(change.collection, change.key): change for change in page.changes}
            self.store(change for change in latest.values() if change.type == "put")
            psycopg2.extras.execute_batch(self.sql, "delete from mainstay.records where collection = %s and key = %s",
                                          [name for name, change in latest.items() if change.type == "delete"])
            revision = page.next
            if revision >= until:
                break
        return revision

    def store(self, records: Iterable[mainstay.Record | mainstay.Change]) -> None:
        psycopg2.extras.execute_values(self.sql, UPSERT, map(self.row_of, records), page_size=ROWS_PER_STATEMENT)

    def row_of(self, record: mainstay.Record | mainstay.Change) -> tuple[object, ...]:
        value = Jsonb(record.value)
        quantity = record.value["quantity"] if self.kinds[record.collection] == "ledger" else None
        return record.collection, record.key, record.version, record.revision, value.text, value.altered, quantity


def mirror(names: list[str]) -> None:
    """Runs until a call to either side fails."""
    database = psycopg2.connect("", client_encoding="UTF8", connect_timeout=10, keepalives_idle=10, tcp_user_timeout=60_000)
    with contextlib.closing(database), mainstay.Client() as client:
        if database.get_parameter_status("server_encoding") != "UTF8":
            sys.exit("The database cannot store every record. Create it with the encoding UTF8.")
        mirrored = set(names)
        while True:
            with database, database.cursor() as sql:
                # If this host fails, the server must release its lock.
                sql.execute("set local idle_in_transaction_session_timeout = '2min'")
                update = Update(client, sql, names)
                update.run()
            for name in mirrored - set(update.kinds):
                logging.warning("%s is not mirrored, because it does not exist or the token cannot read it", name)
            mirrored = set(update.kinds)
            time.sleep(PAUSE_SECONDS)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("collections", nargs="+", metavar="COLLECTION", help="a collection or ledger to copy")
    names = parser.parse_args().collections
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
    # By default, Python rejects very long integers. One such record would stop the mirror.
    if hasattr(sys, "set_int_max_str_digits"):
        sys.set_int_max_str_digits(0)
    while True:
        try:
            mirror(names)
        except (mainstay.MainstayError, psycopg2.Error) as error:
            # The other lines of a database error can quote a record.
            logging.error("the mirror is not current, and will retry: %s", str(error).partition("\n")[0])
            time.sleep(PAUSE_SECONDS)


if __name__ == "__main__":
    main()
