//! Sessions of a client that sends outlines, as the extension does. outlines.txt explains their form.
//!
//! `SESSION="a split" cargo test outlines:: -- --ignored` runs those whose name has these words.

use crate::shown::{Shown, plain};
use pillars_engine::Rust;
use pillars_jupyter::{Cell, CellId, CellNumber, Interpreter, Outlined, Stamps};

#[derive(Default)]
struct Client {
    engine: Rust,
    cells: Vec<Outlined>,
    stamps: Stamps,
    number: CellNumber,
    /// What the cells of the latest action have shown, and the cells that have run.
    shown: String,
    ran: Vec<CellId>,
}

impl Client {
    fn at(&self, id: &str) -> usize {
        self.cells.iter().position(|cell| *cell.id == *id).unwrap_or_else(|| panic!("no cell {id}"))
    }

    /// Runs cells until one fails.
    fn run(&mut self, ids: Vec<CellId>) {
        (self.shown, self.ran) = Default::default();
        for id in ids {
            self.number = self.number.next_stored();
            let cell = Cell { code: self.cells[self.at(&id)].code.clone(), number: self.number };
            let io = Shown { id: Some(id.clone()), ..Shown::default() };
            let ended = self.engine.execute(&cell, &io);
            self.ran.push(id);
            self.shown.extend([io.printed, io.errors].map(|it| it.into_inner().unwrap()));
            self.shown.extend(io.result.into_inner().unwrap());
            if let Err(error) = ended {
                return self.shown.push_str(&format!(
                    "!{} {}",
                    error.ename,
                    plain(&error.traceback.join("\n"))
                ));
            }
        }
    }

    /// Carries out one line. Returns what was found, if that is not what the line expects.
    fn act(&mut self, line: &str) -> Option<String> {
        let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
        let words: Vec<&str> = rest.split_whitespace().collect();
        if !verb.ends_with(':') {
            self.engine.set_outline(&self.cells);
        }
        let differs = |ids: &[CellId]| Some(ids.join(" ")).filter(|found| found != rest);
        match verb {
            "run" if words.is_empty() => {
                self.run(self.cells.iter().map(|it| it.id.clone()).collect())
            }
            "run" => self.run(words.into_iter().map(CellId::from).collect()),
            "refresh" => {
                let ids = self.engine.needed_by(&rest.into());
                self.run(ids);
            }
            "order" => {
                self.cells = words.iter().map(|id| self.cells[self.at(id)].clone()).collect()
            }
            "open" => {}
            "save" => self.stamps = self.engine.stamps(),
            "restart" => self.engine = Rust::new(),
            "reopen" => self.engine.set_stamps(&self.stamps),
            "file" => std::fs::write(words[0], words[1..].join(" ")).unwrap(),
            "marks" => return differs(&self.engine.outdated_cells()),
            "ran" => return differs(&self.ran),
            "shows" => {
                return Some(self.shown.clone())
                    .filter(|shown| shown.trim_end() != rest.replace("\\n", "\n"));
            }
            "says" => return Some(self.shown.clone()).filter(|shown| !shown.contains(rest)),
            "lacks" => return Some(self.shown.clone()).filter(|shown| shown.contains(rest)),
            _ => {
                let cell = Outlined {
                    id: verb.strip_suffix(':').unwrap().into(),
                    code: rest.replace("\\n", "\n"),
                };
                let at =
                    self.cells.iter().position(|it| it.id == cell.id).unwrap_or(self.cells.len());
                self.cells.splice(at..self.cells.len().min(at + 1), [cell]);
            }
        }
        None
    }
}

#[tier::run]
fn outputs_are_marked_and_brought_up_to_date() {
    let _turn = crate::seeds::set_up("");
    std::env::set_current_dir(crate::common::scratch("outlines")).unwrap();
    let wanted = std::env::var("SESSION").unwrap_or_default();
    let sessions =
        include_str!("outlines.txt").split("\n## ").skip(1).filter(|it| it.contains(&wanted));
    let fault = |session: &str| {
        let (name, lines) = session.split_once('\n').unwrap();
        let mut client = Client::default();
        let mut lines = lines.lines().filter(|line| !line.is_empty()).enumerate();
        lines.find_map(|(at, line)| {
            Some(format!("## {name}, line {}: {line}\n{}\n", at + 1, client.act(line)?))
        })
    };
    let faults: String = sessions.filter_map(fault).collect();
    assert!(faults.is_empty(), "{faults}");
}

#[tier::run]
fn a_warning_is_one_short_line_at_the_end_of_a_long_chain() {
    let _turn = crate::seeds::set_up("");
    let mut client = Client::default();
    let names: Vec<String> = (1..=8).map(|nth| format!("x{nth}")).collect();
    client.act("c0: let x0 = 0;");
    for nth in 1..=8 {
        client.act(&format!("c{nth}: let x{nth} = x{} + 1;", nth - 1));
    }
    client.act(&format!("sum: {}", names.join(" + ")));
    for line in ["run", "c0: let x0 = 1;", "run c0 sum"] {
        client.act(line);
    }
    assert_eq!(
        client.shown,
        "stale: `x1`, `x2`, `x3` and 5 more were made with an outdated `x0`; run cells 2, 3, 4, 5, 6 and 3 more again, and then this one\n36"
    );
}

/// Notebooks keep their stamps. If a change to the digests fails here, it would mark all their outputs.
#[tier::run]
fn a_stamp_of_format_1_is_understood() {
    let mut client = Client::default();
    client.act("A: 1 + 1");
    for (stamp, marks) in [
        ("1 0 2598e3c1da53a145", "marks"),
        ("1 0 1", "marks A"),
        ("unknown", "marks A"),
        ("", "marks"),
    ] {
        client.stamps = [("A".into(), stamp.to_owned())].into();
        client.act("reopen");
        assert_eq!(client.act(marks), None, "{stamp}");
    }
}
