//! Sessions that crash among destructors, borrows, boxed closures, shared cells, files and relays.
//!
//! Each runs twice, once without the crash. Every variable must then show the same, or be named as lost or possibly different.
//! The recovery must change no file, and send no request.

use super::generator::Generator;
use super::{Notebook, check};
use crate::seeds::{below, seeds, set_up, set_up_valgrind};
use pillars_engine::kinds::{EXTENSIBLE, LIBRARY_DATA, LIBRARY_INSTANCES};
use pillars_engine::mir_types::without_paths;
use std::collections::{BTreeMap, BTreeSet};
use std::io::Write as _;
use std::net::TcpListener;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering::SeqCst};
use std::time::SystemTime;
use tempfile::TempDir;

const DEFINITIONS: &str = r#"
use pillars::real::Relay;
#[derive(Debug)]
struct Journal(&'static str, Vec<u32>);
impl Journal { fn save(&self) { std::fs::write(self.0, format!("{:?}", self.1)).unwrap() } }
impl Drop for Journal { fn drop(&mut self) { self.save() } }
#[derive(Debug)]
struct Closing<'a>(&'a mut Vec<u32>);
impl Drop for Closing<'_> { fn drop(&mut self) { self.0.push(0) } }
fn owner(journal: Journal) -> Box<dyn Fn(u32) -> u32> {
    let journal = RefCell::new(journal);
    Box::new(move |n| { journal.borrow_mut().1.push(n); journal.borrow().1.iter().sum() })
}
---
fn counter() -> Box<dyn Fn(u32) -> u32> {
    let sum = Cell::new(0);
    Box::new(move |n| sum.replace(sum.get() + n))
}
fn recorder(list: &Rc<RefCell<Vec<u32>>>) -> Box<dyn Fn(u32) -> u32> {
    let list = list.clone();
    Box::new(move |n| { list.borrow_mut().push(n); list.borrow().iter().sum() })
}
fn note(value: &dyn std::fmt::Debug) {
    let mut file = std::fs::File::options().create(true).append(true).open("notes").unwrap();
    std::io::Write::write_fmt(&mut file, format_args!("{value:?}")).unwrap();
}
fn server() -> u16 { std::env::var("SERVER").unwrap().parse().unwrap() }
fn request(port: u16) -> u32 {
    let stream = std::net::TcpStream::connect(("127.0.0.1", port)).unwrap();
    std::io::Read::bytes(stream).next().unwrap().unwrap().into()
}
---
fn moody() -> Queue {
    let calls = std::sync::atomic::AtomicU32::new(0);
    Queue::mm1(0.5, 1.0).balking(move |_| 9.0 / f64::from(9 + calls.fetch_add(1, std::sync::atomic::Ordering::Relaxed)))
}
---
fn waited(queue: &Queue) -> f64 { queue.theory().unwrap().wait }
---
thread_local! { static TOTAL: Cell<u32> = Cell::new(0); }"#;

/// What the values in `library.txt` are made with.
const LIBRARY_HELPERS: &str = "
use pillars::state::{placement::HotShard, staleness::PbsRun};
use pillars::truth::commit::SagaResult;
use pillars::work::{Jobs, Latencies};
fn few() -> Trials { Trials::new(2, 50) }
fn law() -> Distribution { Distribution::exponential(1.0) }
fn queue() -> Queue { Queue::mm1(0.5, 1.0) }
fn scenario() -> Scenario { Scenario::nodes(3).until(100.0) }
fn results() -> ScenarioResults<KeyValueSpec> { scenario().survey(Abd::new, 2) }
data! { struct Blank { idle: bool } }
impl Actor for Blank {
    type Object = RegisterSpec;
    type Message = bool;
    fn on_request(&mut self, id: Request, _: RegisterCall, cx: &mut Context<Self>) { cx.refuse(id) }
    fn on_message(&mut self, _: usize, _: bool, _: &mut Context<Self>) {}
}
fn register() -> System<RegisterSpec> { System::of(3, |_| Blank { idle: true }) }";

