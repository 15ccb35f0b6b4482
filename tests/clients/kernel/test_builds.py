"""A protocol runs in a quick build until an optimised one replaces it, and no result tells which of them has run."""

import os
import pathlib
import sys
import tempfile
import threading
import time
import unittest

import psutil
from jupyter_client.manager import start_new_kernel

ROOT = pathlib.Path(__file__).parents[3]

# The address of a constant tells in which library the code is. The simulator reaches `label` through a vtable.
PROBE = """data! { struct Probe { seen: BTreeSet<usize> } }
impl Actor for Probe {
    type Object = NoClients;
    type Message = ();
    fn on_message(&mut self, from: usize, _: (), _: &mut Context<Self>) { self.seen.insert(from); }
    fn label(&self) -> String { format!("{:p}", "here".as_ptr()) }
}
fn probes() -> System<NoClients> { System::of(1, |_| Probe { seen: BTreeSet::new() }) }"""
KEEP = 'let system = probes(); let first = system.replay("").nodes()[0].label.clone();'
IS_QUICK = 'system.replay("").nodes()[0].label == first'
UNTIL_REPLACED = f"while {IS_QUICK} {{ std::thread::sleep(std::time::Duration::from_millis(20)) }}"

# A cell that reads a clock gets optimised code from its start.
CLOCK = "std::time::Instant::now();"


