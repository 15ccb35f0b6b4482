//! Sessions that crash among destructors, borrows, boxed closures, shared cells, files and relays.
//!
//! Each runs twice, once without the crash. Every variable must then show the same, or be named as lost or possibly different.
//! The recovery must change no file, and send no request.

use crate::generator::Generator;
use crate::seeds::{seeds, set_up, set_up_valgrind};
use crate::{Notebook, check};
use std::collections::BTreeMap;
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
thread_local! { static TOTAL: Cell<u32> = Cell::new(0); }"#;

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
        let common = format!(":clear\n{}{}", crate::DEFINITIONS, crate::FAULTS);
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
    let shows = generator.show_all();

    let sound = World::after(&before, notebook)?;
    let old = values(&shows, notebook)?;
    let world = World::after(&before, notebook)?;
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

    let new = values(&shows, notebook)?;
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

#[test]
fn a_recovery_does_no_harm() {
    let _turn = set_up("");
    check_sessions(0..8);
}

#[test]
#[ignore = "other: takes minutes"]
fn more_recoveries_do_no_harm() {
    let _turn = set_up("");
    check_sessions(8..80);
}

#[test]
#[ignore = "valgrind: needs valgrind"]
fn a_recovery_touches_no_freed_memory() {
    let _turn = set_up_valgrind();
    check_sessions(0..6);
}
