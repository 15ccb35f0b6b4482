//! The messages that the process that runs cells sends to the engine.

use super::fields::{calls, names, number, object, text};
use super::{Call, Comm, Surroundings};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

/// A message to the engine.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// The process is ready for the first cell.
    Ready,
    /// The cell's code has begun to run.
    Begun,
    /// A rich output. If it has an `id`, it can be updated later.
    Display { media: Media, id: Option<String> },
    /// The value of the cell's last expression.
    Result(Media),
    /// The cell's value has printed itself in `evcxr_display`. That output is the cell's result.
    ShownByItself,
    /// Replaces the output that has this id.
    Update { media: Media, id: String },
    /// Clears the cell's outputs: at once, or with `wait` when the next output arrives.
    Clear { wait: bool },
    /// The progress of a task.
    Progress(Progress),
    /// A request for input from the user. The cell waits for the [`super::Answer`].
    Ask { prompt: String, password: bool },
    /// A comm message for the front end.
    Comm(Comm),
    /// A run, or a thread that it has started, is about to have its first effect. This message goes through standard error.
    Effect { run: u64 },
    /// The process is about to die.
    Crash {
        /// The backtrace, the innermost frame first.
        calls: Vec<Call>,
        /// Whether the library may have called the outermost frame, as a simulation calls a closure of the user's. If
        /// not, the frame belongs to a thread that the user started.
        called_by_library: bool,
        /// Whether the crash happened on the main thread, which runs the cells.
        on_main_thread: bool,
    },
    /// The cell has ended.
    Ended(Outcome),
}

/// One output in several forms: content and metadata by MIME type.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Media {
    pub data: Map<String, Value>,
    pub metadata: Map<String, Value>,
}

/// The progress of a task.
#[derive(Clone, Debug, PartialEq)]
pub struct Progress {
    pub id: String,
    pub label: String,
    pub done: f64,
    /// `None` if the total is unknown.
    pub total: Option<f64>,
    pub ended: bool,
}

/// How a cell ended, and which variables there are now.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Outcome {
    /// The error that ended the cell, if any.
    pub fault: Option<Fault>,
    /// The messages of the claims that have failed without ending the cell.
    pub failed_claims: Vec<String>,
    /// The sentences of the warnings whose results may have got into a file or another program.
    pub written_warnings: Vec<String>,
    /// The variables that the cell stored.
    pub put: BTreeSet<String>,
    /// All variables of the session.
    pub kept: BTreeSet<String>,
    /// Whether the statements ran to their end.
    pub is_complete: bool,
    /// Whether the request was a comm message for which there was no handler.
    pub refused: bool,
    /// Whether an interrupt stopped any of the cell's code, on any thread.
    pub met_interrupt: bool,
    /// Whether the cell changed a file, used a socket or started a program.
    pub had_effects: bool,
    /// Whether the cell read a file.
    pub read_files: bool,
    /// Whether the cell got random bytes from the system.
    pub drew_random_bytes: bool,
    /// The key of the first hash map that the cell would make, if that is known.
    pub hash_key: Option<u64>,
    /// The new folder and environment, if the cell has changed them.
    pub surroundings: Option<Surroundings>,
}

impl Outcome {
    /// Whether the user interrupted the cell.
    pub fn was_interrupted(&self) -> bool {
        self.fault.as_ref().is_some_and(|fault| fault.ename == Fault::INTERRUPTED)
    }
}

/// An error that ended a cell's code.
#[derive(Clone, Debug, PartialEq)]
pub struct Fault {
    /// One of the names below.
    pub ename: &'static str,
    /// The error message.
    pub evalue: String,
    /// The source location of the error, if known.
    pub at: Option<Place>,
    /// The backtrace, the innermost frame first.
    pub calls: Vec<Call>,
}

/// File, line and column, from 1.
pub type Place = (String, usize, usize);

