//! Runs cargo for the crates that a user adds.

use crate::refusal::no_cargo;
use pillars_prebuild::{Library, forget_outer};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Sender, channel};
use std::time::Duration;

/// The packages that cargo has chosen.
#[derive(Debug, Default)]
pub struct Resolved {
    /// The names of the crates in code (`md5` for the package `md-5`), and the ids of their packages.
    pub names: Vec<(String, String)>,
    /// Packages that are used directly, and their versions.
    pub versions: BTreeMap<String, String>,
    /// The folders of packages that are on this machine and not in a registry, with the folders on which each depends.
    pub local: BTreeMap<PathBuf, BTreeSet<PathBuf>>,
}

/// The output of a run of cargo.
pub struct Ran {
    pub is_success: bool,
    /// The lines of JSON on standard output.
    pub made: Vec<Value>,
    /// The lines on standard error.
    pub said: Vec<String>,
}

/// Callbacks for an interrupt of the cell while cargo runs. Cargo then continues in the background, so
/// that no work is lost.
pub struct Patience<'a> {
    /// Called with the id of cargo's process, which an interrupt must not end.
    pub begins: &'a dyn Fn(u32),
    /// Whether the cell has been interrupted.
    pub is_over: &'a dyn Fn() -> bool,
}

/// The error of an interrupted cell.
pub const INTERRUPTED: &str = "the cell was interrupted";

/// How often to check for an interrupt.
const LOOK: Duration = Duration::from_millis(50);

enum Event {
    Begun(u32),
    Said(String),
    Ended(Result<Ran, String>),
}

/// Runs cargo, and calls `hear` for each line of its standard error. Returns `None` if the cell was interrupted.
pub fn run(
    command: Command,
    patience: &Patience,
    hear: &mut dyn FnMut(&str),
) -> Result<Option<Ran>, String> {
    let (sender, events) = channel();
    // On Linux, cargo dies with the thread that started it. So it gets a thread that outlives an interrupt.
    std::thread::spawn(move || {
        let ended = lead(command, &sender);
        let _ = sender.send(Event::Ended(ended));
    });
    loop {
        match events.recv_timeout(LOOK) {
            Ok(Event::Begun(number)) => (patience.begins)(number),
            Ok(Event::Said(line)) => hear(&line),
            Ok(Event::Ended(ended)) => return ended.map(Some),
            Err(_) if (patience.is_over)() => return Ok(None),
            Err(_) => {}
        }
    }
}

/// Starts cargo and waits for its end, even if nobody receives the events.
fn lead(mut command: Command, events: &Sender<Event>) -> Result<Ran, String> {
    pillars_unix::lead_group(&mut command);
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut child = child.map_err(|error| no_cargo(&error))?;
    let _lifeline = pillars_unix::Lifeline::to(child.id());
    let _ = events.send(Event::Begun(child.id()));
    let mut out = child.stdout.take();
    let made = std::thread::spawn(move || {
        let mut text = String::new();
        let _ = out.as_mut().map(|out| out.read_to_string(&mut text));
        let values = text.lines().filter_map(|line| serde_json::from_str(line).ok());
        values.collect::<Vec<Value>>()
    });
    let mut said = Vec::new();
    let lines = child.stderr.take().map(|err| BufReader::new(err).lines().map_while(Result::ok));
    for line in lines.into_iter().flatten() {
        let _ = events.send(Event::Said(line.clone()));
        said.push(line);
    }
    let status = child.wait().map_err(|error| error.to_string())?;
    Ok(Ran { is_success: status.success(), made: made.join().unwrap_or_default(), said })
}

/// Makes cargo resolve versions, and retries offline if that fails. The inner error has cargo's messages.
pub fn resolve(
    folder: &Path,
    library: &Library,
    patience: &Patience,
    hear: &mut dyn FnMut(&str),
) -> Result<Result<Value, Vec<String>>, String> {
    let mut ask = |offline: bool| {
        let mut command = cargo(folder, library);
        command.args(["metadata", "--format-version", "1"]);
        command.args(offline.then_some("--offline"));
        run(command, patience, hear)?.ok_or_else(|| INTERRUPTED.to_owned())
    };
    let online = ask(false)?;
    let ran = match online.is_success {
        true => online,
        false => Some(ask(true)?).filter(|ran| ran.is_success).unwrap_or(online),
    };
    Ok(match ran.is_success {
        true => Ok(ran.made.into_iter().next().unwrap_or_default()),
        false => Err(ran.said),
    })
}

impl Resolved {
    /// Reads the output of `cargo metadata`.
    pub fn of(metadata: &Value) -> Self {
        let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
        let root = &metadata["resolve"]["root"];
        let nodes = list(&metadata["resolve"]["nodes"]);
        let deps = |id: &Value| {
            let node = nodes.iter().find(|node| node["id"] == *id);
            node.map(|node| list(&node["deps"])).unwrap_or_default()
        };
        let direct = deps(root);
        let mut resolved = Self::default();
        let named =
            |dep: &Value| Some((dep["name"].as_str()?.to_owned(), dep["pkg"].as_str()?.to_owned()));
        resolved.names.extend(direct.iter().filter_map(named));
        let packages = list(&metadata["packages"]);
        let folder_of = |id: &Value| {
            let package = packages.iter().find(|it| it["id"] == *id && it["source"].is_null())?;
            Some(Path::new(package["manifest_path"].as_str()?).parent()?.to_owned())
        };
        for package in &packages {
            if let (Some(name), Some(version)) =
                (package["name"].as_str(), package["version"].as_str())
                && direct.iter().any(|dep| dep["pkg"] == package["id"])
            {
                resolved.versions.insert(name.to_owned(), version.to_owned());
            }
            if package["id"] != *root
                && let Some(folder) = folder_of(&package["id"])
            {
                let below = deps(&package["id"]);
                let below = below.iter().filter_map(|dep| folder_of(&dep["pkg"]));
                resolved.local.insert(folder, below.collect());
            }
        }
        resolved
    }
}

/// The command that runs cargo in a folder, with the toolchain that compiles cells.
pub fn cargo(folder: &Path, library: &Library) -> Command {
    let toolchain = library.toolchain();
    let mut command = Command::new(&toolchain.cargo);
    command.envs(toolchain.environment());
    command.current_dir(folder).env("RUSTC", &toolchain.rustc).stdin(Stdio::null());
    command.env("CARGO_TERM_COLOR", "never").env("CARGO_TERM_PROGRESS_WHEN", "never");
    for name in ["RUSTFLAGS", "CARGO_BUILD_TARGET", "CARGO_TARGET_DIR"] {
        command.env_remove(name);
    }
    forget_outer(&mut command);
    // The first flag makes the crates different from those in the library for cells, so that both can be loaded. Without
    // the second, the many crates that use rustix would make system calls directly, whose effects nobody watches.
    let flags = ["-Cmetadata=pillars-deps", "--cfg=rustix_use_libc"];
    command.env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"));
    command
}
