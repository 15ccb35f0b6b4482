"""Completion and inspection by types, and the sources of the stores, over Jupyter's client."""

import re
import time

import pytest
from one_kernel import OneKernel

DEFINITIONS = [
    "#[derive(Clone)]\nstruct Shop { queue: Queue }\nimpl Shop { fn opens(&self) -> f64 { 9.0 } }",
    "let shop = Shop { queue: Queue::mm1(0.5, 1.0) };\nlet loads = vec![0.5, 0.8];\nlet mut r#type = 1;",
    (
        "enum Size { Small, Large }\nimpl Size { fn all() -> usize { 2 } }\ntrait Named { fn name(&self) -> String; }\n"
        "impl Named for Shop { fn name(&self) -> String { String::new() } }"
    ),
]

# Code with the cursor at `¦`; what must be among the answers; what must not.
CASES = [
    ("shop.¦", {"opens", "queue", "clone", "name"}, {"simulate", "lazy", "sum"}),
    ("shop.queue.¦", {"simulate", "theory", "clone"}, {"opens", "lazy"}),
    ("shop.queue.sim¦", {"simulate"}, {"theory"}),
    ("let s = shop.queue.simulate(Trials::new(4, 100));\ns.wa¦", {"wait", "wait_quantile"}, {"opens"}),
    ("let alphabet = 3; let b = alph¦", {"alphabet"}, set()),
    ("é; shop.op¦", {"opens"}, set()),
    (":timing\nshop.op¦", {"opens"}, set()),
    ("let x = { shop.op¦", {"opens"}, set()),
    ("fn twice(s: &Shop) -> f64 { s.op¦ }", {"opens"}, set()),
    ("Queue::mm1¦", {"mm1"}, {"opens"}),
    ("shop.nothing_of_that_kind¦", set(), {"opens"}),
    # Paths into the library, and hidden names, which are understood but not offered.
    ("pillars::tools::¦", {"fuzz", "model_check"}, {"deadline", "Queue"}),
    ("pillars::tools::actor::Context::¦", {"send"}, {"simulate"}),
    ("FuzzRep¦", set(), {"FuzzReport"}),
    ("pillars::tools::ch¦", set(), {"checks"}),
    ("pillars::tools::checks::¦", {"positive"}, set()),
    ("pillars::stores::¦", {"Abd", "raft"}, {"abd"}),
    ("Diagram::¦", {"ring", "merkle"}, {"line"}),
    ('Chart::new("").li¦', {"line"}, set()),
    ('Timeline::new("", "ms").la¦', {"lane"}, set()),
    # The standard library.
    ("loads.¦", {"push", "len", "iter", "sort_by"}, {"sum", "surge", "simulate"}),
    ("loads.iter().su¦", {"sum"}, {"surge", "survey", "survivor"}),
    ('println!("{}", loads.iter().map(|x| x.sq¦', {"sqrt"}, {"sum"}),
    ("loads.iter().map(|x| x + 1.0).col¦", {"collect"}, set()),
    ("let text = String::new(); text.cha¦", {"chars", "char_indices"}, set()),
    ("use std::collections::HashMap;\nlet mut seen: HashMap<String, u8> = HashMap::new();\nseen.en¦", {"entry"}, set()),
    ("std::collections::Hash¦", {"HashMap", "HashSet"}, set()),
    ("std::fs::re¦", {"read", "read_to_string", "rename"}, set()),
    ("Vec::wi¦", {"with_capacity"}, set()),
    ("f64::¦", {"MAX", "EPSILON", "sqrt"}, {"push"}),
    ("(1, 2.5).1.flo¦", {"floor"}, set()),
    ("for load in loads.it¦ {}", {"iter", "iter_mut"}, set()),
    ("if shop.op¦", {"opens"}, set()),
    ("Size::¦", {"Small", "Large", "all"}, {"Srpt"}),
    ("Discipline::¦", {"Srpt", "Ps"}, {"Small"}),
    ("// loads.su¦", set(), {"sum"}),
]

INSPECTED = [
    ("shop.opens¦()", "fn opens(&self) -> f64"),
    ("shop.queue.sim¦ulate(", "independent replications"),
    ("sho¦p", "shop: Shop"),
    ("loads.iter().su¦m::<f64>()", "Sums the elements of an iterator"),
    ("loads.pu¦sh(1.0)", "Appends an element to the back"),
    ("HashM¦ap", "quadratic probing"),
    ('std::fs::read_to_str¦ing("a")', "entire contents of a file"),
    ('printl¦n!("")', "with a newline"),
    ("matc¦h x {}", "Control flow"),
]

# What `?` finds by what it is about.
SOUGHT = [
    ("srpt", "Srpt"),
    ("jackson", "Jackson"),
    ("hedge", "edge"),
    ("HashMap", "quadratic"),
    ("Actor", "fn on_restart("),
    ("Actor::on_restart", "fn on_restart("),
    ("Decides", "use pillars::stores::paxos::Decides;"),
    ("Panels", "pub struct Panels"),
    ("model check", "pillars::tools::model_check"),
    ("Breaker", "CircuitBreakerConfig"),
    ("qqqq", "there is no description"),
]

