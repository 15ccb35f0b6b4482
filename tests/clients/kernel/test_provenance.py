"""A claim fails if it rests on a simulation that has raised a warning, and only then."""

import subprocess

import pytest
from programs import ROOT, pillars
from test_doubts import WAIT, executed, text, written

SETUP = f'{WAIT}\nfn short(wait: f64) {{ claim("It is short.", wait < 1e9); }}'
VARIABLES = "let bad = wait(1.1); let good = wait(0.5);"
SWEEP = 'sweep("load", &[0.5, 1.1]).measured("w", wait)'

# In each case, IT stands once for the result with a warning, and once for the one without. `---` separates cells.
FLOWS = [
    'claim("", IT.mean > 0.0);',
    'arithmetic("", about(IT.mean, 0.0, 1e9));',
    'let twice = 2.0 * IT.mean; --- let text = format!("{twice}"); --- claim("", !text.is_empty());',
    'claims(|| { println!("{bad}"); claim("", good.mean > 0.0); claim("", IT.mean > 0.0); });',
    'for it in [IT] { println!("{bad}"); claim("", it.mean > 0.0); }',
    '[IT].iter().for_each(|it| claim("", it.mean > 0.0));',
    'if let Some(it) = Some(IT) { let mean = it.mean; claim("", mean > 0.0); }',
    "short(IT.mean);",
    'let check = || { claim("", IT.mean > 0.0); }; check();',
    "let mut all = vec![]; --- all.push(IT.mean); --- short(all[0]);",
    "let mut sum = 0.0; for _ in 0..2 { sum += IT.mean; } short(sum);",
    "let mut last = bad; --- last = IT; --- short(last.mean);",
    "let log = std::cell::RefCell::new(vec![]); log.borrow_mut().push(IT.mean); short(log.borrow()[0]);",
    'let mut mean = 0.0; { claim("", true); mean = IT.mean; } short(mean);',
    'let mean = { claim("", true); IT.mean }; --- short(mean);',
    "let it = bad; --- let it = IT; --- short(it.mean);",
    'let it = IT; let check = || claim("", it.mean > 0.0); let it = good; check();',
    'let it = IT; std::thread::spawn(move || claim("", it.mean > 0.0)).join().ok();',
    'let it = IT; replicate(2, |_| claim("", it.mean > 0.0));',
    'match { claim("", true); IT } { it => { claim("", it.mean > 0.0); } }',
    '{ let bad = IT; claim("", bad.mean > 0.0); }',
    'let it = IT; --- let it = wait(0.5); panic!(); --- claim("", it.mean > 0.0);',
]
# Here, LOAD stands for an overload, and for a load that is fine.
SOURCES = [
    'let other = wait(1.2); claim("", wait(LOAD).mean > 0.0);',
    "let it = std::thread::spawn(|| wait(LOAD)).join().unwrap(); --- short(it.mean);",
    'for load in [1.2, LOAD] { let it = wait(load); if load != 1.2 { claim("", it.mean > 0.0); } }',
    'let of = |load| wait(load); let other = of(1.2); claim("", of(LOAD).mean > 0.0);',
    'let mut sum = wait(LOAD).mean; println!("{} {}", wait(1.2).mean, sum); short(sum);',
    (
        "let mut n = Trials::runs(10); let [a, b] = [1.2, LOAD].map(|it| Queue::mm1(it, 1.0)); let mut queue = a; "
        "queue.simulate(n); short(b.simulate(n).wait.mean + queue.arrival_rate());"
    ),
    (
        "fn counted(load: f64) -> f64 { let it = std::cell::Cell::new(0.0); it.set(wait(load).mean); it.get() } "
        "let other = counted(1.2); short(counted(LOAD));"
    ),
    (
        "let other = std::thread::spawn(|| wait(1.2)); let it = std::thread::spawn(|| wait(LOAD)); "
        "other.join().ok(); short(it.join().unwrap().mean);"
    ),
    f'let all = {SWEEP}; --- short(all.at("w", LOAD));',
    'sweep("load", &[LOAD]).measured("w", |load| { short(wait(load).mean); wait(0.5) });',
    'fn both() { let other = wait(1.2); let it = wait(LOAD); claim("", it.mean > 0.0); } both();',
    "#[test] fn one() { let other = wait(1.2); let it = wait(LOAD); short(it.mean); } --- :test",
]
ACCEPTED = [
    "let (it, _) = with_doubts(|| wait(1.1)); --- short(it.mean);",
    "let it = with_doubts(|| bad).0; short(it.mean);",
    'with_doubts(|| claim("", bad.mean > 0.0));',
    'with_doubts(|| { let it = wait(1.1); claim("", it.mean > bad.mean / 2.0); });',
    f'let (all, _) = with_doubts(|| {SWEEP}); --- short(all.at("w", 1.1));',
]


