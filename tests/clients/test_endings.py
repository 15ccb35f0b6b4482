"""What an interrupt, a crash and the end of a kernel leave of variables and files, and what a client says about edits."""

import pathlib
import tempfile
import time
import unittest

from jupyter_client.manager import start_new_kernel

FOREVER = "std::time::Duration::from_secs(1000)"
WRITER = 'use std::io::Write; let mut out = std::io::BufWriter::new(std::fs::File::create("out")?);'


class Kernel(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.manager, self.client = start_new_kernel(kernel_name="pillars", cwd=folder.name)
        self.addCleanup(self.manager.shutdown_kernel, now=True)
        self.addCleanup(self.client.stop_channels)

    def run_cell(self, code, when_begun=None, **metadata):
        """All text that the cell shows. `when_begun` is called a moment after it has printed `begun`."""
        request = self.client.session.msg("execute_request", {"code": code}, metadata=metadata)
        self.client.shell_channel.send(request)
        shown = ""
        while True:
            message = self.client.get_iopub_msg(timeout=120)
            content = message["content"]
            if message["parent_header"].get("msg_id") != request["header"]["msg_id"]:
                continue
            if content.get("execution_state") == "idle":
                return shown
            if content.get("text", "").startswith("begun"):
                time.sleep(0.2)
                if when_begun():
                    return shown
            elif message["msg_type"] == "error":
                shown += "\n".join([f"{content['ename']}: {content['evalue']}", *content["traceback"][1:]])
            elif "status " not in content.get("transient", {}).get("display_id", ""):
                shown += content.get("text") or content.get("data", {}).get("text/plain", "")

    def interrupt(self, code):
        return self.run_cell(f'println!("begun"); {code}', self.manager.interrupt_kernel)

    def written(self):
        return (self.folder / "out").read_text()


class Interrupts(Kernel):
    def test_a_cell_that_waits_keeps_its_variables(self):
        self.run_cell(f"""use std::sync::{{Condvar, Mutex, mpsc}}; use std::thread;
            fn nap() {{ thread::sleep({FOREVER}) }}
            let mut steps = 0; let (tx, rx) = mpsc::channel::<u32>();""")
        waits = [
            f"thread::sleep({FOREVER});",
            "nap();",
            "rx.recv()?;",
            f"rx.recv_timeout({FOREVER})?;",
            'println!("{}", rx.iter().sum::<u32>());',
            "let (full, _kept) = mpsc::sync_channel(0); full.send(String::new())?;",
            "thread::spawn(nap).join().unwrap();",
            "thread::scope(|scope| { scope.spawn(nap); });",
            "let (_kept, own) = mpsc::channel::<u8>(); thread::scope(|it| { it.spawn(move || own.recv()); });",
            "let lock = Mutex::new(()); drop(Condvar::new().wait(lock.lock().unwrap()));",
            "loop { thread::park(); }",
            "std::future::pending::<()>().await;",
            "let kept = || 1; std::future::pending::<()>().await;",
        ]
        for steps, wait in enumerate(waits, 1):
            with self.subTest(wait):
                ended = self.interrupt(f"steps += 1; {wait}")
                self.assertRegex(ended, "^Interrupted: the cell was interrupted")
                self.assertEqual(self.run_cell("steps"), str(steps))
        # An interrupted wait must not use up the wakeup of a later one.
        late = "thread::spawn(move || { thread::sleep(std::time::Duration::from_millis(200)); own.send(7) });"
        self.assertEqual(self.run_cell(f"let own = tx.clone(); {late} rx.recv()"), "Ok(7)")

    def test_a_thread_of_an_earlier_cell_goes_on_waiting(self):
        self.run_cell("let (tx, rx) = std::sync::mpsc::channel::<u32>();")
        self.run_cell("let worker = std::thread::spawn(move || rx.recv());")
        scope = f"std::thread::scope(|it| {{ it.spawn(|| std::thread::sleep({FOREVER})); }});"
        self.assertRegex(self.interrupt(scope), "^Interrupted: the cell was interrupted")
        self.assertEqual(self.run_cell("tx.send(7)?; worker.join().unwrap()"), "Ok(7)")

    def test_a_guard_is_named_when_a_cell_has_to_be_killed(self):
        self.run_cell("let lock = std::sync::Mutex::new(0); let held = lock.lock().unwrap();")
        self.assertIn("may have waited for the guard `held`", self.interrupt("drop(std::sync::Mutex::lock(&lock));"))


class Recovery(Kernel):
    def test_a_cell_with_an_effect_is_not_repeated_unless_it_asks_for_that(self):
        append = 'std::process::Command::new("sh").args(["-c", "printf x >> out"]).status()?'
        for first, cell, written in [
            ("", 'let made = std::fs::File::create("out")?;', "kept"),
            ("", 'let made = std::fs::remove_file("out").is_ok();', "kept"),
            ("", f"let made = {append};", "kept"),
            (":repeat\n", f"let made = {append};", "keptx"),
        ]:
            with self.subTest(first + cell):
                for code in [":clear", "let plain = 1;", first + cell]:
                    self.run_cell(code)
                (self.folder / "out").write_text("kept")
                crash = self.run_cell("std::process::abort();")
                self.assertEqual((self.written(), self.run_cell("plain")), (written, "1"))
                if not first:
                    self.assertRegex(crash, r"lost: `made`.*cell \d+ did not run again, because it wrote a file")
                    self.assertRegex(self.run_cell("made"), r"`made` was lost .*; run cell \d+ again")

    def test_a_cell_is_stopped_before_an_effect_that_it_has_only_the_second_time(self):
        self.run_cell('let found = std::fs::exists("out")? && std::fs::write("out", "").is_ok();')
        (self.folder / "out").write_text("kept")
        self.assertIn("lost: `found`", self.run_cell("std::process::abort();"))
        self.assertEqual(self.written(), "kept")

    def test_a_time_is_not_said_to_be_the_same(self):
        self.run_cell("let begin = std::time::Instant::now();")
        self.assertIn("may have other values: `begin`", self.run_cell("std::process::abort();"))


class Endings(Kernel):
    def test_a_writer_is_flushed_at_a_restart_at_clear_and_at_shutdown(self):
        for text, end in [
            ("cleared", lambda: self.run_cell(":clear")),
            ("restarted", lambda: (self.manager.restart_kernel(), self.client.wait_for_ready(60))),
            ("shut down", self.manager.shutdown_kernel),
        ]:
            self.run_cell(f'{WRITER} write!(out, "{text}")?;')
            end()
            self.assertEqual(self.written(), text)

    def test_a_running_cell_is_stopped_and_an_endless_destructor_cut_short(self):
        self.run_cell("struct Slow; impl Drop for Slow { fn drop(&mut self) { loop {} } } let slow = Slow;")
        self.run_cell(WRITER)
        process = self.manager.provisioner.process
        code = f'write!(out, "all")?; println!("begun"); std::thread::sleep({FOREVER});'
        self.run_cell(code, self.client.shutdown)
        self.assertEqual((process.wait(20), self.written()), (0, "all"))


class Deletions(Kernel):
    def test_a_cell_that_is_listed_again_after_an_undo_stays(self):
        self.run_cell("fn one() -> u32 { 1 }", cellId="a", deletedCells=[])
        self.assertIn("`one` is gone", self.run_cell("2", cellId="b", deletedCells=["a"]))
        self.run_cell("fn one() -> u32 { 1 }", cellId="a", deletedCells=["a"])
        self.assertEqual(self.run_cell("one()", cellId="b", deletedCells=["a"]), "1")

    def test_run_all_settles_the_order_although_a_deletion_was_not_reported(self):
        for name, code in [("deleted", "let x = 1;"), ("reader", "x"), ("new", "let x = 2;")]:
            self.run_cell(code, cellId=name)
        self.assertIn("stale: `x` comes from cell 3, not from cell 1", self.run_cell("x", cellId="reader"))
        slow = "let x = 2; std::thread::sleep(std::time::Duration::from_millis(300));"
        self.client.shell_channel.send(
            self.client.session.msg("execute_request", {"code": slow}, metadata={"cellId": "new"})
        )
        for _ in range(2):
            self.assertEqual(self.run_cell("x", cellId="reader"), "2")

    def test_ids_that_are_no_text_count_as_none(self):
        self.run_cell("let x = 1;", cellId=7, deletedCells="a")
        self.run_cell("let y = 1;", cellId=7, deletedCells=[None])
        self.assertEqual(self.run_cell("x"), "1")


if __name__ == "__main__":
    unittest.main()