# Each store, with the function that makes one of its nodes.
STORES = {
    "Abd": "Abd::new",
    "Dynamo": "|_| Dynamo::new(3, 2, 2)",
    "LastWriterWins": "LastWriterWins::new",
    "MultiPaxos": "MultiPaxos::new",
    "MultiValueRegister": "MultiValueRegister::new",
    "OrSet": "OrSet::new",
    "Paxos": "Paxos::new",
    "Pbft": "Pbft::new",
    "PnCounter": "PnCounter::new",
    "Raft": "Raft::new",
}

# Prints the type of a node, and on the next line what happened in a run with faults.
RUN = """{{
    let make: fn(usize) -> _ = {make};
    let faults = Scenario::nodes(4).loss(0.05).crash(0, 200.0..500.0).partition(&[&[0, 1], &[2, 3]], 600.0..800.0);
    let run = System::of(4, make).outcome(&faults, 7);
    assert!(run.history.operations().iter().any(|it| it.reply().is_some()));
    println!("{{}}\\n{{:?}}", std::any::type_name_of_val(&make(0)), (run.messages, run.steps, &run.history));
}}"""

# A line of a store, and a reader's version of it that accepts quorums that need not overlap.
CHANGES = {
    "Abd": ("unwrap_or((cx.majority(), cx.majority()))", "unwrap_or((1, 1))"),
    "Raft": ("agree(self.votes, self.settings.broken.quorum_short)", "agree(self.votes, 1)"),
}


class Completion(OneKernel):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for code in DEFINITIONS:
            assert cls.reply(cls.client.execute(code))["status"] == "ok", code

    @classmethod
    def reply(cls, asked):
        while (reply := cls.client.get_shell_msg(timeout=60))["parent_header"]["msg_id"] != asked:
            pass
        return reply["content"]

    def ask(self, send, code):
        cursor = code.index("¦")
        return self.reply(send(code.replace("¦", ""), cursor)), cursor

    def test_what_can_follow_is_known_by_its_type(self):
        for code, wanted, unwanted in CASES:
            with self.subTest(code):
                reply, cursor = self.ask(self.client.complete, code)
                matches = set(reply["matches"])
                self.assertLessEqual(wanted, matches)
                self.assertFalse(unwanted & matches)
                word = re.search(r"\w*$", code[:cursor])[0]
                self.assertEqual((reply["cursor_start"], reply["cursor_end"]), (cursor - len(word), cursor))

    def test_inspection_tells_signatures_and_documents(self):
        for code, wanted in INSPECTED:
            with self.subTest(code):
                reply, _ = self.ask(self.client.inspect, code)
                self.assertIn(wanted, reply["data"].get("text/plain", ""))
                self.assertNotIn("cell_", str(reply["data"]))

    def test_a_question_finds_what_it_is_about(self):
        for word, wanted in SOUGHT:
            with self.subTest(word):
                (page,) = self.reply(self.client.execute(f"?{word}"))["payload"]
                self.assertIn(wanted, page["data"]["text/plain"])

    def test_it_answers_while_a_cell_runs(self):
        running = self.client.execute("loop {}")
        time.sleep(1)
        self.assertIn("sqrt", self.ask(self.client.complete, "loads[0].sq¦")[0]["matches"])
        self.manager.interrupt_kernel()
        self.assertEqual(self.reply(running)["ename"], "Interrupted")


class CopiedStores(OneKernel):
    def printed(self, code):
        messages = self.run_cell(code)
        # A store must compile without a warning.
        problems = [it["content"] for it in messages if it["content"].get("name") != "stdout"]
        self.assertEqual(problems, [])
        return "".join(it["content"]["text"] for it in messages)

    def source(self, name):
        asked = self.client.execute(f"??{name}")
        while (reply := self.client.get_shell_msg(timeout=60))["parent_header"]["msg_id"] != asked:
            pass
        (page,) = reply["content"]["payload"]
        source = page["data"]["text/plain"]
        self.assertEqual(page["data"]["text/markdown"], f"```rust\n{source}\n```")
        return source

    def outcome(self, name):
        """Whether the name means the library's store, and a run of that store."""
        type_name, run = self.printed(RUN.format(make=STORES[name])).splitlines()
        return type_name.startswith("pillars_stores::"), run

    def copy_and_compare(self, names):
        # Some stores share a module, so all originals run before the first copy shadows any of them.
        originals = {name: self.outcome(name) for name in names}
        for name, (is_original, run) in originals.items():
            with self.subTest(name):
                self.assertTrue(is_original)
                source = self.source(name)
                self.printed(source)
                self.assertEqual(self.outcome(name), (False, run))
                self.assertEqual(self.source(name), source, "the original can still be looked up")
                if name in CHANGES:
                    line, changed = CHANGES[name]
                    self.assertEqual(source.count(line), 1)
                    self.printed(source.replace(line, changed))
                    self.assertNotEqual(self.outcome(name)[1], run)

    def test_a_copy_runs_as_the_original_does_until_a_line_is_changed(self):
        self.copy_and_compare(CHANGES)

    @pytest.mark.full(part="kernel")
    def test_the_copies_of_the_other_stores_run_as_their_originals_do(self):
        self.copy_and_compare([name for name in STORES if name not in CHANGES])