@unittest.skipUnless(sys.platform == "linux", "elsewhere all definitions are optimised at once")
class Builds(unittest.TestCase):
    def setUp(self):
        """A home with the library and an empty cache."""
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = pathlib.Path(folder.name)
        (self.home / "library").symlink_to(pathlib.Path(os.environ["PILLARS_HOME"], "library"))
        self.manager, self.client = self.start()

    def start(self):
        env = os.environ | {"PILLARS_HOME": str(self.home), "PILLARS_LOG": "debug"}
        manager, client = start_new_kernel(kernel_name="pillars", env=env)
        self.addCleanup(manager.shutdown_kernel)
        self.addCleanup(client.stop_channels)
        return manager, client

    def shown(self, *cells, status="ok"):
        """What the last of these cells shows."""
        for code in cells:
            messages = []
            reply = self.client.execute_interactive(code, output_hook=messages.append, timeout=180, allow_stdin=False)
            self.assertEqual(reply["content"]["status"], status, reply["content"])
        contents = [message["content"] for message in messages]
        texts = [it.get("data", {}).get("text/plain", "") + "\n".join(it.get("traceback", [])) for it in contents]
        return "".join(texts)

    def logged(self, words):
        return (self.home / "kernel.log").read_text().count(words)

    def test_a_running_cell_gets_the_optimised_build_in_two_kernels_with_one_cache(self):
        clients = [self.client, self.start()[1]]
        # The last cell names no definition: the variable holds the code.
        cells = [PROBE, KEEP, UNTIL_REPLACED]
        for code in cells:
            for client in clients:
                client.execute(code, allow_stdin=False)
            for client in clients:
                self.assertEqual(client.get_shell_msg(timeout=180)["content"]["status"], "ok", code)

    def test_a_cell_that_reads_a_clock_waits_for_the_optimised_build(self):
        self.assertEqual(self.shown(PROBE, KEEP, IS_QUICK), "true")
        self.assertEqual(self.shown(CLOCK + IS_QUICK), "false")

    def test_a_killed_compiler_costs_nothing_but_time(self):
        self.shown(PROBE, KEEP)
        kernel, killed = psutil.Process(self.manager.provisioner.pid), self.home / "killed"

        def kill():
            while kernel.is_running() and not killed.exists():
                for process in kernel.children():
                    try:
                        if "-Copt-level=3" in process.cmdline():
                            process.kill()
                            killed.touch()
                    except psutil.Error:
                        continue
                time.sleep(0.01)

        threading.Thread(target=kill, daemon=True).start()
        pause = "std::thread::sleep(std::time::Duration::from_millis(300));"
        self.shown(f'while {IS_QUICK} && !std::fs::exists("{killed}")? {{ {pause} }} {pause}')
        self.assertTrue(killed.exists())
        self.shown(UNTIL_REPLACED)

    def test_both_builds_find_the_same_counterexample_and_the_way_back_compiles_nothing(self):
        wrong = (ROOT / "notebooks/shared/register.rs").read_text()
        right = wrong.replace("cx.reply(id, reply);", "self.store(id, newest, reply, cx);")
        search = "register(3, 2, 2).search().requests(3).run()"
        replay = 'register(3, 2, 2).replay("").holds()'
        quick = self.shown(right, replay, wrong, search)
        self.assertIn("✗", quick)
        self.assertEqual(self.logged("definitions at level 0"), 2)
        self.assertEqual(self.shown(CLOCK + search), quick)
        self.shown(right, replay)
        self.assertEqual(self.logged("definitions at level 0"), 2)

    def test_a_panic_names_its_line_in_each_version_and_build(self):
        first = "data! { struct Log { terms: Vec<u64> } }\nfn last(log: &Log) -> u64 {\n    log.terms[7]\n}"
        second = first.replace("    log", "    // the last\n    log")
        for code, before, line in [(first, "", 3), (second, "", 4), (first, "", 3), (first, CLOCK, 3)]:
            self.shown(code)
            said = self.shown(before + "last(&Log { terms: vec![] })", status="error")
            self.assertIn(f"line {line}: log.terms[7]", said)
        self.assertEqual(self.logged("definitions at level 0"), 2)

    def test_code_that_needs_a_deep_stack_without_optimisation_is_optimised_at_once(self):
        recursive = "fn work(n: u64) -> u64 { if n == 0 { 7 } else { work(n - 1) } }"
        copies = "let all = same(all);" * 10
        same = "fn same<T>(it: T) -> T { it }"
        large = f"{same} fn work(n: u64) -> u64 {{ let all = [7; 50_000]; {copies} all[n as usize % 9] }}"
        for function in (recursive, large):
            in_thread = "std::thread::spawn(|| work(4_000_000)).join().unwrap()"
            self.assertEqual(self.shown(f"data! {{ struct Node; }} {function}", in_thread), "7")

    def test_a_function_that_is_optimised_at_once_leaves_the_others_quick_after_an_edit(self):
        actor, system = PROBE.rsplit("\n", 1)
        looping = "fn total(probe: &Probe) -> usize { (0..500_000).map(|_| probe.seen.len()).sum() }"
        edited = actor.replace("self.seen.insert(from)", "self.seen.insert(from + 1)")
        self.shown(actor, system, looping, edited, KEEP)
        self.assertEqual(self.logged("definitions at level 3"), 2)
        self.assertEqual(self.logged("definitions at level 0"), 4)
        self.assertEqual(self.shown(CLOCK + IS_QUICK), "false")

    def test_a_static_that_a_macro_hides_exists_once(self):
        counter = "static N: std::sync::Mutex<u8> = std::sync::Mutex::new(0); N.lock().unwrap()"
        self.shown(f"macro_rules! counter {{ () => {{{{ {counter} }}}} }}")
        self.shown("data! { struct Node; } fn next() -> u8 { let mut n = counter!(); *n += 1; *n }")
        self.assertEqual([self.shown("next()"), self.shown(CLOCK + "next()")], ["1", "2"])

    def test_a_long_compilation_says_so_and_removes_only_that_line(self):
        endless = "#[allow(long_running_const_eval)] const N: u8 = { let mut n = 0; while n < 1 { n *= 2 } n };"
        for command, expected in [("", ["error"]), ("!echo kept\n", ["stream", "display_data", "error"])]:
            kinds, texts = [], []

            def watch(message, kinds=kinds, texts=texts):
                kind = message["msg_type"]
                texts.extend([message["content"]["data"]["text/plain"]] if "display" in kind else [])
                kinds.extend([kind] if kind in ("stream", "display_data", "error") else [])
                if kind == "display_data":
                    self.manager.interrupt_kernel()
                elif kind == "clear_output":
                    kinds.clear()

            self.client.execute_interactive(command + endless, output_hook=watch, timeout=60, stop_on_error=False)
            self.assertRegex(texts[0], r"^compiling… \d+ s$")
            self.assertEqual((kinds, texts[-1]), (expected, ""))
        self.assertEqual(self.logged("execute_request"), 4)
