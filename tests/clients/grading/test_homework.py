"""Homework without a kernel: class lists, the files of a course, and marks that can be checked on paper."""

import os
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path

sys.path.append(str(Path(__file__).parents[3] / "notebooks/exercises"))
from homework import Refusal, roster
from homework.course import Course
from homework.notebook import name_of, render
from homework.roster import Student
from homework.sets import SETS
from homework.sets.alarms import Alarms
from homework.sets.cap import Cap
from homework.sets.control import Control
from homework.sets.histories import History, Operation
from homework.sets.mistakes import MISTAKES, PROGRAM
from homework.sets.queues import Queues
from homework.sets.quorums import Quorums
from homework.task import Answers, Task
from homework.trial import checked

SEED = os.environ.get("HOMEWORK_SEED", "any seed should pass these tests")
WITHOUT_KERNEL = [it for name, it in SETS.items() if name != "hw-paxos"]


def parts(task: Task) -> dict[str, int]:
    """The points of each part that is graded automatically."""
    cells = [it for it in render(task, "").cells if name_of(it).endswith("-points")]
    return {name_of(it).removesuffix("-points"): it.metadata.nbgrader.points for it in cells}


def points(task: Task, part: str, answers: Answers) -> float:
    return sum(it.points for it in task.marks(part, answers))


