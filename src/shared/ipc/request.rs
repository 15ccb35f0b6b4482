//! The engine's requests, and comm messages, which go in both directions.

use super::fields::{number, text};
use super::surroundings::Surroundings;
use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::{Value, json};
use std::path::PathBuf;

/// A request to the process that runs cells. The process answers with messages, of which the last is `Ended`.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    /// The number of the run. A cell that is replayed after a crash keeps its original number. A job that
    /// runs neither a cell nor a handler has 0.
    pub run: u64,
    /// What is to be done.
    pub job: Job,
}

/// What is to be done.
#[derive(Clone, Debug, PartialEq)]
pub enum Job {
    /// Run a compiled cell.
    Cell {
        /// The dynamic libraries to load first.
        needs: Vec<PathBuf>,
        /// The cell's own dynamic library.
        library: PathBuf,
        /// The files in which a [`Replacement`](crate::Replacement) for code of this cell may arrive.
        replacements: Vec<PathBuf>,
        /// A hash of this cell's source and of all cells that ran before it.
        origin: String,
        /// The id of its cell in the notebook, if the client tells it.
        id: Option<String>,
        /// Whether the cell is being replayed after a crash.
        again: bool,
        /// For a replay, the [`hash_key`](crate::Outcome::hash_key) of the first run.
        hash_key: Option<u64>,
        /// Whether the cell goes on after a claim has failed, which its [outcome](crate::Outcome::failed_claims) then lists.
        defers_claims: bool,
        /// What the definitions and types tell about the paths that a warning can take, as `provenance::learn` reads it.
        facts: String,
    },
    /// From now on, end rather than let any but these runs have an effect. `None` allows all.
    AllowEffects(Option<Vec<u64>>),
    /// Drop these values, in this order. The key of a value is the run that made it, a space and its name.
    Release(Vec<String>),
    /// Change the folder and the environment, as a cell did that is not replayed.
    Enter(Surroundings),
    /// Load this library for all later cells. It extends the one with which the process has started.
    Extend(PathBuf),
    /// Handle a comm message from the front end.
    Comm(Comm),
}

/// The answer to a cell's request for input.
#[derive(Clone, Debug, PartialEq)]
pub enum Answer {
    /// The line that the user typed.
    Line(String),
    /// The user interrupted the cell.
    Interrupted,
    /// Input is not available, for this reason.
    Refused(String),
}

/// A message between the two ends of a comm.
#[derive(Clone, Debug, PartialEq)]
pub struct Comm {
    pub id: String,
    pub step: Step,
    pub data: Value,
    /// Binary attachments.
    pub buffers: Vec<Vec<u8>>,
    /// Whether the message comes from a browser page other than the one in which the comm was opened.
    pub elsewhere: bool,
}

/// What a message does to its comm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Open { target: String },
    Message,
    Close,
}

impl Request {
    /// The request as JSON.
    pub fn to_json(&self) -> Value {
        match &self.job {
            Job::Cell {
                needs,
                library,
                replacements,
                origin,
                id,
                again,
                hash_key,
                defers_claims,
                facts,
            } => json!({
                "run": self.run, "needs": needs, "cell": library, "origin": origin, "again": again,
                "replacements": replacements, "hash_key": hash_key, "id": id, "defers": defers_claims,
                "facts": facts,
            }),
            Job::AllowEffects(runs) => json!({ "run": self.run, "allow": runs }),
            Job::Release(keys) => json!({ "run": self.run, "release": keys }),
            Job::Enter(surroundings) => json!({ "run": self.run, "enter": surroundings.to_json() }),
            Job::Extend(library) => json!({ "run": self.run, "extend": library.to_string_lossy() }),
            Job::Comm(comm) => json!({ "run": self.run, "comm": comm.to_json() }),
        }
    }

