"""A claim fails if it rests on a simulation that has raised a warning, and only then."""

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
    '{ let bad = IT; claim("", bad.mean > 0.0); }',
    'let it = IT; --- let it = wait(0.5); panic!(); --- claim("", it.mean > 0.0);',
]
# Here, LOAD stands for an overload, and for a load that is fine.
SOURCES = [
    'let other = wait(1.2); claim("", wait(LOAD).mean > 0.0);',
    "let it = std::thread::spawn(|| wait(LOAD)).join().unwrap(); --- short(it.mean);",
    'for load in [1.2, LOAD] { let it = wait(load); if load != 1.2 { claim("", it.mean > 0.0); } }',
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
