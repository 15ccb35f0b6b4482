//! `pillars judge`: judges the solution of a lab in a kernel of its own.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail};
use clap::Args;
use pillars_unix::{SignalKind, signals};
use serde_json::Value;

use crate::commands::editor;
use crate::commands::run_files::{self, RunFiles};
use crate::notebook::execution::{INTERRUPTED, positive_seconds, show_traceback};
use crate::notebook::session::{Ending, Session};
use crate::setup::progress;

/// The limit for a call of `solution()`, which only describes the solution. It includes compiling the call.
const CALL: Duration = Duration::from_secs(20);

/// The format in which the cell returns the text of a saved run.
const SAVED: &str = "text/x-pillars-run";

/// Judge the solution of a lab
///
/// FILE is a Rust file or a notebook that defines `fn solution() -> Lab`. That function must return within 20 seconds. Of a
/// notebook, the judge takes the definitions that a run of it leaves, and runs none of its statements.
///
/// The report goes to standard output. It includes a transcript of the first failing run, in which each step is followed by
/// what its handler printed. The exit status is 0 if the solution passes, 130 after Ctrl-C, and 1 if the solution fails,
/// does not compile or crashes.
#[derive(Args)]
pub struct Judge {
    /// A Rust file or a notebook
    file: PathBuf,
    /// Run only stage N; default: all stages
    #[arg(long, value_name = "N")]
    stage: Option<u16>,
    /// The seed of the runs; default: the lab's own
    #[arg(long, value_name = "S")]
    seed: Option<u64>,
    /// Write the whole failing run to NAME.txt, and a page to step through it to NAME.html
    ///
    /// An existing file is replaced only if it is a saved run.
    #[arg(long, value_name = "NAME")]
    save: Option<PathBuf>,
    /// Repeat the steps of the saved run RUN instead of judging
    ///
    /// After you have edited the solution, each step receives the message of the same kind that its sender now sends in the
    /// same step. If there is no such message, the run ends early, as it usually does after a fix. The exit status is 0 only
    /// if all steps were taken and no property was violated.
    #[arg(long, value_name = "RUN", conflicts_with_all = ["stage", "seed", "save"])]
    replay: Option<PathBuf>,
    /// Give up if compiling or judging takes longer than S seconds
    #[arg(long, value_name = "S", default_value = "900", value_parser = positive_seconds, allow_negative_numbers = true)]
    timeout: Duration,
    /// Write a Cargo.toml beside FILE for rust-analyzer and `cargo check`, instead of judging
    ///
    /// Run this once for each file that defines a solution. The files of a folder share the Cargo.toml, and each file has a
    /// package in `.solutions`. The Cargo.toml points to the sources of the installed library, so repeat the command if
    /// those sources or your folder move. A Cargo.toml that you have written yourself is never replaced. The editor needs
    /// Rust 1.100 or later with the components rust-analyzer and rust-src, and downloads the library's dependencies on first
    /// use.
    #[arg(long, conflicts_with_all = ["stage", "seed", "save", "replay", "timeout"])]
    editor: bool,
}

impl Judge {
    pub fn run(self) -> Result<ExitCode> {
        let shown = self.file.display();
        let is_known = self.file.extension().is_some_and(|end| end == "rs" || end == "ipynb");
        if !is_known {
            bail!("{shown} is neither a Rust file (*.rs) nor a notebook (*.ipynb)");
        }
        if !self.file.is_file() {
            bail!("there is no file {shown}");
        }
        let name = self.file.file_name().and_then(|name| name.to_str());
        let name =
            name.filter(|name| !name.contains(['"', '\\']) && !name.contains(char::is_control));
        let name = name
            .with_context(|| format!("the name of {shown} has unusual signs; rename the file"))?;
        let whole = std::path::absolute(&self.file)?;
        let folder = whole.parent().unwrap_or(Path::new("."));
        if self.editor {
            return editor::set_up(folder, name).map(|()| ExitCode::SUCCESS);
        }
        let files = self.save.as_deref().map(RunFiles::new).transpose()?;
        let code = self.code()?;
        progress::library()?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(async {
            let (mut interrupt, mut terminate) =
                (signals(SignalKind::interrupt())?, signals(SignalKind::terminate())?);
            tokio::select! {
                judged = self.in_kernel(folder, name, &code, files) => judged,
                _ = interrupt.recv() => Ok(ExitCode::from(INTERRUPTED)),
                _ = terminate.recv() => Ok(ExitCode::from(INTERRUPTED)),
            }
        })
    }

    async fn in_kernel(
        &self,
        folder: &Path,
        name: &str,
        code: &str,
        files: Option<RunFiles>,
    ) -> Result<ExitCode> {
        let mut session = Session::start(folder, &[]).await?;
        let judged = self.judge(&mut session, name, code).await;
        session.close().await;
        // The verdict is the cell's result, so code that ends the process early cannot pass.
        let judged = judged?;
        let part = |kind: &str| judged[kind].as_str();
        let parts = part("text/plain").and_then(|text| text.split_once('\n'));
        let (holds, report) = parts.context("the judge gave no report")?;
        let _ = writeln!(std::io::stdout(), "{}", report.trim_end());
        match (files, part(SAVED).zip(part("text/html"))) {
            (Some(files), Some((text, page))) => files.write(text, page)?,
            (Some(_), None) => told!("pillars: nothing is saved, because the report has no run"),
            (None, _) if self.replay.is_some() => {
                told!(
                    "pillars: this was a single run, and after a repair it often stops early; only the judge can tell whether the solution passes"
                );
            }
            (None, _) if holds != "true" => told!(
                "pillars: `--save run` writes a failing run whole, as text and as a page; `--replay run` repeats it after an edit"
            ),
            (None, _) => {}
        }
        Ok(if holds == "true" { ExitCode::SUCCESS } else { ExitCode::FAILURE })
    }