    /// Parses a request; `None` if the JSON is not a valid request.
    pub fn from_json(told: &Value) -> Option<Self> {
        let job = match Comm::from_json(&told["comm"]) {
            Some(comm) => Job::Comm(comm),
            None if let Some(runs) = told.get("allow") => Job::AllowEffects(
                runs.as_array().map(|it| it.iter().flat_map(Value::as_u64).collect()),
            ),
            None if let Some(library) = told["extend"].as_str() => Job::Extend(library.into()),
            None if let Some(keys) = told["release"].as_array() => {
                Job::Release(keys.iter().filter_map(|key| Some(key.as_str()?.into())).collect())
            }
            None if let Some(surroundings) = Surroundings::from_json(&told["enter"]) => {
                Job::Enter(surroundings)
            }
            None => {
                let paths = |field: &str| {
                    let all = told[field].as_array().into_iter().flatten();
                    all.filter_map(|path| Some(path.as_str()?.into())).collect()
                };
                Job::Cell {
                    needs: paths("needs"),
                    replacements: paths("replacements"),
                    library: told["cell"].as_str()?.into(),
                    origin: text(told, "origin"),
                    id: told["id"].as_str().map(str::to_owned),
                    again: told["again"] == true,
                    hash_key: told["hash_key"].as_u64(),
                    defers_claims: told["defers"] == true,
                    facts: text(told, "facts"),
                }
            }
        };
        Some(Self { run: number(&told["run"])? as u64, job })
    }
}

impl Answer {
    /// The answer as JSON.
    pub fn to_json(&self) -> Value {
        match self {
            Self::Line(line) => json!({ "line": line }),
            Self::Interrupted => json!({ "interrupted": true }),
            Self::Refused(reason) => json!({ "refused": reason }),
        }
    }

    /// Parses an answer. Anything invalid counts as a refusal, for example when the engine has exited.
    pub fn from_json(told: &Value) -> Self {
        match told["line"].as_str() {
            Some(line) => Self::Line(line.to_owned()),
            None if told["interrupted"] == true => Self::Interrupted,
            None => {
                let reason = told["refused"].as_str().unwrap_or("the question was not answered");
                Self::Refused(reason.to_owned())
            }
        }
    }
}

impl Comm {
    pub(crate) fn to_json(&self) -> Value {
        let (step, target) = match &self.step {
            Step::Open { target } => ("open", target.as_str()),
            Step::Message => ("message", ""),
            Step::Close => ("close", ""),
        };
        let buffers: Vec<String> = self.buffers.iter().map(|each| STANDARD.encode(each)).collect();
        json!({
            "id": self.id, "step": step, "target": target, "data": self.data, "buffers": buffers,
            "elsewhere": self.elsewhere,
        })
    }

    pub(crate) fn from_json(told: &Value) -> Option<Self> {
        let step = match told["step"].as_str()? {
            "open" => Step::Open { target: text(told, "target") },
            "close" => Step::Close,
            _ => Step::Message,
        };
        let buffers = told["buffers"].as_array().into_iter().flatten();
        Some(Self {
            id: told["id"].as_str()?.to_owned(),
            step,
            data: told["data"].clone(),
            buffers: buffers.filter_map(|each| STANDARD.decode(each.as_str()?).ok()).collect(),
            elsewhere: told["elsewhere"] == true,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_and_answers_come_out_as_they_went_in() {
        let comm = Comm {
            id: "1".to_owned(),
            step: Step::Close,
            data: json!({}),
            buffers: vec![],
            elsewhere: false,
        };
        let cell = Job::Cell {
            needs: vec!["/a.so".into()],
            library: "/b.so".into(),
            replacements: vec!["/a.replacement".into()],
            origin: "o".to_owned(),
            id: Some("board".to_owned()),
            again: true,
            hash_key: Some(u64::MAX),
            defers_claims: true,
            facts: "load #plain\n".to_owned(),
        };
        for job in [
            cell,
            Job::AllowEffects(None),
            Job::AllowEffects(Some(vec![2])),
            Job::Enter(Surroundings::default()),
            Job::Extend("libpillars.so".into()),
            Job::Release(vec!["2 x".to_owned()]),
            Job::Comm(comm),
        ] {
            let request = Request { run: 3, job };
            assert_eq!(Request::from_json(&request.to_json()), Some(request));
        }
        for answer in [
            Answer::Line("a".to_owned()),
            Answer::Interrupted,
            Answer::Refused("nobody is there".to_owned()),
        ] {
            assert_eq!(Answer::from_json(&answer.to_json()), answer);
        }
        std::assert_matches!(Answer::from_json(&Value::Null), Answer::Refused(_));
    }
}
