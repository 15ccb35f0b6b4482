"""Generated code carries a number to a claim in all the ways that Rust has. The claim fails exactly if the number has a
warning. `CARRIED=500` tries more programs."""

import os
import random

import pytest
from test_doubts import executed, text, written

SETUP = """use std::{cell::{Cell, RefCell}, rc::Rc, sync::{Mutex, mpsc}};
fn wait(load: f64) -> f64 { Queue::mm1(load, 1.0).simulate(Trials::runs(10)).wait.mean }
#[derive(Default)] struct Study { x: f64 }
impl Study {
    fn keep(&mut self, x: f64) -> Result<(), String> { self.x = x; Ok(()) }
    fn simulate(&mut self, x: f64) -> usize { self.x = x; 1 }
}
fn put(place: &mut f64, x: f64) { *place = x }
fn shared() -> (Rc<Cell<f64>>, Rc<Cell<f64>>) { let it = Rc::new(Cell::new(0.0)); (it.clone(), it) }
static LAST: Mutex<f64> = Mutex::new(0.0);
thread_local! { static NEAR: Cell<f64> = Cell::new(0.0); }
fn remember(x: f64) { *LAST.lock().unwrap() = x }
fn recall() -> f64 { *LAST.lock().unwrap() }
struct Note(f64);
impl Drop for Note { fn drop(&mut self) { NEAR.set(self.0) } }
fn store(name: &str, x: f64) { std::fs::write(name, x.to_string()).unwrap() }
fn fetch(name: &str) -> f64 { std::fs::read_to_string(name).unwrap().trim().parse().unwrap() }"""

# Each has the statements that carry X, and the expression that then gives it. @ makes a name unique.
CARRIERS = [
    ("let mut s@ = Study::default(); | s@.keep(X)?;", "s@.x"),
    ("let mut s@ = Study::default(); | let _ = s@.simulate(X);", "s@.x"),
    ("let mut v@ = vec![]; | [X].iter().for_each(|x| v@.push(*x));", "v@[0]"),
    ("let mut v@ = vec![]; | for _ in 0..1 { v@.push(X) }", "v@[0]"),
    ("let mut v@ = vec![]; | let mut f@ = |x: f64| v@.push(x); | f@(X);", "v@[0]"),
    ("let mut a@ = 0.0; | let r@ = &mut a@; | *r@ = X;", "a@"),
    ("let mut a@ = 0.0; | put(&mut a@, X);", "a@"),
    ("let mut a@ = [0.0_f64]; | let r@ = a@.first_mut().unwrap(); | put(r@, X);", "a@[0]"),
    ("let r@ = Box::leak(Box::new(0.0)); | put(r@, X);", "*r@"),
    ("let mut m@ = BTreeMap::new(); | let e@ = m@.entry(0); | e@.or_insert(X);", "m@[&0]"),
    ("let (mut a@, mut b@) = (0.0, 0.0); | (a@, b@) = (1.0, X);", "a@ * b@"),
    ("let a@: f64; a@ = X;", "a@"),
    ('let mut a@ = 1.0; | if X > 1e9 { claim("", true); a@ = 2.0; }', "a@"),
    ('let mut a@ = [0.0]; | for x in &mut a@ { claim("", true); *x = X; }', "a@[0]"),
    ('let f@ = move || { claim("", true); X };', "f@()"),
    ("let c@ = Cell::new(0.0); | let r@ = &c@; | r@.set(X);", "c@.get()"),
    ("let (a@, b@) = shared(); | a@.set(X);", "b@.get()"),
    ("let a@ = Rc::new(RefCell::new(0.0)); | let b@ = a@.clone(); | a@.replace(X);", "*b@.borrow()"),
    ("let (a@, b@) = shared(); | let f@ = move |x| a@.set(x); | f@(X);", "b@.get()"),
    ('let c@ = Cell::new(0.0); | sweep("", &[1.0]).measured("", |_| { c@.set(X); Estimate::of(&[1.0, 2.0]) });', "c@.get()"),
    ("let (tx@, rx@) = mpsc::channel(); | tx@.send(X)?;", "rx@.recv()?"),
    ("let (tx@, rx@) = mpsc::channel(); | let x@ = X; std::thread::spawn(move || tx@.send(x@));", "rx@.recv()?"),
    ("let x@ = X; let t@ = std::thread::spawn(move || x@);", "t@.join().unwrap()"),
    ("let mut a@ = 0.0; | let x@ = X; std::thread::scope(|s| { s.spawn(|| a@ = x@); });", "a@"),
    ("remember(X);", "recall()"),
    ("NEAR.set(X);", "NEAR.get()"),
    ("let n@ = Note(X); | drop(n@);", "NEAR.get()"),
    ('unsafe { std::env::set_var("X@", (X).to_string()) };', 'std::env::var("X@")?.parse::<f64>()?'),
    ('store("@.txt", X);', 'fetch("./@.txt")'),
    ('store("@.txt", X); | std::fs::rename("@.txt", "@.old")?;', 'fetch("@.old")'),
    ('let mut f@ = std::fs::File::create("@.txt")?; | std::io::Write::write_all(&mut f@, (X).to_string().as_bytes())?;', 'fetch("@.txt")'),
    ('store("@.txt", X); | std::process::Command::new("cp").args(["@.txt", "@.copy"]).status()?;', 'fetch("@.copy")'),
]  # fmt: skip