class Files(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.course = Course(self.folder / "course")

    def read(self, text: str, encoding: str = "utf-8") -> list[Student]:
        (self.folder / "list").write_bytes(text.encode(encoding))
        return roster.read(self.folder / "list")

    def test_a_list_is_the_same_however_it_was_saved(self) -> None:
        for text, encoding in [
            ("José Núñez\nAda Lovelace", "utf-8"),
            ("\n Jose\u0301\u00a0 Núñez \r\n\r\nAda Lovelace;\r\n", "utf-8-sig"),
            ('Name\r"José Núñez"\rAda Lovelace\r', "utf-8"),
            ("Class of May;;\n;;\nNachname;Vorname;Note\nNúñez;José;1,3\nLovelace;Ada;\n;;\n", "cp1252"),
            ("First name\tSURNAME\nJosé\tNúñez\nAda\tLovelace\n", "utf-16"),
        ]:
            with self.subTest(text):
                self.assertEqual([it.key for it in self.read(text, encoding)], ["josé núñez", "ada lovelace"])

    def test_namesakes_need_ids_and_a_repeated_row_counts_once(self) -> None:
        self.assertEqual([it.key for it in self.read("Name,ID\nLi,007\nLi,8.0\nLi,007")], ["007", "8"])

    def test_a_doubtful_list_is_refused_with_its_line(self) -> None:
        for text, told in {
            "Ada\nBob\nADA": "lines 1 and 3",
            "Name,ID\nAda,1\nBob,1": "lines 2 and 3",
            "Name,ID\nAda,1\nTotal,": "line 3 .* neither",
            "Name,ID\nHopper, Grace,1": "line 2 .* does not fit",
            'Name\n"Ada\nBob\nEve': "quotation marks",
            "17,Ada\n18,Bob": "line 1 .* headings",
            "Ada\n..": "line 2 .* names nobody",
            "Name\n": "no students",
            "PK\x03\x04": "save it as CSV",
        }.items():
            with self.subTest(text), self.assertRaisesRegex(Refusal, told):
                self.read(text)

    def test_each_student_keeps_a_harmless_folder_of_their_own(self) -> None:
        self.course.enrol(self.read("José\n../x\n=1+1\n李明\n*y\n-z\n" + "long" * 200))
        before = self.course.students()
        self.course.enrol(self.read("Jose\nx\nJosé"))
        after = self.course.students()
        self.assertEqual(len(after), 9)
        self.assertLess(before.items(), after.items())
        for name in after:
            self.assertRegex(name, r"^\w[\w-]{0,60}$")

    def test_a_seed_is_private_and_is_never_replaced(self) -> None:
        self.course.create()
        seed, path = self.course.seed(), self.course.folder / "seed.txt"
        self.course.enrol([Student("Ada")])
        self.course.create()
        self.assertEqual((self.course.seed(), path.stat().st_mode & 0o077), (seed, 0))
        path.write_text("2025")
        self.assertRaisesRegex(Refusal, "guessed", self.course.create)
        path.rename(self.folder / "outside")
        self.assertRaisesRegex(Refusal, "missing", self.course.create)
        path.symlink_to(self.folder / "outside")
        self.assertRaisesRegex(Refusal, "is a link", self.course.create)

    def test_an_earlier_configuration_is_not_replaced(self) -> None:
        self.course.folder.mkdir()
        (self.course.folder / "nbgrader_config.py").write_text("# mine")
        self.assertRaisesRegex(Refusal, "rename it", self.course.create)
        self.assertEqual([it.read_text() for it in self.course.folder.iterdir()], ["# mine"])

    def test_seed_and_name_determine_an_instance_which_can_be_stored(self) -> None:
        for name, kind in SETS.items():
            task = kind.of(SEED, "ada")
            self.assertEqual(task, kind.of(SEED, "ada"))
            self.assertNotIn(task, [kind.of(SEED, "bob"), kind.of(SEED + "!", "ada")])
            self.course.store("ada", task)
            self.assertEqual(render(self.course.task("ada", name), "ada"), render(task, "ada"))


class Marks(unittest.TestCase):
    def gets(self, task: Task, part: str, expected: float, told: str, **answers: object) -> None:
        reasons = " ".join(it.reason for it in task.marks(part, Answers(answers)))
        self.assertEqual(points(task, part, Answers(answers)), expected, reasons)
        self.assertIn(told, reasons)

    def test_the_reference_gets_all_points_and_nonsense_none(self) -> None:
        nonsense = ["NaN", "inf", "-1", "0", "1e14", "1e999", "9" * 5000, "true", '""', '"?"', "()", "[" * 9000]
        for kind in WITHOUT_KERNEL:
            task = kind.of(SEED, "ada")
            solution = task.solution()
            for part, most in parts(task).items():
                self.assertEqual(points(task, part, solution), most)
                for value in nonsense:
                    answers = Answers.printed("\n".join(f"{name} = {value}" for name in solution))
                    self.assertEqual(points(task, part, answers), 0, (part, value))

    def test_a_set_is_refused_unless_its_reference_earns_the_stated_points(self) -> None:
        for kind in SETS.values():
            self.assertEqual(checked(kind, SEED, "ada"), kind.of(SEED, "ada"))

        part = next(iter(parts(Queues.of(SEED, "ada"))))
        for changes, said in [
            ({f"mark_{part}": lambda *_: []}, f"earns 0 of the . points of `{part}`"),
            ({"solution": lambda _: Answers(other=1)}, "add it to the result of `solution`"),
            ({"name": "hw-none"}, "there is no file sets/hw-none.md"),
        ]:
            with self.assertRaisesRegex(Refusal, said):
                checked(type("Own", (Queues,), changes), SEED, "ada")

    def test_a_queue(self) -> None:
        # The load is 1/2 and C² is 1/4, so the wait is 5 · 1 · 0.625 ms. At a load of 8/9 it is 25 ms.
        task = Queues([10, 20], [2.5, 7.5], growth=1, mean_limit=25)
        self.gets(task, "measure", 1, "0.25, not 0.5", rate=100, mean_service=5, variability=0.5)
        self.gets(task, "predict", 1.5, "3.125, not 5", mean_wait=5, highest_rate=200 * 8 / 9)
        # Of twenty requests at once, the nineteenth waits for 18 // servers others.
        task = Queues([1000] * 20, [10] * 20, growth=1, tail_limit=45)
        self.gets(task, "size", 4, "No smaller", servers=4, tail=40, tail_with_fewer=60)
        self.gets(task, "size", 3, "are 4", servers=5, tail=30, tail_with_fewer=40)
        self.gets(task, "size", 0, "off by", servers=99, tail=0, tail_with_fewer=0)

    def test_quorums(self) -> None:
        numbers = [10, 20, 30, 40, 50]
        task = Quorums(list("ABCDE"), numbers, numbers, [2] * 5, [1, 1, 1, 0, 0], 2, [3, 4, 5], 30, 40, 2000)
        self.gets(task, "audit", 2.5, "20, not 30", read_latency=20, write_latency=30, downtime=0.001184 * 525_600)
        for placement, r, w, expected, told in [
            ("abcd", 2, 3, 4, "100 euros"),
            ("ABCE", 2, 3, 2.5, "110 euros"),
            ("ABCDE", 3, 3, 1.5, "150 euros"),
            ("ABCD", 2, 2, 0, "miss a write"),
            ("ABCD", 1, 4, 0, "a write needs 4"),
            ("ABC", 2, 2, 0, "one more replica"),
            ("AADDEE", 3, 4, 0, "after 40 ms"),
            ("ABCDE", 2, 4, 0, "minutes a year"),
        ]:
            self.gets(task, "design", expected, told, placement=placement, r=r, w=w)
        self.gets(task, "spread", 1, "node a", share_ab=1 / 3, share_ac=1 / 3, throughput=6)

    def test_orders_and_witnesses(self) -> None:
        def history(*calls: tuple[bool, int]) -> History:
            return [Operation("ABCD"[at], 0, *call, 2 * at, 2 * at + 1) for at, call in enumerate(calls)]

        good, bad = (history((True, 1), (True, 2), (False, read), (False, 2)) for read in (2, 1))
        for recorded, order, witness, expected, told in [
            (good, "a, b, c, d", "", 2, "explains"),
            (good, "ABDC", "", 1, "C ends before D"),
            (good, "BACD", "", 0, "C would read 1"),
            (good, "ABC", "", 0, "lacks D"),
            (good, "ABCDD", "", 0, "more than once"),
            (good, "A, B, C and after that D", "", 0, "none of the operations"),
            (good, "", "AC", 0, "not the write of 2"),
            (good, "", "ABC", 0, "proves nothing"),
            (bad, "-", "{C, A, B}", 2, "is minimal"),
            (bad, "", "CAB", 2, "is minimal"),
            (bad, "", "ABCD", 1, "A B C is enough"),
            (bad, "ACBD", "", 0, "No order fits"),
            (bad, "ABCD", "ABC", 0, "either"),
        ]:
            self.gets(Cap([recorded], [], []), "history1", expected, told, order_1=order, witness_1=witness)

    def test_a_partition(self) -> None:
        task = Cap([], [[0, 1], [2]], [("A", 2, 0), ("B", 0, 1), ("C", 2, 0), ("D", 2, 0), ("E", 1, 0)])
        self.gets(task, "partition", 3, "", refused="ACD", stale="DC", fewest="B")
        self.gets(task, "partition", 2.5, "cannot be read", refused=7, stale=["C", "D"], fewest="{B}")
        self.gets(task, "partition", 1, "should be C D", refused="ACD", stale="ACD", fewest="CD")
        self.gets(task, "partition", 0, "D is stale", refused="", stale="", fewest="C")

    def test_a_loop_and_a_bucket(self) -> None:
        # The loop of chapter 9, whose largest loop gain is 0.241.
        task = Control(15, 6, 100, 0.5, 0, 0, [], [0, 0, 0, 1], window=2, deadline=25, allowance=5)
        for ki, expected, told in [(2, 4, "settled"), (1.3, 2.5, "creeps"), (6, 2, "overshoots"), (7, 2, "not stable")]:
            self.gets(task, "tune", expected, told, largest_ki=0.241 * 200 / 0.5 / 15, ki=ki)
        self.gets(task, "limit", 3, "whole log", rate=1, burst=3)
        self.gets(task, "limit", 0, "over 5", rate=1, burst=4)
        self.gets(task, "limit", 0, "first at 1 s", rate=0.5, burst=3)

    def test_a_detector_must_be_both_quiet_and_quick(self) -> None:
        task = Alarms.of(SEED, "ada")
        for factor, expected in [(0.2, 0), (1, 4), (1.55, 1.5), (5, 0)]:
            self.gets(task, "calibrate", expected, "allowed", level=task.level, threshold=factor * task.good_threshold)
        hidden = replace(task, mean=0, deviation=0, memory=0, unseen_seed=0, good_threshold=0)
        self.assertEqual(render(hidden, "ada"), render(task, "ada"))

    def test_each_mistake_gives_another_program(self) -> None:
        self.assertEqual(len({PROGRAM, *(it.program() for it in MISTAKES.values())}), len(MISTAKES) + 1)
