//! `!command`: runs a line in a shell. Its output is shown at once, within the limits of a cell's
//! output.

use crate::library::Toolchain;
use crate::process::output::Bounded;
use crate::process::reader::whole_characters;
use pillars_ipc::Surroundings;
use pillars_jupyter::{CellError, CellIo};
use std::io::{self, Read};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::mpsc::{RecvTimeoutError, SyncSender, sync_channel};
use std::time::{Duration, Instant};

/// After the shell exits, its output is read until there is a pause of this length, but for no longer than `LAST`. Programs
/// in the background may print for hours.
const PAUSE: Duration = Duration::from_millis(300);
const LAST: Duration = Duration::from_secs(5);

/// The capacity of the output channel, in chunks. A command blocks while the channel is full.
const PIECES: usize = 16;

/// In a batch run, buffered standard error is flushed above `MUCH` bytes, or after `LATE` without any output. The log of a
/// job that hangs then still contains its errors.
const MUCH: usize = 1 << 16;
const LATE: Duration = Duration::from_secs(10);

enum Said {
    Out(String),
    Err(String),
    Ended(io::Result<ExitStatus>),
}

/// The error of a command.
pub fn failed(reason: impl Into<String>) -> CellError {
    CellError::new("CommandError", reason)
}

/// Runs a command. `leads` is called with the ID of the shell's process group, which may live on in the background.
///
/// # Errors
/// The command failed.
pub fn run(
    line: &str,
    toolchain: Option<&Toolchain>,
    surroundings: &Surroundings,
    io: &dyn CellIo,
    leads: impl FnOnce(u32),
) -> Result<(), CellError> {
    let mut command = Command::new("sh");
    command.envs(toolchain.into_iter().flat_map(Toolchain::environment));
    surroundings.apply_to(&mut command);
    command.args(["-c", line]).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    pillars_unix::lead_group(&mut command);
    let mut shell = command
        .spawn()
        .map_err(|error| failed(format!("the shell `sh` cannot be started: {error}")))?;
    let _lifeline = pillars_unix::Lifeline::to(shell.id());
    leads(shell.id());
    let (sender, said) = sync_channel(PIECES);
    read(shell.stdout.take(), sender.clone(), Said::Out);
    read(shell.stderr.take(), sender.clone(), Said::Err);
    std::thread::spawn(move || sender.send(Said::Ended(shell.wait())));
    let mut output = Bounded::new(io);
    // In a batch run, standard error is shown last. Its interleaving with standard output is not deterministic, and the same
    // notebook must give the same outputs.
    let mut errors = String::new();
    let mut ended = None;
    let mut since = Instant::now();
    loop {
        let next = match ended {
            None if errors.is_empty() => said.recv().ok(),
            None => match said.recv_timeout(LATE) {
                Err(RecvTimeoutError::Timeout) => {
                    output.stderr(&std::mem::take(&mut errors));
                    continue;
                }
                next => next.ok(),
            },
            Some(_) if since.elapsed() < LAST => said.recv_timeout(PAUSE).ok(),
            Some(_) => None,
        };
        match next {
            Some(Said::Out(text)) => output.stdout(&text),
            Some(Said::Err(text)) => {
                errors.push_str(&text);
                if io.is_watched() || errors.len() > MUCH {
                    output.stderr(&std::mem::take(&mut errors));
                }
            }
            Some(Said::Ended(status)) => (ended, since) = (Some(status), Instant::now()),
            None => break,
        }
    }
    output.stderr(&errors);
    match ended {
        Some(Ok(status)) if status.success() => Ok(()),
        Some(Ok(status)) => Err(failed(format!("`{line}` failed ({status})"))),
        _ => Err(failed(format!("the exit status of `{line}` is unknown"))),
    }
}

/// Forwards the output from a pipe. It reads to the end even if nothing receives it any more, because a
/// program that writes to a closed pipe is killed.
fn read(
    pipe: Option<impl Read + Send + 'static>,
    sender: SyncSender<Said>,
    said: fn(String) -> Said,
) {
    std::thread::spawn(move || {
        let Some(mut pipe) = pipe else { return };
        let (mut buffer, mut begun) = (vec![0; 1 << 16], vec![]);
        while let Ok(count @ 1..) = pipe.read(&mut buffer) {
            begun.extend_from_slice(&buffer[..count]);
            let rest = begun.split_off(whole_characters(&begun));
            let text = std::mem::replace(&mut begun, rest);
            let _ = sender.send(said(String::from_utf8_lossy_owned(text)));
        }
        let _ = sender.send(said(String::from_utf8_lossy_owned(begun)));
    });
}