    /// Loads the solution, and returns the result of `code`.
    async fn judge(&self, session: &mut Session, name: &str, code: &str) -> Result<Value> {
        let shown = self.file.display();
        let loaded = execute(session, &format!(":load \"{name}\""), self.timeout).await?;
        loaded.map_err(|stop| stop.explained(&format!("{shown} cannot be loaded")))?;
        match execute(session, "drop(solution());", CALL.min(self.timeout)).await? {
            Ok(_) => {}
            Err(stop) if stop.is_compile_error() => {
                bail!("{shown} has no `fn solution() -> Lab`; define it outside of any `mod`")
            }
            Err(stop) => {
                return Err(stop.explained(&format!("`solution()` in {shown} did not return")));
            }
        }
        execute(session, code, self.timeout).await?.map_err(|stop| match stop {
            _ if stop.is_compile_error() => anyhow!("`solution` in {shown} must return a `Lab`"),
            Stop::Late(_) => {
                stop.explained(&format!("{shown} was not judged; allow more time with --timeout"))
            }
            _ => stop.explained(&match &self.replay {
                Some(run) => format!("{} cannot be replayed", run.display()),
                None => format!("{shown} was not judged"),
            }),
        })
    }

    /// The cell that judges or replays. Its result is a `Bundle`, because a `String` would be quoted and shortened. The first
    /// line of its text says whether the solution passes.
    fn code(&self) -> Result<String> {
        let seed = self.seed.map(|seed| format!(".seed({seed})")).unwrap_or_default();
        let run = self.stage.map_or("judge()".to_owned(), |stage| format!("stage({stage})"));
        let (judged, report) = match &self.replay {
            None => (format!("solution(){seed}.{run}"), "&judged"),
            Some(run) => (
                format!("solution().repeat({:?})", run_files::read(run)?),
                "::pillars::labs::Transcribe::transcript(&judged)",
            ),
        };
        let saved = if self.save.is_some() { "judged.saved()" } else { "None::<(String, String)>" };
        Ok(format!(
            r#"{{
                let judged = {judged};
                let report = ::pillars::prelude::Bundle::plain(::std::format!("{{}}\n{{}}", judged.holds(), {report}));
                match {saved} {{
                    Some((text, page)) => report.with("{SAVED}", text).with("text/html", page),
                    None => report,
                }}
            }}"#
        ))
    }
}

/// Why a cell gave no result.
enum Stop {
    /// The kernel's reply.
    Failed(Value),
    Late(Duration),
    Died(String),
}

impl Stop {
    fn is_compile_error(&self) -> bool {
        matches!(self, Self::Failed(error) if error["ename"] == "CompileError")
    }

    /// Prints the details, if there are any, and returns `what` with its reason.
    fn explained(self, what: &str) -> anyhow::Error {
        let why = match self {
            Self::Failed(mut error) => {
                if let Some(lines) = error["traceback"].as_array_mut() {
                    lines.retain(|line| !line.as_str().is_some_and(is_call_of_judge));
                    if lines.len() > 1 {
                        show_traceback(&error);
                    }
                }
                error["evalue"].as_str().unwrap_or_default().to_owned()
            }
            Self::Late(limit) => format!("it was stopped after {} s", limit.as_secs_f64()),
            Self::Died(how) => format!("the kernel ended ({how})"),
        };
        anyhow!("{what}: {why}")
    }
}

/// Whether a line of a backtrace is in one of this command's cells, as `--> cell 3, line 2: ..` is. The solution's lines
/// name its file.
fn is_call_of_judge(line: &str) -> bool {
    let place = line.trim_start_matches([' ', '-', '>', '<']).strip_prefix("cell ");
    let number = place.and_then(|rest| rest.split_once(", line "));
    !line.contains('\n') && number.is_some_and(|(number, _)| number.parse::<u32>().is_ok())
}

/// Runs a cell and returns the formats of its result. What it prints goes to standard error.
async fn execute(
    session: &mut Session,
    code: &str,
    limit: Duration,
) -> Result<Result<Value, Stop>> {
    let mut result = Value::Null;
    let mut publish = |kind: &str, content: &Value| match kind {
        "stream" => {
            _ = write!(std::io::stderr(), "{}", content["text"].as_str().unwrap_or_default())
        }
        "execute_result" => result = content["data"].clone(),
        _ => {}
    };
    Ok(match session.execute(code, Some(limit), &mut publish).await? {
        Ending::Fine => Ok(result),
        Ending::Failed(error) => Err(Stop::Failed(error)),
        Ending::Late => Err(Stop::Late(limit)),
        Ending::Died(how) => Err(Stop::Died(how)),
    })
}