impl Fault {
    pub const PANIC: &str = "Panic";
    /// The cell returned an error with `?`.
    pub const ERROR: &str = "Error";
    pub const INTERRUPTED: &str = "Interrupted";
    /// The compiled cell could not be loaded.
    pub const LOAD: &str = "LoadError";
    /// The cell asked for input, but the client cannot provide any.
    pub const NO_INPUT: &str = "InputNotAllowed";
    /// The cell needs a part of a sweep that other runs measure.
    pub const OTHER_PARTS: &str = "OtherParts";
    /// A test that `:test` ran has failed.
    pub const TEST: &str = "TestFailed";

    const NAMES: [&str; 7] = [
        Self::PANIC,
        Self::ERROR,
        Self::INTERRUPTED,
        Self::LOAD,
        Self::NO_INPUT,
        Self::OTHER_PARTS,
        Self::TEST,
    ];

    fn to_json(&self) -> Value {
        json!({ "ename": self.ename, "evalue": self.evalue, "at": self.at, "calls": self.calls })
    }

    fn from_json(told: &Value) -> Option<Self> {
        let ename = told["ename"].as_str()?;
        let ename = Self::NAMES.into_iter().find(|name| *name == ename).unwrap_or(Self::PANIC);
        let at = &told["at"];
        let at = || Some((at[0].as_str()?.to_owned(), number(&at[1])?, number(&at[2])?));
        Some(Self { ename, evalue: text(told, "evalue"), at: at(), calls: calls(&told["calls"]) })
    }
}

impl Message {
    /// The message as JSON.
    pub fn to_json(&self) -> Value {
        let shown = |kind: &str, Media { data, metadata }: &Media| json!({ "kind": kind, "data": data, "metadata": metadata });
        let with_id = |mut shown: Value, id: &Option<String>| {
            shown["id"] = json!(id);
            shown
        };
        match self {
            Self::Ready => json!({ "kind": "ready" }),
            Self::Begun => json!({ "kind": "begun" }),
            Self::Effect { run } => json!({ "kind": "effect", "run": run }),
            Self::ShownByItself => json!({ "kind": "own" }),
            Self::Result(media) => shown("result", media),
            Self::Display { media, id } => with_id(shown("display", media), id),
            Self::Update { media, id } => with_id(shown("update", media), &Some(id.clone())),
            Self::Clear { wait } => json!({ "kind": "clear", "wait": wait }),
            Self::Progress(Progress { id, label, done, total, ended }) => json!({
                "kind": "progress", "id": id, "label": label, "done": done, "total": total, "ended": ended,
            }),
            Self::Ask { prompt, password } => {
                json!({ "kind": "ask", "prompt": prompt, "password": password })
            }
            Self::Comm(comm) => {
                let mut told = comm.to_json();
                told["kind"] = json!("comm");
                told
            }
            // A crashing process cannot allocate, so `tell` in `src/library/base/runtime/calls.rs` writes this JSON by hand. The two
            // formats must match.
            Self::Crash { calls, called_by_library, on_main_thread } => {
                json!({ "kind": "crash", "lent": called_by_library, "first": on_main_thread, "calls": calls })
            }
            Self::Ended(outcome) => json!({
                "kind": "outcome", "fault": outcome.fault.as_ref().map(Fault::to_json), "put": outcome.put,
                "kept": outcome.kept, "complete": outcome.is_complete, "refused": outcome.refused,
                "interrupted": outcome.met_interrupt, "effects": outcome.had_effects, "read": outcome.read_files,
                "random": outcome.drew_random_bytes, "hash_key": outcome.hash_key, "claims": outcome.failed_claims,
                "written": outcome.written_warnings,
                "surroundings": outcome.surroundings.as_ref().map(Surroundings::to_json),
            }),
        }
    }

