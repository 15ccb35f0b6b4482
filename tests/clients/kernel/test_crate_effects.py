"""A recovery repeats no effect of crates from the registry that go around the standard library."""

import contextlib
import sqlite3

import pytest
from test_endings import Kernel, needs_stand_ins

pytestmark = [pytest.mark.full(part="kernel"), needs_stand_ins]

CRASH = "std::process::abort();"
PATIENCE = 1200


class Crates(Kernel):
    def add(self, line):
        reply = self.client.execute_interactive(f":dep {line}", timeout=PATIENCE, output_hook=lambda _: None)
        self.assertEqual(reply["content"]["status"], "ok", reply)

    def test_sqlite_gets_no_row_twice(self):
        self.add('rusqlite = { version = "0.32", features = ["bundled"] }')

        # Without a journal, an insert opens no file, and only writes to the one that is open.
        for first, journal in [("", "delete"), (":repeat\n", "wal"), (":repeat\n", "off")]:
            with self.subTest(first + journal):
                self.run_cell(f"""{first}let db = rusqlite::Connection::open("{journal}.db")?;
                    db.execute_batch("pragma journal_mode = {journal}; pragma synchronous = off")?;
                    db.execute_batch("create table if not exists runs(wait)")?;""")
                self.run_cell('let added = db.execute("insert into runs values (4.0)", [])?;')
                self.assertIn("lost: `added`", self.run_cell(CRASH))
                self.run_cell("let db = ();")
                with contextlib.closing(sqlite3.connect(self.folder / f"{journal}.db")) as database:
                    self.assertEqual(database.execute("select * from runs").fetchall(), [(4.0,)])

    def test_rustix_makes_no_system_call_unwatched(self):
        self.add('rustix = { version = "1", features = ["fs"] }')
        self.run_cell('let removed = rustix::fs::unlink("out").is_ok();')
        self.run_cell("""use rustix::fs::{CWD, Mode, OFlags, ResolveFlags, openat2};
            let flags = OFlags::WRONLY | OFlags::TRUNC;
            let emptied = openat2(CWD, "out", flags, Mode::empty(), ResolveFlags::empty()).is_ok();""")
        (self.folder / "out").write_text("kept")

        self.assertIn("lost: `emptied`, `flags`, `removed`", self.run_cell(CRASH))
        self.assertEqual(self.written(), "kept")
