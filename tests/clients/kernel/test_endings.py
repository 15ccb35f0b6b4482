"""What an interrupt, a crash and the end of a kernel leave of variables and files, and what a client says about edits."""

import pathlib
import sys
import tempfile
import time
import unittest

import pytest
from jupyter_client.manager import start_new_kernel

needs_stand_ins = pytest.mark.skipif(sys.platform != "linux", reason="only Linux stops waits and notices effects")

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


@needs_stand_ins
class Interrupts(Kernel):
    def process(self):
        return self.run_cell("std::process::id()")

    def test_a_cell_that_waits_keeps_its_variables(self):
        self.run_cell(f"""use std::sync::{{Condvar, Mutex, mpsc}}; use std::thread;
            fn nap() {{ thread::sleep({FOREVER}) }}
            let mut steps = 0; let earlier = thread::spawn(nap);""")
        waits = [
            f"thread::sleep({FOREVER});",
            "nap();",
            "thread::spawn(nap).join().unwrap();",
            "thread::spawn(nap).join().ok(); steps += 1;",
            "earlier.join().ok();",
            "thread::scope(|scope| { scope.spawn(nap); });",
            "let (tx, rx) = mpsc::channel::<u8>(); thread::spawn(move || { nap(); tx.send(1) }); rx.recv()?;",
            "let lock = Mutex::new(()); drop(Condvar::new().wait(lock.lock().unwrap()));",
            "let lock = Mutex::new(()); drop(Condvar::new().wait_while(lock.lock().unwrap(), |_| true));",
            "loop { thread::park(); }",
            "std::future::pending::<()>().await;",
            "let kept = || 1; std::future::pending::<()>().await;",
        ]
        process = self.process()
        for steps, wait in enumerate(waits, 1):
            with self.subTest(wait):
                ended = self.interrupt(f"steps += 1; {wait}")
                self.assertRegex(ended, "^Interrupted: the cell was interrupted")
                self.assertEqual((self.run_cell("steps"), self.process()), (str(steps), process))

    def test_a_sum_that_the_interrupt_has_cut_short_is_not_kept(self):
        producer = f"std::thread::spawn(move || {{ tx.send(1).ok(); std::thread::sleep({FOREVER}) }});"
        ended = self.interrupt(
            f"let (tx, rx) = std::sync::mpsc::channel(); {producer} let total: u8 = rx.iter().sum();"
        )
        self.assertRegex(ended, "^Interrupted: the cell was interrupted")
        self.assertRegex(self.run_cell("total"), "^CompileError: .*`total`")

    def test_a_wait_for_a_channel_costs_the_process_and_says_what_is_lost(self):
        self.run_cell("let kept = 7; let (tx, rx) = std::sync::mpsc::channel::<u32>();")
        self.run_cell(":once\nlet once = 1;")
        ended = self.interrupt("rx.recv()?;")
        self.assertRegex(ended, "^Interrupted: .*its process was killed, with all threads .*lost: `once`")
        self.assertEqual(self.run_cell("tx.send(kept)?; rx.recv()"), "Ok(7)")

    def test_threads_of_earlier_cells_go_on(self):
        self.run_cell(f"""use std::{{sync::mpsc, thread, time::Duration}};
            let (tx, rx) = mpsc::channel::<u32>();
            let worker = thread::spawn(move || rx.recv());
            let others = [
                thread::spawn(|| loop {{ thread::sleep(Duration::from_millis(1)) }}),
                thread::spawn(|| loop {{ thread::yield_now() }}),
                thread::spawn(|| thread::sleep({FOREVER})),
            ];""")
        process = self.process()
        for wait in [
            f"thread::sleep({FOREVER});",
            f"thread::spawn(|| thread::sleep({FOREVER})).join().ok();",
            f"thread::scope(|it| {{ it.spawn(|| thread::sleep({FOREVER})); }});",
            "loop {}",
        ]:
            with self.subTest(wait):
                self.assertRegex(self.interrupt(wait), "^Interrupted: the cell was interrupted")
                self.assertEqual(self.run_cell("others.iter().any(|it| it.is_finished())"), "false")
        self.assertEqual((self.run_cell("tx.send(7)?; worker.join().unwrap()"), self.process()), ("Ok(7)", process))

    def test_earlier_threads_that_work_for_the_cell_are_stopped(self):
        self.run_cell("""use std::sync::mpsc;
            let (jobs, taken) = mpsc::channel::<Box<dyn FnOnce() + Send>>();
            std::thread::spawn(move || taken.iter().for_each(|job| job()));
            replicate(4, |_| 0.0);""")
        process = self.process()
        for wait in [
            "let (tx, rx) = mpsc::channel::<u8>(); jobs.send(Box::new(move || loop { let _ = &tx; }))?; rx.recv()?;",
            "Queue::mm1(0.5, 1.0).simulate(Trials::new(8, 1_000_000_000));",
        ]:
            with self.subTest(wait):
                self.assertRegex(self.interrupt(wait), "^Interrupted: the cell was interrupted")
        self.assertEqual(self.process(), process)

    def test_busy_threads_of_earlier_cells_do_not_hold_up_an_interrupt(self):
        # While an interrupt is pending, each of them inspects its stack at every turn of its loop.
        self.run_cell("""use std::{sync::mpsc, thread};
            fn spin(depth: u32) {
                while depth == 0 { thread::yield_now() }
                spin(depth - 1);
                std::hint::black_box(depth);
            }
            let busy = [0, 0, 100, 100].map(|depth| thread::spawn(move || spin(depth)));
            let (jobs, taken) = mpsc::channel::<Box<dyn FnOnce() + Send>>();
            thread::spawn(move || for job in taken {
                std::panic::catch_unwind(std::panic::AssertUnwindSafe(job)).ok();
            });""")
        nap = f"thread::sleep({FOREVER});"
        job = f"let (tx, rx) = mpsc::channel(); jobs.send(Box::new(move || {{ {nap} tx.send(1).ok(); }}))?; rx.recv()?;"
        for wait in [nap, job] * 10:
            self.assertRegex(self.interrupt(wait), "^Interrupted: the cell was interrupted")
        self.assertEqual(self.run_cell("busy.iter().any(|it| it.is_finished())"), "false")

    def test_a_guard_is_named_when_a_cell_has_to_be_killed(self):
        self.run_cell("let lock = std::sync::Mutex::new(0); let held = lock.lock().unwrap();")
        self.assertIn("may have waited for the guard `held`", self.interrupt("drop(std::sync::Mutex::lock(&lock));"))


