"""A class of 200, marked directly: all can be solved, the starter earns nothing, and a neighbour's answers little."""

import json
import re
import unittest
from statistics import fmean

import pytest
from jupyter_client.manager import start_new_kernel
from nbformat import NotebookNode
from test_homework import SEED, WITHOUT_KERNEL, parts, points

# isort: split
# test_homework has put this package on the path.
from homework.notebook import render
from homework.sets import SETS
from homework.sets.mistakes import MISTAKES, schedule
from homework.sets.paxos import JUDGE, Paxos, literal, observed
from homework.task import Answers, Output, Task

pytestmark = pytest.mark.full(part="grading")

NAMES = [f"student {number}" for number in range(200)]


def answer_cells(task: Task, solution: Answers | None = None) -> list[str]:
    cells = render(task, "", solution).cells
    return [it.source for it in cells if it.metadata.get("nbgrader", {}).get("solution")]


def starter(task: Task) -> Answers:
    values = re.findall(r"^let (\w+) = ([^;]*);", "\n".join(answer_cells(task)), re.MULTILINE)
    return Answers({name: json.loads(value.replace("TODO", "NaN"), strict=False) for name, value in values})


class Figures(unittest.TestCase):
    tasks: dict[str, list[Task]]

    @classmethod
    def setUpClass(cls) -> None:
        cls.tasks = {name: [kind.of(SEED, it) for it in NAMES] for name, kind in SETS.items()}

    def test_the_reference_earns_all_the_starter_nothing_and_a_copy_less_than_half(self) -> None:
        shares = []
        for kind in WITHOUT_KERNEL:
            tasks = self.tasks[kind.name]
            solutions, most, copied = [it.solution() for it in tasks], parts(tasks[0]), []
            for at, task in enumerate(tasks):
                self.assertEqual({it: points(task, it, solutions[at]) for it in most}, most)
                untouched = starter(task)
                self.assertEqual(untouched.keys(), solutions[at].keys())
                self.assertEqual({points(task, it, untouched) for it in most}, {0})
                copied.append(sum(points(task, it, solutions[at - 1]) for it in most) / sum(most.values()))
            print(f"{kind.name}: a copy earns {fmean(copied):.1%} on average, and at most {max(copied):.0%}")
            # Two students' figures can agree by chance.
            self.assertLess(fmean(copied), 0.1)
            self.assertLessEqual(sum(it >= 0.5 for it in copied), 4)
            shares.append(copied)
        self.assertLess(max(map(fmean, zip(*shares, strict=True))), 0.5)

    def test_a_handout_has_neither_the_seed_nor_an_answer(self) -> None:
        for task in (task for tasks in self.tasks.values() for task in tasks):
            text, solution = "\n".join(it.source for it in render(task, "").cells), task.solution()
            secrets = [SEED, *answer_cells(task, solution), *MISTAKES, "One point"]
            secrets += [str(it) for it in solution.values() if len(str(it)) > 11]
            secrets += [str(value) for name, value in vars(task).items() if "seed" in name]
            self.assertEqual([it for it in secrets if it in text], [])


class Protocol(unittest.TestCase):
    """Students with the same mistake have the same program, so it is compiled and fuzzed once for them all."""

    def setUp(self) -> None:
        manager, self.client = start_new_kernel(kernel_name="pillars")
        self.addCleanup(manager.shutdown_kernel, now=True)
        self.addCleanup(self.client.stop_channels)

    def printed(self, code: str) -> str:
        messages: list[NotebookNode] = []
        reply = self.client.execute_interactive(code, output_hook=messages.append, timeout=900)["content"]
        self.assertEqual(reply["status"], "ok", reply)
        return "".join(it["content"].get("text", "") for it in messages)

    def exposes(self, tasks: list[Paxos], schedules: list[str]) -> list[float]:
        runs = self.printed("\n".join(f"report_replay({literal(it)});" for it in schedules)).strip().split("\n\n")
        return [points(task, "expose", observed(Output(run))) for task, run in zip(tasks, runs, strict=True)]

    def repairs(self, task: Paxos, test: str = "") -> float:
        return points(task, "repair", observed(Output(self.printed(test or task.repair_test()))))

    def test_each_mistake_can_be_exposed_and_repaired_but_not_with_anothers_schedule(self) -> None:
        everybody = [Paxos.of(SEED, it) for it in NAMES]
        for name, mistake in MISTAKES.items():
            with self.subTest(name):
                tasks = [it for it in everybody if it.planted == name]
                own = [it.solution().text("schedule") for it in tasks]
                self.printed(f"{mistake.program()}\n{JUDGE}")
                self.assertEqual(set(self.exposes(tasks, own)), {5})
                self.assertEqual(set(self.exposes(tasks, [starter(it).text("schedule") for it in tasks])), {0})
                # The best to copy from is a student with the same mistake.
                self.assertEqual(set(self.exposes(tasks, own[1:] + own[:1])), {2})
                self.assertEqual(self.repairs(tasks[0]), 0)
                self.printed(mistake.repair())
                self.assertEqual(set(self.exposes(tasks, own)), {0})
                self.assertEqual(self.repairs(tasks[0]), 4)

    def test_a_schedule_keeps_to_the_report_and_a_repair_to_the_promises(self) -> None:
        task = Paxos("first-record", [100, 200], [2, 3, 4, 5, 6], 1)
        self.printed(f"{task.mistake.program()}\n{JUDGE}")
        own = task.solution().text("schedule")
        others = [own.replace("acceptor 5", "acceptor 2"), schedule(task.mistake.attack, task.values, [6, 3, 4, 5, 2])]
        others += [
            f"acceptor 3 crashes\nacceptor 3 restarts\n{own}",
            own.replace("restarts", "restarts with an empty disk"),
        ]
        self.assertEqual(self.exposes([task] * 4, others), [0, 2, 2, 0])
        self.assertEqual(self.repairs(task, "report_repair(&[], 1);"), 0, "the fuzzer needs no known attack")
        self.printed(task.mistake.repair())
        for quorum, expected in {"n": 2, "n + 1": 0, "n / 2": 0}.items():
            self.printed(
                f'fn quorum(cx: &Context<Proposer>) -> usize {{ let n = cx.role("acceptor").len(); {quorum} }}'
            )
            self.assertEqual(self.repairs(task), expected, quorum)