/// A line of `library.txt`: a type, and an expression of that type.
struct Sample {
    of: &'static str,
    value: &'static str,
}

fn samples() -> Vec<Sample> {
    let lines = include_str!("library.txt").lines().skip_while(|line| !line.is_empty());
    lines
        .filter_map(|line| line.split_once(" = "))
        .map(|(of, value)| Sample { of, value })
        .collect()
}

/// The generator's cells in a session. Each of their statements becomes a cell of its own.
const CELLS: usize = 16;

/// What a session can change: a folder, and a server that hands out tickets.
struct World {
    folder: TempDir,
    requests: Arc<AtomicU8>,
}

impl World {
    /// Starts a session in a new world, and runs these statements.
    fn after(statements: &[String], notebook: &mut Notebook) -> Result<Self, String> {
        let world = Self { folder: tempfile::tempdir().unwrap(), requests: Arc::default() };
        let (door, requests) = (TcpListener::bind("127.0.0.1:0").unwrap(), world.requests.clone());
        let port = door.local_addr().unwrap().port();
        std::thread::spawn(move || {
            for mut client in door.incoming().flatten() {
                _ = client.write_all(&[requests.fetch_add(1, SeqCst)]);
            }
        });

        let enter =
            format!(":env SERVER={port}\nstd::env::set_current_dir({:?})?;", world.folder.path());
        let common = format!(":clear\n{}{}", super::DEFINITIONS, super::FAULTS);
        for code in [&*common, &enter].into_iter().chain(DEFINITIONS.split("\n---\n")) {
            notebook.expect(code, &[""])?;
        }
        statements.iter().try_for_each(|it| notebook.may_fail(it).map(drop))?;
        Ok(world)
    }

    fn files(&self) -> BTreeMap<String, (String, SystemTime)> {
        let read = |entry: std::fs::DirEntry| {
            let text = std::fs::read_to_string(entry.path()).unwrap();
            (
                entry.file_name().display().to_string(),
                (text, entry.metadata().unwrap().modified().unwrap()),
            )
        };
        self.folder.path().read_dir().unwrap().flatten().map(read).collect()
    }
}

/// What each variable that can be used shows.
fn values(shows: &[String], notebook: &mut Notebook) -> Result<BTreeMap<String, String>, String> {
    notebook.printed.clear();
    shows.iter().try_for_each(|it| notebook.may_fail(it).map(drop))?;
    let pairs = notebook.printed.lines().filter_map(|line| line.split_once('='));
    Ok(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect())
}

fn session(seed: u64, notebook: &mut Notebook) -> Result<(), String> {
    let mut generator = Generator::new(include_str!("crashes.txt"), seed, false);
    let place = 1 + generator.below(CELLS);
    let before: Vec<String> = (0..place).flat_map(|_| generator.cell()).collect();
    crash_after(&before, &generator.show_all(), seed, notebook)
}

/// A session with a value of each of these types of the library. Cells with effects use them, in one of several ways for each.
fn library_session(samples: &[Sample], seed: u64, notebook: &mut Notebook) -> Result<(), String> {
    // Each way has a statement that makes `$`, one with an effect, and the sign with which the value is shown.
    const WAYS: [[&str; 3]; 3] = [
        ["let $ = vec![@];", "note(&$[0]);", "=="],
        ["let $ = (Some(Box::new(@)), 1);", "note(&$.0.as_deref());", "=="],
        ["let mut $ = vec![@, @];", "note(&$.pop());", "="],
    ];
    let (mut state, mut cells) = (seed, [String::new(), String::new(), String::new()]);
    for (at, Sample { of, value }) in samples.iter().enumerate() {
        let typed = format!("std::convert::identity::<{of}>({value})");
        let ways = [["let $ = @;", "note(&$);", "=="], WAYS[below(&mut state, WAYS.len())]];
        for (name, [makes, uses, sign]) in
            [format!("alone{at}"), format!("held{at}")].iter().zip(ways)
        {
            let shows = format!("println!(\"${sign}{{:?}}\", format!(\"{{$:?}}\"));");
            for (cell, statement) in cells.iter_mut().zip([makes, uses, &shows]) {
                cell.push_str(&(statement.replace('$', name).replace('@', &typed) + "\n"));
            }
        }
    }

    let [makes, uses, shows] = cells;
    let before = [LIBRARY_HELPERS.to_owned(), makes, uses];
    crash_after(&before, std::slice::from_ref(&shows), seed, notebook)?;

    // A cell that had failed in both runs would have left nothing to compare.
    let shown = notebook.printed.lines().filter(|line| line.starts_with("alone")).count();
    (shown == samples.len()).then_some(()).ok_or(format!("only {shown} values were shown"))
}