@needs_stand_ins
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

    def test_a_recovery_is_shown_and_an_interrupt_of_it_keeps_the_cause_of_the_crash(self) -> None:
        # In a new process this cell waits for ever, so that only the interrupt can end the recovery.
        self.run_cell("let quick = 1;")
        self.run_cell(f'let slow = if std::fs::exists("out")? {{ std::thread::sleep({FOREVER}); 1 }} else {{ 2 }};')
        (self.folder / "out").touch()

        self.client.execute("fn deeper(n: u64) -> u64 { deeper(n + 1) + 1 } deeper(0)", allow_stdin=True)
        lines = []
        while "ename" not in (content := self.client.get_iopub_msg(timeout=120)["content"]):
            line = content.get("data", {}).get("text/plain", "")
            if "computing the variables again" in line:
                lines.append(line)
                self.manager.interrupt_kernel()

        self.assertRegex(lines[0], r"(?s)stack overflow.*an interrupt now loses")
        self.assertEqual(content["ename"], "Crashed")
        self.assertRegex(content["evalue"], r"stack overflow.*the recovery was interrupted; `quick` was .*lost: `slow`")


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

    @needs_stand_ins
    def test_a_running_cell_is_stopped_and_an_endless_destructor_cut_short(self):
        self.run_cell("struct Slow; impl Drop for Slow { fn drop(&mut self) { loop {} } } let slow = Slow;")
        self.run_cell(WRITER)
        process = self.manager.provisioner.process
        code = f'write!(out, "all")?; println!("begun"); std::thread::sleep({FOREVER});'
        self.run_cell(code, self.client.shutdown)
        self.assertEqual((process.wait(20), self.written()), (0, "all"))


class Ids(Kernel):
    def test_a_cell_that_is_reported_as_deleted_may_be_back(self):
        self.run_cell("fn one() -> u32 { 1 }", cellId="a", deletedCells=[])
        self.assertEqual(self.run_cell("2", cellId="b", deletedCells=["a"]), "2")
        self.assertEqual(self.run_cell("one()", cellId="b", deletedCells=[]), "1")

    def test_ids_that_are_no_text_count_as_none(self):
        self.run_cell("let x = 1;", cellId=7, deletedCells="a")
        self.run_cell("let y = 1;", cellId=7, deletedCells=[None])
        self.assertEqual(self.run_cell("x"), "1")