def failures(folder, cases):
    """For each case, the error of its last cell with what that cell has printed."""
    cells = [[part.strip() for part in case.split("---")] for case in cases]
    notebook = written(folder, SETUP, VARIABLES, *(cell for case in cells for cell in case))
    ran, found = executed(notebook, "--allow-errors")[2:], {}
    for case, own in zip(cases, cells, strict=True):
        last, ran = ran[len(own) - 1], ran[len(own) :]
        found[case] = next((it.evalue + text(last) for it in last.outputs if it.output_type == "error"), None)
    return found


def test_a_claim_fails_on_the_warning_of_its_own_simulation(tmp_path):
    cases = [*(it.replace("IT", "bad") for it in FLOWS), *(it.replace("LOAD", "1.1") for it in SOURCES)]
    found = failures(tmp_path, cases)
    words = ("claim failed", "a load of 1.1", "lower the load", "with_doubts")
    assert {case: error for case, error in found.items() if not all(it in str(error) for it in words)} == {}


def test_no_claim_fails_on_another_warning_or_an_accepted_one(tmp_path):
    cases = [*(it.replace("IT", "good") for it in FLOWS), *(it.replace("LOAD", "0.5") for it in SOURCES), *ACCEPTED]
    assert {case: error for case, error in failures(tmp_path, cases).items() if error} == {}


def test_an_exercise_stays_unsolved_without_an_error(tmp_path):
    tasks = [f'exercise("It is short.", {it}.mean < 1e9);' for it in ("bad", "good")]
    unsolved, solved = executed(written(tmp_path, SETUP, VARIABLES, *tasks))[2:]
    assert text(unsolved).startswith("○ It is short. So far: the result has the warning “At a load of 1.1")
    assert text(solved) == "✓ It is short."


FIT = """let mut chance = Rng::new(1917, 0, "log");
let (mut arrivals, mut responses, mut now, mut free) = (vec![], vec![], 0.0, 0.0_f64);
for n in 0..2000 {
    now += chance.exponential() / 6.0;
    free = free.max(now) + if n < 1000 { 0.05 } else { 0.15 } * chance.exponential();
    arrivals.push(now);
    responses.push(free - now);
}
let fit = RequestLog::new(&arrivals).responses(&responses).fit();"""
OLD = "trait Load { fn load(&self) -> f64; } struct Shop; impl Load for Shop { fn load(&self) -> f64 { 0.5 } }"
NEW = "impl Load for Shop { fn load(&self) -> f64 { 0.9 } }"
FAILURES = {
    f'{FIT} claim("", fit.trust == Trust::NotTrusted);': None,
    "short(fit.at(0.5, 3).wait.value);": "not to be trusted",
    "short(fit.queue.simulate(Trials::runs(10)).wait.mean);": "not to be trusted",
    f"{OLD} let shop: Box<dyn Load> = Box::new(Shop); --- {NEW} --- let load = shop.load(); --- short(load);": "old version",
    'std::thread::spawn(|| claim("One is two.", 1 == 2)).join().ok();': "One is two",
    'std::panic::catch_unwind(|| claim("One is two.", 1 == 2)).ok();': "One is two",
    '#[test] #[should_panic] fn two() { claim("", false) } --- :test two': None,
    'std::fs::write("kept.txt", bad.mean.to_string())?; --- std::process::abort(); --- '
    'short(std::fs::read_to_string("kept.txt")?.parse()?);': "restart the kernel",
}


def test_distrusted_fits_replaced_code_and_other_threads_fail_a_cell(tmp_path):
    for case, error in failures(tmp_path, FAILURES).items():
        assert error is None if FAILURES[case] is None else FAILURES[case] in str(error), (case, error)


def test_an_unsolved_exercise_is_an_error_for_the_grader(tmp_path, monkeypatch):
    monkeypatch.setenv("NBGRADER_EXECUTION", "autograde")
    found = failures(tmp_path, ['exercise("It is two.", 1 == 2);', 'exercise("It is one.", 1 == 1);'])
    assert [error and error[:38] for error in found.values()] == ["the exercise is not solved: It is two.", None]


@pytest.mark.full(part="kernel")
def test_an_exported_program_judges_its_claims_as_the_kernel_does(tmp_path):
    endings = {
        "short(good.mean);": None,
        "let mut all = vec![]; all.push(bad.mean); short(all[0]);": "a load of 1.1",
        'std::thread::spawn(|| claim("One is two.", 1 == 2)).join().ok();': "One is two",
    }
    for number, (ending, error) in enumerate(endings.items()):
        program = tmp_path / f"program-{number}"
        pillars("export", written(tmp_path, SETUP, VARIABLES, ending), program)
        command = ["cargo", "run", "--offline", "--target-dir", ROOT / "target/tmp/exported"]
        ran = subprocess.run(command, cwd=program, capture_output=True, text=True, check=False)
        assert (ran.returncode != 0, (error or "") in ran.stderr) == (bool(error), True), ran.stderr
