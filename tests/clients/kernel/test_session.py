"""What a session must not do: run cells again when it ends, take an old value or file for the new one, wait for ever."""
import os
import pathlib
import shutil
import signal
import tempfile
import threading
import time
import unittest

from jupyter_client.manager import start_new_kernel
from one_kernel import without_status

STUCK = "std::sync::Barrier::new(2).wait();"


class Sessions(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.start()

    def start(self):
        self.manager, self.client = start_new_kernel(kernel_name="pillars")
        self.addCleanup(self.manager.shutdown_kernel, now=True)
        self.addCleanup(self.client.stop_channels)

    def run_cell(self, code, **options):
        messages = []
        reply = self.client.execute_interactive(code, output_hook=messages.append, timeout=120, **options)["content"]
        contents = [message["content"] for message in without_status(messages)]
        shown = [c["data"]["text/plain"] for c in contents if "data" in c]
        printed = "".join(c["text"] for c in contents if "text" in c)
        return reply, shown, printed

    def value(self, code):
        reply, shown, _ = self.run_cell(code)
        self.assertEqual(reply["status"], "ok", reply)
        return shown[-1]

    def begun(self, code):
        """A cell that has begun to run; a function that waits for its reply."""
        asked = self.client.execute('println!("begun");' + code)
        while self.client.get_iopub_msg(timeout=60)["content"].get("text", "")[:5] != "begun":
            pass

        def reply():
            while (found := self.client.get_shell_msg(timeout=60))["parent_header"]["msg_id"] != asked:
                pass
            return found["content"]
        return reply

    def test_cells_that_are_not_stored_are_still_separate_cells(self):
        # nbval runs whole notebooks without storing a cell, so all its cells have the same execution count.
        cells = ["fn one() -> i32 { 1 }", "fn two() -> i32 { one() + 1 }", 'fn one() -> String { "one".into() }', "(one(), two())"]
        for code in cells:
            reply, shown, _ = self.run_cell(code, store_history=False)
            self.assertEqual((reply["status"], reply["execution_count"]), ("ok", 0), reply)
        self.assertEqual(shown[-1], '("one", 2)')
        self.assertEqual(self.run_cell("two()")[0]["execution_count"], 1)

    def test_cells_that_are_not_stored_use_the_cache_of_stored_ones(self):
        cells = [f"fn now() -> u128 {{ {time.time_ns()} }}", "fn later() -> u128 { now() + 1 }", "later() - now()"]
        for code in cells:
            self.run_cell(code)
        self.start()
        self.run_cell(":timing", store_history=False)
        for code in cells:
            _, shown, printed = self.run_cell(code, store_history=False)
            self.assertNotIn("rustc", printed)
        self.assertEqual(shown, ["1"])
        self.assertIn("from the cache", printed)

    def test_no_cell_runs_again_when_the_kernel_is_ended_in_the_middle_of_one(self):
        file = self.folder / "ran"
        self.run_cell(f""":repeat
let n = {{
            use std::io::Write;
            let file = std::fs::File::options().create(true).append(true).open("{file}");
            file.unwrap().write_all(b"x").unwrap();
            1
        }};""")
        self.begun(STUCK)
        os.kill(self.manager.provisioner.pid, signal.SIGTERM)
        self.manager.provisioner.process.wait(20)
        self.assertEqual(file.read_text(), "x")

    def test_who_interrupts_again_and_again_keeps_the_variables(self):
        self.run_cell("let kept = 1;")
        reply = self.begun(STUCK)
        until = time.monotonic() + 1.8
        while time.monotonic() < until:
            # Not by the manager, which counts its messages from 0 as the client does: their ids would be the same.
            self.client.control_channel.send(self.client.session.msg("interrupt_request", {}))
            time.sleep(0.02)
        self.assertIn("`kept` was computed again", reply()["evalue"])
        self.assertEqual(self.value("kept"), "1")

    def test_an_older_value_does_not_come_back_for_the_latest(self):
        count = "static N: std::sync::Mutex<usize> = std::sync::Mutex::new(0);"
        cases = [
            (["let x = 1;", ":once\nlet x = 42;"], "lost: `x`"),
            (["let a = 7; let x = 1;", ':once\nlet x = String::from("s");', "let y = x.len();"], "`a` was computed again.*lost: `x`, `y`"),
            (["static N: std::sync::atomic::AtomicU32 = std::sync::atomic::AtomicU32::new(0);",
              "let id = N.fetch_add(1, std::sync::atomic::Ordering::SeqCst);", "let id = N.fetch_add(1, std::sync::atomic::Ordering::SeqCst);",
              "assert_eq!(id, 1);"], "`id` was computed again"),
            (["let log = std::cell::RefCell::new(vec![0]);", ":once\nlog.borrow_mut().push(1);"], "other values: `log`"),
            (["struct Store(std::sync::Mutex<Vec<i32>>);", "let store = Store(Default::default());",
              ":once\nstore.0.lock().unwrap().push(1);"], "other values: `store`"),
            (["let mut v = vec![1];", ":once\nv.push(2);"], "were computed again.*changes by cell \\d+ were not repeated, .*other values: `v`"),
            ([count, ":once\n*N.lock().unwrap() = 5;", "let n = *N.lock().unwrap();"],
             "changes by cell \\d+ were not repeated, .*other values: `n`"),
            ([count, "let mut v = vec![1];", ":once\nv.push(2);", "*N.lock().unwrap() = v.len();", "let n = *N.lock().unwrap();"],
             "other values: `n`, `v`"),
        ]
        for cells, told in cases:
            with self.subTest(cells):
                self.run_cell(":clear")
                for cell in cells:
                    self.run_cell(cell)
                reply, *_ = self.run_cell("std::process::abort();")
                self.assertRegex(reply["evalue"], told)
                if "`id`" in told:
                    self.assertEqual(self.value("id"), "1")

    def test_a_corrected_method_reaches_its_values_whatever_was_imported_meanwhile(self):
        graph = """struct Graph { edges: HashMap<u32, u32> }
            impl Graph { fn degree(&self) -> usize { self.edges.len() + %d } }"""
        self.run_cell("use std::collections::{HashMap, HashSet};")
        self.run_cell(graph % 1)
        self.run_cell("let g = Graph { edges: HashMap::from([(1, 2)]) };")
        self.run_cell("use std::collections::{HashSet, VecDeque};")
        self.run_cell(graph % 0)
        self.assertEqual(self.value("g.degree()"), "1")

    def test_what_a_cell_did_beside_its_variables_is_done_again(self):
        self.run_cell('std::env::set_current_dir("/")?; let n = 1;')
        self.run_cell("let n = 2;")
        self.run_cell("std::process::abort();")
        self.assertEqual(self.value("(n, std::env::current_dir()?)"), '(2, "/")')

    def test_an_interrupt_that_a_thread_meets_is_one(self):
        self.run_cell("let data = vec![1];")
        reply = self.begun("std::thread::scope(|s| { s.spawn(|| loop { std::hint::black_box(&data); }); });")
        self.manager.interrupt_kernel()
        self.assertEqual(reply()["ename"], "Interrupted")
        self.client.session.message_count += 10  # the manager has used these numbers
        reply, *_ = self.run_cell("std::process::abort();")
        self.assertIn("`data` was computed again", reply["evalue"])

    def test_a_file_that_a_cell_includes_is_read_each_time(self):
        file = self.folder / "text"
        code = f'include_str!("{file}").len()'
        self.assertEqual(self.run_cell(code)[0]["ename"], "CompileError")
        for text in ("a", "abc"):
            file.write_text(text)
            self.assertEqual(self.value(code), str(len(text)))
        self.run_cell(f"""const T: &str = include_str!("{file}");
            fn next() -> usize {{ static N: std::sync::atomic::AtomicUsize = std::sync::atomic::AtomicUsize::new(0);
                T.len() + N.fetch_add(1, std::sync::atomic::Ordering::SeqCst) }}""")
        self.assertEqual([self.value("next()"), self.value("next() + 0")], ["3", "4"])
        code = f'const U: &str = include_str!("{file}");\nU.len()'
        for text in ("a", "abc"):
            file.write_text(text)
            self.assertEqual(self.value(code), str(len(text)))

    def test_a_crate_of_ones_own_is_taken_as_it_is_now(self):
        source = self.folder / "src/lib.rs"
        source.parent.mkdir()
        (self.folder / "Cargo.toml").write_text('[package]\nname = "own-crate"\nversion = "0.1.0"\nedition = "2024"\n')
        # By a sweep that keeps what it measures: what it was with the old crate is not taken either.
        code = f""":dep own-crate = {{ path = "{self.folder}" }}
            unsafe {{ std::env::set_var("PILLARS_PARTS", "{self.folder}/parts") }};
            sweep("x", &[1.0]).measured("y", |x| Estimate::of(&[x * own_crate::N; 2])).at("y", 1.0)"""
        source.write_text("pub const N: f64 = 1.0;")
        self.assertEqual(self.value(code), "1.0")
        source.write_text("pub const N: f64 = 2.0;")
        self.assertEqual(self.value(code), "2.0")
        self.start()
        self.assertEqual(self.value(code), "2.0")

    def test_all_parts_of_a_sweep_are_enough_where_nothing_can_be_written(self):
        parts = self.folder / "parts"
        # The same text in both sessions; the first is the only part.
        code = f"""unsafe {{
                std::env::set_var("PILLARS_PARTS", "{parts}");
                if !std::path::Path::new("{parts}").exists() {{ std::env::set_var("PILLARS_PART", "0/1") }}
            }};
            sweep("x", &[1.0]).measured("y", |x| Estimate::of(&[x; 2])).at("y", 1.0)"""
        self.assertEqual(self.value(code), "1.0")
        (part,) = parts.iterdir()
        (parts / part.name.replace(".part-0-of-1", "")).mkdir()  # also root cannot write a file there
        self.start()
        _, shown, printed = self.run_cell(code)
        self.assertEqual((shown, printed), (["1.0"], ""))

    def test_variables_of_a_crate_that_another_has_changed_are_named(self):
        manifest = '[package]\nname = "{0}"\nversion = "0.1.0"\nedition = "2024"\n[features]\nmore = []\n[dependencies]\n{1}'
        for name, needs, text in [("base", "", ""), ("dice", 'base = { path = "../base" }', "#[derive(Debug)] pub struct Die(pub i32);"),
                                  ("cards", 'base = { path = "../base", features = ["more"] }', "")]:
            (self.folder / name / "src").mkdir(parents=True)
            (self.folder / name / "Cargo.toml").write_text(manifest.format(name, needs))
            (self.folder / name / "src/lib.rs").write_text(text)
        self.run_cell(f':dep dice = {{ path = "{self.folder}/dice" }}')
        self.run_cell("let die = dice::Die(6); let kept = 1;")
        _, _, printed = self.run_cell(f':dep cards = {{ path = "{self.folder}/cards" }}')
        self.assertIn("no longer available: `die`, of a type from a crate that `:dep` has compiled again", printed)
        self.assertEqual(self.value("kept"), "1")
        reply, *_ = self.run_cell("die.0")
        self.assertIn("run the cell that defined it again", reply["evalue"])

    def test_a_thread_that_ends_the_process_is_not_brought_back(self):
        wait = "std::thread::sleep(std::time::Duration::from_millis(300)); std::process::abort();"
        self.run_cell(f"let kept = 1; fn ends() {{ {wait} }}")
        self.run_cell(f"fn begins() -> std::sync::mpsc::Receiver<i32> {{ std::thread::spawn(|| {{ {wait} }}); std::sync::mpsc::channel().1 }}")
        for thread in (f"let thread = std::thread::spawn(|| {{ {wait} }});", "let thread = std::thread::spawn(ends);",
                       f"let thread = std::thread::spawn(|| {{ {wait.replace('abort()', 'exit(1)')} }});", "let thread = begins();"):
            with self.subTest(thread):
                self.run_cell(thread)
                time.sleep(1)
                reply, *_ = self.run_cell("kept + 1")
                self.assertEqual(reply["ename"], "Crashed")
                self.assertRegex(reply["evalue"], "`kept` was computed again.*lost: `thread`")
                time.sleep(1)
                self.assertEqual(self.value("kept + 1"), "2")

    def test_a_thread_that_ends_the_process_costs_no_variable_of_another_cell(self):
        wait = "std::thread::sleep(std::time::Duration::from_millis(300)); std::process::abort();"
        self.run_cell(f"struct Config {{ n: u32 }} fn begins() -> u32 {{ std::thread::spawn(|| {{ {wait} }}); 1 }}")
        self.run_cell("let config = Config { n: 1 };")
        # The second cannot be told from one that only uses the type, until the thread comes back with it.
        for cell, told in [("begins();", "`config` was computed again"), ("let begun = begins();", "`config` was computed again.*lost: `begun`")]:
            with self.subTest(cell):
                self.run_cell(cell)
                time.sleep(1)
                self.assertRegex(self.run_cell("1 + 1")[0]["evalue"], told)
                time.sleep(1)
                self.assertEqual(self.value("config.n"), "1")

    def test_a_readers_rule_that_crashes_in_a_simulation_costs_no_variables(self):
        self.run_cell("let kept = 1; let rule = LoadBalancingPolicy::custom(|_, _| std::process::abort());")
        reply, *_ = self.run_cell("Balancer::memoryless(0.5, 4).policy(rule.clone()).simulate(Trials::new(4, 100))")
        self.assertRegex(reply["evalue"], "`kept`, `rule` were computed again")
        # But a thread that crashes in one is not brought back.
        self.run_cell("""let worker = std::thread::spawn(|| {
            std::thread::sleep(std::time::Duration::from_millis(300));
            let rule = LoadBalancingPolicy::custom(|_, _| std::process::abort());
            Balancer::memoryless(0.5, 4).policy(rule).simulate(Trials::new(4, 20_000)).wait.mean
        });""")
        time.sleep(1)
        self.assertRegex(self.run_cell("kept")[0]["evalue"], "lost: `worker`")
        time.sleep(1)
        self.assertEqual(self.value("kept"), "1")

    def test_a_crash_is_told_though_what_the_cell_has_started_goes_on_printing(self):
        printing = 'std::process::Command::new("sh").args(["-c", "while :; do echo beat; sleep 0.005; done"]).spawn()?;'
        reply, *_ = self.run_cell(f"{printing}\nstd::process::exit(0);")
        self.assertEqual(reply["ename"], "Crashed")

    def test_an_interrupt_leaves_a_crate_at_its_compilation(self):
        with tempfile.TemporaryDirectory() as folder:
            begun = pathlib.Path(folder) / "begun"
            crate = pathlib.Path(folder) / f"slow{os.getpid()}"
            (crate / "src").mkdir(parents=True)
            (crate / "Cargo.toml").write_text(f'[package]\nname = "{crate.name}"\nversion = "0.1.0"\nedition = "2024"\n')
            (crate / "src/lib.rs").write_text("pub fn three() -> u8 { 3 }")
            # Compiled once, and begun once: it is not begun anew.
            (crate / "build.rs").write_text(
                f"""fn main() {{
                    use std::io::Write;
                    std::fs::File::options().create(true).append(true).open("{begun}").unwrap().write_all(b"x").unwrap();
                    std::thread::sleep(std::time::Duration::from_secs(3));
                }}"""
            )
            code = f':dep {crate.name} = {{ path = "{crate}" }}\n{crate.name}::three()'
            asked = self.client.execute(code)
            while not begun.exists():
                time.sleep(0.05)
            self.manager.interrupt_kernel()
            while (reply := self.client.get_shell_msg(timeout=60))["parent_header"]["msg_id"] != asked:
                pass
            self.assertEqual(reply["content"]["ename"], "Interrupted")
            self.assertEqual(self.value(code), "3")
            self.assertEqual(begun.read_text(), "x")

    def test_a_function_that_no_longer_fits_is_told_of_once(self):
        self.run_cell("struct Car { speed: f64 }")
        self.run_cell("fn fast(car: &Car) -> bool { car.speed > 100.0 }")
        shown = [self.run_cell(code)[1] for code in ("struct Car { velocity: f64 }", "1 + 1", "fn other() {}")]
        self.assertEqual(["`fast` from cell 2 does not compile" in str(outputs) for outputs in shown], [True, False, False])

    def test_shell_commands_end_when_they_are_told_and_hinder_nobody(self):
        begin = time.monotonic()
        _, _, printed = self.run_cell("!echo é; sleep 50 & echo there")
        self.assertEqual(printed, "é\nthere\n")
        for command in ("sleep 50; echo x", "yes"):
            with self.subTest(command):
                timer = threading.Timer(1, self.manager.interrupt_kernel)
                timer.start()
                reply, _, printed = self.run_cell("!" + command)
                self.assertEqual(reply["ename"], "Interrupted")
                self.assertLess(len(printed), 600_000)
        self.assertLess(time.monotonic() - begin, 40)

    def test_what_a_shell_leaves_in_the_background_ends_with_the_kernel(self):
        self.run_cell("let a = 1;")
        _, _, printed = self.run_cell("!sleep 4321 & echo $!")
        self.assertTrue(pathlib.Path(f"/proc/{printed.strip()}").exists() or not pathlib.Path("/proc/self").exists())
        self.manager.shutdown_kernel()
        deadline = time.monotonic() + 10
        while pathlib.Path(f"/proc/{printed.strip()}/cmdline").exists() and time.monotonic() < deadline:
            if not pathlib.Path(f"/proc/{printed.strip()}/cmdline").read_bytes():
                break  # it has ended, and nobody has asked how
            time.sleep(0.1)
        self.assertLess(time.monotonic(), deadline)

    def test_an_interrupted_cell_is_not_run_again(self):
        self.run_cell("let data = vec![1];")
        reply = self.begun("let n = std::thread::spawn(|| -> i32 { loop {} }).join().unwrap_or(data[0]);")
        self.manager.interrupt_kernel()
        self.assertEqual(reply()["ename"], "Interrupted")
        self.client.session.message_count += 10
        reply, *_ = self.run_cell("std::process::abort();")
        self.assertIn("`data` was computed again", reply["evalue"])

    def test_cells_compile_when_the_folder_for_work_was_cleared(self):
        if not pathlib.Path("/dev/shm").is_dir() or "TMPDIR" in os.environ:
            self.skipTest("work is done elsewhere")
        self.run_cell("let a = 1;")
        pid = self.manager.provisioner.pid
        for folder in pathlib.Path("/dev/shm").glob(f"pillars-work-{pid}-*"):
            shutil.rmtree(folder)
        # Never compiled before.
        self.assertEqual(self.value(f"a + {time.time_ns() % 1_000_000} > 0"), "true")