    /// Parses a message; `None` if the JSON is not a valid message.
    pub fn from_json(mut told: Value) -> Option<Self> {
        let id = told["id"].as_str().map(str::to_owned);
        let media = |told: &mut Value| Media {
            data: object(&mut told["data"]),
            metadata: object(&mut told["metadata"]),
        };
        Some(match told["kind"].as_str()?.to_owned().as_str() {
            "ready" => Self::Ready,
            "begun" => Self::Begun,
            "effect" => Self::Effect { run: told["run"].as_u64()? },
            "own" => Self::ShownByItself,
            "result" => Self::Result(media(&mut told)),
            "display" => Self::Display { media: media(&mut told), id },
            "update" => Self::Update { media: media(&mut told), id: id? },
            "clear" => Self::Clear { wait: told["wait"] == true },
            "progress" => Self::Progress(Progress {
                id: id?,
                label: text(&told, "label"),
                done: told["done"].as_f64()?,
                total: told["total"].as_f64(),
                ended: told["ended"] == true,
            }),
            "ask" => {
                Self::Ask { prompt: text(&told, "prompt"), password: told["password"] == true }
            }
            "comm" => Self::Comm(Comm::from_json(&told)?),
            "crash" => Self::Crash {
                calls: calls(&told["calls"]),
                called_by_library: told["lent"] == true,
                on_main_thread: told["first"] == true,
            },
            "outcome" => Self::Ended(Outcome {
                fault: Fault::from_json(&told["fault"]),
                failed_claims: serde_json::from_value(told["claims"].clone()).unwrap_or_default(),
                written_warnings: serde_json::from_value(told["written"].clone())
                    .unwrap_or_default(),
                put: names(&told["put"]),
                kept: names(&told["kept"]),
                is_complete: told["complete"] == true,
                refused: told["refused"] == true,
                met_interrupt: told["interrupted"] == true,
                had_effects: told["effects"] == true,
                read_files: told["read"] == true,
                drew_random_bytes: told["random"] == true,
                hash_key: told["hash_key"].as_u64(),
                surroundings: Surroundings::from_json(&told["surroundings"]),
            }),
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Step;

    #[test]
    fn each_message_comes_out_as_it_went_in() {
        let media = Media {
            data: Map::from_iter([("text/plain".to_owned(), json!("é"))]),
            metadata: Map::new(),
        };
        let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
        let calls = vec![("/a.so".to_owned(), 7)];
        let fault = Fault {
            ename: Fault::ERROR,
            evalue: "no".to_owned(),
            at: Some(("a.rs".to_owned(), 1, 2)),
            calls: calls.clone(),
        };
        let comm = Comm {
            id: "1".to_owned(),
            step: Step::Open { target: "t".to_owned() },
            data: json!({ "a": 1 }),
            buffers: vec![vec![1, 2]],
            elsewhere: true,
        };
        let progress = Progress {
            id: "1".to_owned(),
            label: "p".to_owned(),
            done: 0.5,
            total: None,
            ended: true,
        };
        for message in [
            Message::Ready,
            Message::Begun,
            Message::Effect { run: 2 },
            Message::ShownByItself,
            Message::Result(media.clone()),
            Message::Display { media: media.clone(), id: Some("1".to_owned()) },
            Message::Display { media: media.clone(), id: None },
            Message::Update { media, id: "1".to_owned() },
            Message::Clear { wait: true },
            Message::Progress(progress),
            Message::Ask { prompt: "?".to_owned(), password: true },
            Message::Comm(comm),
            Message::Crash { calls, called_by_library: true, on_main_thread: false },
            Message::Ended(Outcome::default()),
            Message::Ended(Outcome {
                failed_claims: vec!["a claim".to_owned()],
                written_warnings: vec!["a warning".to_owned()],
                fault: Some(fault),
                put: names(&["a"]),
                kept: names(&["a", "b"]),
                is_complete: true,
                refused: true,
                met_interrupt: true,
                had_effects: true,
                read_files: true,
                drew_random_bytes: true,
                hash_key: Some(u64::MAX),
                surroundings: Some(Surroundings {
                    folder: "/data".into(),
                    variables: [("A".to_owned(), Some("1".to_owned())), ("B".to_owned(), None)]
                        .into(),
                }),
            }),
        ] {
            assert_eq!(Message::from_json(message.to_json()), Some(message));
        }
        assert_eq!(Message::from_json(json!({ "kind": "other" })), None);
    }
}
