"""Completion and inspection by types, over Jupyter's client."""

import re
import time

import pytest
from one_kernel import OneKernel

pytestmark = pytest.mark.run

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
    # Paths into the library, and earlier names, which are understood but not offered.
    ("pillars::tools::¦", {"fuzz", "model_check"}, {"deadline", "Queue"}),
    ("pillars::tools::actor::Context::¦", {"send"}, {"simulate"}),
    ("Protoc¦", set(), {"Protocol"}),
    ("Strea¦", set(), {"Stream"}),
    ("Stream::¦", {"new"}, set()),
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
    ("Replica", "fn restart("),
    ("Replica::restart", "fn restart("),
    ("Protocol", "use pillars::tools::model_check::Protocol;"),
    ("model check", "pillars::tools::model_check"),
    ("Breaker", "CircuitBreakerConfig"),
    ("qqqq", "there is no description"),
]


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