# The warning may also arise only later, in another thread.
SOURCES = [
    ("let w@ = wait(X);", "w@"),
    ("let (tx@, rx@) = mpsc::channel(); | std::thread::spawn(move || tx@.send(wait(X)));", "rx@.recv()?"),
]


def program(number, load):
    """The cells of a program. Every carrier begins one of the first programs, and the others are drawn at random."""
    chance = random.Random(number)
    chain = [chance.choice(SOURCES), CARRIERS[number % len(CARRIERS)], *chance.sample(CARRIERS, chance.randrange(2))]
    cells, value = ["let unrelated = wait(1.2);"], str(load)
    for step, (statements, result) in enumerate(chain):
        name = f"{number}_{step}"
        for statement in statements.replace("X@", "Y@").replace("X", f"v{name}x").replace("@", name).split(" | "):
            cells += [""] if chance.random() < 0.15 else []
            cells[-1] += f"\nlet v{name}x: f64 = {value};" if f"v{name}x" in statement and value else ""
            value = "" if f"v{name}x" in statement else value
            cells[-1] += f"\n{statement}"
        value = result.replace("X@", "Y@").replace("@", name)
    # With a warning on its way, the claims inside the carriers would end the program early.
    cells = [cell.replace('claim("", true)', 'if false { claim("", true) }') for cell in cells]
    return [":clear", SETUP, *cells[:-1], f'{cells[-1]}\nclaim("The last claim.", {value} > 0.0);']


def last_outputs(folder, numbers, load):
    programs = [program(number, load) for number in numbers]
    ran = iter(executed(written(folder, *(cell for cells in programs for cell in cells)), "--allow-errors"))
    for cells in programs:
        last = [next(ran) for _ in cells][-1]
        errors = "".join(it.evalue for it in last.outputs if it.output_type == "error")
        yield "\n".join(cells[2:]), errors or text(last)


MANY = range(len(CARRIERS), int(os.environ.get("CARRIED", "150")))
IN_FULL = pytest.mark.full(part="kernel")


@pytest.mark.parametrize("numbers", [range(len(CARRIERS)), pytest.param(MANY, marks=IN_FULL)], ids=["each", "many"])
def test_no_claim_about_a_number_with_a_warning_passes(tmp_path, numbers):
    wanted = "claim failed: The last claim. (the result has the warning “At a load of 1.1"
    assert {code: said for code, said in last_outputs(tmp_path, numbers, 1.1) if wanted not in said} == {}


@pytest.mark.parametrize(
    "numbers", [range(0, len(CARRIERS), 4), pytest.param(MANY, marks=IN_FULL)], ids=["some", "many"]
)
def test_the_same_claim_passes_beside_another_simulation_with_a_warning(tmp_path, numbers):
    assert {code: said for code, said in last_outputs(tmp_path, numbers, 0.5) if "✓ The last claim." not in said} == {}
