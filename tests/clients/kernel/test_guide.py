"""The guide for students: what it has them write runs in one session, and shows what it says."""
import pathlib
import re

from one_kernel import OneKernel

GUIDE = pathlib.Path(__file__).parents[3] / "docs/students.md"
README = GUIDE.parents[1] / "README.md"
LIBRARY = GUIDE.with_name("library.md")
BLOCK = re.compile(r"^```(rust|text)\n(.*?)\n```$|^(\|[^\n]*\|)$", re.DOTALL | re.MULTILINE)
CODE = re.compile(r"^`(.+?)`")

# What the guide describes in words: a failed claim, a slider, an interrupt, and both kinds of exercise.
DESCRIBED = """
```rust
fn server(load: f64) -> Queue {
    Queue::mm1(load, 2.0)
}
```
```rust
claim("At a load of 80 % a customer waits for four service times.", server(0.8).theory()?.wait.round() == 4.0);
```
```text
✗ claim failed: At a load of 80 % a customer waits for four service times.
…
```
```rust
explore(slider("load", 0.1..=1.9, 0.1), |load| server(load).theory().unwrap().wait);
```
```rust
let mut tries = 0.0;
```
```rust
println!("begun");
loop { tries += 1.0; }
```
```text
begun
Interrupted: the cell was interrupted
```
```rust
let load = 0.5; // your answer
exercise("A customer waits for nine service times.", about(load / (1.0 - load), 9.0, 0.1));
```
```text
○ A customer waits for nine service times. So far: found 1, expected 8.9 to 9.1.
```
```rust
fn lost(lines: usize, offered: f64) -> f64 {
    todo!("your answer")
}
```
```rust
assert!(lost(0, 2.0) == 1.0, "Without lines every call is lost.");
```
```text
Panic: not yet implemented: your answer
…
```
"""


def steps(text):
    """Cells in order, each with what the guide says it shows: `None` where that may be anything but an error."""
    found, is_errors = [], False
    for kind, block, row in BLOCK.findall(text):
        cells = [cell.strip().replace(r"\|", "|") for cell in re.split(r"(?<!\\)\|", row)[1:-1]]
        codes = [code and code[1] for code in map(CODE.match, cells)]
        if kind == "rust":
            found.append((block, None))
        elif kind == "text":
            found[-1] = (found[-1][0], block)
        elif codes[0] is None:
            is_errors = "the kernel says" in cells or is_errors and cells[0].startswith("---")
        elif is_errors:
            found += [(codes[0], f"…{cells[1]}…"), (codes[2], None)]
        else:
            found.append((codes[0], codes[1]))
    return found


class Guide(OneKernel):
    def shown(self, code):
        """All that a cell shows, as text, and whether it failed. An endless one is interrupted when it has begun."""
        outputs = []

        def keep(message):
            content = message["content"]
            printed = content.get("text", "")
            shown = content.get("data", {}).get("text/plain") or "\n".join(content.get("traceback", []))
            text, name = printed or shown and f"{shown}\n", content.get("transient", {}).get("display_id")
            # An update replaces its output, as on the screen. A progress bar is erased in this way.
            if message["msg_type"] == "update_display_data":
                outputs[:] = [(each, text if each == name else old) for each, old in outputs]
            else:
                outputs.append((name, text))
            if printed.startswith("begun"):
                self.manager.interrupt_kernel()

        reply = self.client.execute_interactive(code, output_hook=keep, timeout=60)["content"]
        return re.sub(r"\x1b\[[\d;]*m", "", "".join(text for _, text in outputs)).strip("\n"), reply["status"] == "error"

    def test_the_cell_of_the_readme_shows_what_the_readme_says(self):
        code, said = (block for kind, block, _ in BLOCK.findall(README.read_text()) if kind)
        self.assertEqual(self.shown(code), (said, False))

    def test_each_example_shows_what_the_guide_says(self):
        found = steps(GUIDE.read_text() + DESCRIBED)
        self.assertGreater(len(found), 40)
        self.follow(found)

    def test_the_examples_of_the_library_run(self):
        found = steps(re.sub(r"(?m)^\|.*$", "", LIBRARY.read_text()))
        self.assertEqual(len(found), 6)
        self.follow(found)

    def test_a_handler_that_fails_is_reported_and_costs_no_variable(self):
        actor = """let kept = 42;
            data! { struct Failing; }
            impl Actor for Failing {
                type Object = NoClients;
                type Message = ();
                fn on_start(&mut self, cx: &mut Context<Self>) { cx.set_timer((), 10) }
                fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) { %s }
            }
            println!("{}", System::of(2, |_| Failing).fuzz(1).mistakes[0].property);
            kept"""
        for handler, promise in [("panic!()", "the program does not panic"), ("loop {}", "every handler returns")]:
            shown, failed = self.shown(actor % handler)
            self.assertEqual((shown.splitlines(), failed), ([promise, "42"], False))

    def follow(self, found):
        numbered = lambda text: re.sub(r"cell \d+", "cell N", text)
        for code, said in found:
            shown, failed = self.shown(code)
            with self.subTest(code):
                if said is None:
                    self.assertFalse(failed, shown)
                else:
                    parts = map(re.escape, numbered(said).split("…"))
                    is_it = re.fullmatch(".*".join(parts), numbered(shown), re.DOTALL)
                    self.assertTrue(is_it, f"the guide says\n{said}\n\nand the kernel\n{shown}")