/// Runs these cells with and without a crash after them, and compares what the cells in `shows` print.
fn crash_after(
    before: &[String],
    shows: &[String],
    seed: u64,
    notebook: &mut Notebook,
) -> Result<(), String> {
    let sound = World::after(before, notebook)?;
    let old = values(shows, notebook)?;
    let world = World::after(before, notebook)?;
    let (files, requests) = (world.files(), world.requests.load(SeqCst));

    // The second crash tests the log that the first recovery leaves.
    let mut named = String::new();
    for _ in 0..=seed % 2 {
        let (_, message) = notebook.expect("crash();", &["Crashed"])?.unwrap_or_default();
        named.extend(
            message.split("; ").filter(|it| it.contains("lost: ") || it.contains("values: ")),
        );
    }
    if world.files() != files || world.requests.load(SeqCst) != requests {
        return Err("the recovery has changed a file or sent a request".to_owned());
    }

    let new = values(shows, notebook)?;
    for (name, value) in &old {
        let (is_pure, is_named) = (value.starts_with('='), named.contains(&format!("`{name}`")));
        if is_pure && is_named || !is_named && new.get(name) != Some(value) {
            return Err(format!("`{name}` was {value}, and is {:?}", new.get(name)));
        }
    }

    // The destructors that remain write what they would have written without the crash.
    notebook.expect(":clear", &[""])?;
    for (name, (text, _)) in world.files() {
        if [&files, &sound.files()].iter().all(|it| it.get(&name).is_none_or(|it| it.0 != text)) {
            return Err(format!("a destructor has written {text} to {name}"));
        }
    }
    Ok(())
}

fn check_sessions(usual: Range<u64>) {
    let seeds = seeds(usual);
    check(&seeds, |notebook, at| session(seeds[at], notebook));
}

#[tier::run]
fn a_recovery_does_no_harm() {
    let _turn = set_up("");
    check_sessions(0..8);
}

#[tier::run]
fn each_type_of_plain_data_has_a_sample() {
    let extensible = EXTENSIBLE.iter().flat_map(|family| family.types);
    let listed = LIBRARY_DATA.iter().chain(LIBRARY_INSTANCES).chain(extensible);
    let listed: BTreeSet<String> = listed.map(|path| without_paths(path)).collect();
    assert_eq!(listed, samples().iter().map(|it| it.of.to_owned()).collect());
}

#[tier::run]
fn the_librarys_plain_data_comes_back_without_a_doubt() {
    let _turn = set_up("");
    let (samples, seeds) = (samples(), [0, 1]);
    let halves: Vec<&[Sample]> = samples.chunks(samples.len().div_ceil(2)).collect();
    check(&seeds, |notebook, at| library_session(halves[at], seeds[at], notebook));
}

#[tier::full(kernel)]
fn more_recoveries_do_no_harm() {
    let _turn = set_up("");
    check_sessions(8..80);
}

#[tier::full(kernel)]
fn a_recovery_touches_no_freed_memory() {
    let _turn = set_up_valgrind();
    check_sessions(0..6);
}
