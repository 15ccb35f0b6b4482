"""A program over many cells, edited by chance as readers do it: what runs is what was written last, and variables stay what they were."""
import os
import random
import unittest

import pytest
from jupyter_client.manager import start_new_kernel

pytestmark = pytest.mark.full(part="kernel")

# Other edits with `SEEDS="10 60"`.
SEEDS = range(*map(int, os.environ.get("SEEDS", "0 4").split()))
TYPES = 5


class Program:
    """Types that hold each other, methods that take another type, and functions that call each other."""

    def __init__(self, chance):
        def some(of, odds):
            return [each for each in of if chance.random() < odds]
        self.number = ["i64"] * TYPES
        self.holds = [some(range(at), 0.3) for at in range(TYPES)]
        self.meets = [chance.choice([other for other in range(TYPES) if other != at]) for at in range(TYPES)]
        self.adds = [1] * TYPES
        self.calls = [some(range(at), 0.4) for at in range(TYPES)]
        self.gives = list(range(TYPES))

    def type(self, at):
        return f"struct T{at} {{ v: {self.number[at]}{''.join(f', h{other}: Vec<T{other}>' for other in self.holds[at])} }}"

    def methods(self, at):
        return (f"impl T{at} {{\n    fn up(&self) -> f64 {{ self.v as f64 + {self.adds[at]}.0 }}\n"
                f"    fn meet(&self, other: &T{self.meets[at]}) -> f64 {{ self.up() + other.v as f64 }}\n}}")

    def function(self, at):
        return f"fn f{at}() -> i64 {{ {self.gives[at]}{''.join(f' + f{other}()' for other in self.calls[at])} }}"

    def value(self, at, number):
        return f"T{at} {{ v: {number} as {self.number[at]}{''.join(f', h{other}: vec![]' for other in self.holds[at])} }}"

    def result(self, at):
        return self.gives[at] + sum(map(self.result, self.calls[at]))


class Edits(unittest.TestCase):
    def test_what_runs_is_what_was_written_last(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.edit(random.Random(seed))

    def edit(self, chance):
        manager, self.client = start_new_kernel(kernel_name="pillars")
        self.addCleanup(manager.shutdown_kernel, now=True)
        self.addCleanup(self.client.stop_channels)
        program, variables, self.cells = Program(chance), {}, []
        for at in range(TYPES):
            self.shows("", program.type(at))
        for at in range(TYPES):
            self.shows("", program.methods(at))
            self.shows("", program.function(at))
        for step in range(40):
            at, other = chance.randrange(TYPES), chance.randrange(TYPES)
            match chance.choice(["type", "two types", "as it was", "methods", "function", "variable", "look", "look"]):
                case "type":
                    program.number[at] = {"i64": "f64", "f64": "i64"}[program.number[at]]
                    self.shows("", program.type(at))
                case "two types":
                    program.number[at] = {"i64": "f64", "f64": "i64"}[program.number[at]]
                    self.shows("", "\n".join(program.type(each) for each in {at, other}))
                case "as it was":
                    self.shows("", chance.choice([program.type, program.methods, program.function])(at))
                case "methods":
                    program.adds[at] += 1
                    self.shows("", program.methods(at))
                case "function":
                    program.gives[at] += 10
                    self.shows("", program.function(at))
                case "variable":
                    variables[f"x{step}"] = f"{step}.0" if program.number[at] == "f64" else f"{step}"
                    self.shows("", f"let x{step} = {program.value(at, step)};")
                case "look":
                    self.shows(f"{program.result(at)}", f"f{at}()")
                    self.shows(f"{3 + program.adds[at]}.0", f"{program.value(at, 1)}.meet(&{program.value(program.meets[at], 2)})")
                    for name in chance.sample(sorted(variables), min(3, len(variables))):
                        self.shows(variables[name], f"{name}.v")

    def shows(self, expected, code):
        self.cells.append(code)
        shown = []

        def note(message):
            if message["msg_type"] == "execute_result":
                shown.append(message["content"]["data"]["text/plain"])
        reply = self.client.execute_interactive(code, output_hook=note, timeout=60)["content"]
        self.assertEqual((reply["status"], "".join(shown)), ("ok", expected), "\n---\n".join([*self.cells, reply.get("evalue", "")]))
