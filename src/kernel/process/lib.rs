//! The engine's side of the process that runs cells. This crate starts the process, sends it compiled cells, forwards
//! their output, and kills it.

pub mod backtrace;
pub mod bars;
pub mod figures;
pub mod functions;
mod guard;
pub mod listener;
pub mod output;
pub mod reader;
pub mod statics;
mod wrapper;

use crate::guard::{Exhausted, Guard};
use crate::listener::{Answers, Listener};
use crate::reader::{Reader, Sent};
use crossbeam_channel::{Receiver, Sender, bounded, never, select, tick, unbounded};
use pillars_ipc::{Outcome, Request, Surroundings};
use pillars_jupyter::CellIo;
use pillars_prebuild::Toolchain;
use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::path::Path;
use std::process::{Child as Process, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// How long a new process may take to start. With a cold disk cache it takes seconds.
const START: Duration = Duration::from_secs(60);

/// The timeout for the remaining output after a cell has ended. It is needed because a subprocess of
/// the cell may hold the pipe open.
const LAST_OUTPUT: Duration = Duration::from_millis(300);

/// A cell shows progress bars only after it has run this long.
const QUIET: Duration = Duration::from_secs(1);

/// The interval between updates of progress bars.
const SIGNS: Duration = Duration::from_millis(100);

/// The capacity of the output channel, in chunks. When the channel is full, a cell that prints blocks.
const PIECES: usize = 64;

/// How long to wait for standard error before a prompt is shown. The two pipes are not synchronised, so earlier error
/// output may arrive after the prompt.
const LATE_ERRORS: Duration = Duration::from_millis(20);

/// The size of the stack on which cells run, in bytes. A plain program has 8 MiB, and unoptimised code holds several copies
/// of a variable that it passes on. The limit is what ends an endless recursion, so it should not be larger than needed.
const STACK: u64 = 96 << 20;

/// The process, and its pipes.
pub struct Child {
    pid: u32,
    requests: std::fs::File,
    out: Receiver<Vec<u8>>,
    err: Receiver<Vec<u8>>,
    ended: Receiver<Option<ExitStatus>>,
    surroundings: Surroundings,
    effects: BTreeSet<u64>,
    guard: Option<Guard>,
    _lifeline: pillars_unix::Lifeline,
}

/// How the process died.
#[derive(Default)]
pub struct Death {
    status: Option<ExitStatus>,
    /// Set if the process was killed for its memory.
    exhausted: Option<Exhausted>,
    /// The last part of the process's standard error.
    stderr_tail: String,
    /// The backtrace of the crash, as libraries and offsets.
    pub calls: Vec<(String, usize)>,
    /// Whether the library may have called the outermost frame. If not, the frame belongs to a thread of the user's.
    pub called_by_library: bool,
    /// Whether the crash happened on the main thread, which runs the cells.
    pub on_main_thread: bool,
}

/// How the run of a cell ended.
pub enum Ran {
    /// The cell ended and reported its outcome.
    Ended(Box<Outcome>),
    /// The process died.
    Died(Death),
}

impl Child {
    /// Starts the process with a memory limit in bytes. Programs that cells start will use `toolchain`.
    ///
    /// # Errors
    /// The process cannot be started, or does not answer.
    pub fn start(
        program: &Path,
        memory: Option<u64>,
        toolchain: Option<&Toolchain>,
        surroundings: &Surroundings,
    ) -> Result<Self, String> {
        let cannot = |error: &dyn std::fmt::Display| {
            format!(
                "the process that runs cells, {}, cannot be started: {error}; {}",
                program.display(),
                wrapper::advice()
            )
        };
        let (reading, requests) = pillars_unix::pipe().map_err(|error| cannot(&error))?;
        let mut command = wrapper::command(program);
        // Errors show the calls as lines of cells, not as a backtrace.
        command.env("RUST_BACKTRACE", "0");
        // By this variable, crates know that they can print rich output for a notebook.
        command.env("EVCXR_IS_RUNTIME", "1");
        command.envs(std::env::current_exe().map(|program| (pillars_ipc::KERNEL, program)));
        pillars_unix::give_stack(&mut command, STACK);
        command.envs(toolchain.into_iter().flat_map(Toolchain::environment));
        surroundings.apply_to(&mut command);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        // The process gets its own process group, so that its subprocesses can be killed with it. On Linux it also dies
        // with the thread that starts it, which is the interpreter's thread.
        pillars_unix::hand_over(&mut command, &reading, "PILLARS_CELL", memory);
        let mut process = command.spawn().map_err(|error| cannot(&error))?;
        drop(reading);
        let out = forward(process.stdout.take());
        let err = forward(process.stderr.take());
        let (pid, ended) = (process.id(), wait(process));
        let child = Self {
            pid,
            requests,
            out,
            err,
            ended,
            surroundings: Surroundings::default(),
            effects: BTreeSet::new(),
            guard: memory.and_then(|limit| Guard::of(pid, limit)),
            _lifeline: pillars_unix::Lifeline::to(pid),
        };
        let (mut reader, mut said) = (Reader::default(), Vec::new());
        loop {
            select! {
                recv(child.out) -> piece => match piece {
                    Ok(piece) if reader.bytes(&piece).contains(&Sent::Ready) => return Ok(child),
                    Ok(_) => {}
                    // The process has closed its standard output, so it is about to exit.
                    Err(_) => break,
                },
                recv(child.ended) -> _ => break,
                default(START) => return Err(cannot(&"it does not answer")),
            }
        }
        // The last error output may arrive shortly after the exit is noticed.
        while let Ok(piece) = child.err.recv_timeout(LAST_OUTPUT) {
            said.extend(piece);
        }
        Err(cannot(&String::from_utf8_lossy(&said).trim()))
    }

    /// The process id.
    pub fn pid(&self) -> u32 {
        self.pid
    }

    /// The folder and the environment variables that cells have set.
    pub fn surroundings(&self) -> &Surroundings {
        &self.surroundings
    }

    /// The runs that have had an effect in this process, themselves or through their threads.
    pub fn runs_with_effects(&self) -> &BTreeSet<u64> {
        &self.effects
    }

    /// Kills the process after this time, unless the result has been dropped by then.
    pub fn deadline(&self, time: Duration) -> impl Sized + use<> {
        let (pid, (alive, dropped)) = (self.pid, bounded::<()>(0));
        std::thread::spawn(move || {
            if dropped.recv_timeout(time).is_err_and(|error| error.is_timeout()) {
                pillars_unix::end_group(pid);
            }
        });
        alive
    }

    /// Runs a cell or delivers a comm message. Output goes to `io`, or is discarded if `io` is `None`. `begun` is
    /// called when the cell's code starts to run.
    pub fn run(
        &mut self,
        request: &Request,
        io: Option<&dyn CellIo>,
        answers: &mut Answers,
        begun: &mut dyn FnMut(),
    ) -> Ran {
        // If writing fails, the process has ended, which is handled below.
        let _ = writeln!(self.requests, "{}", request.to_json());
        let (mut out, mut err) = (Reader::default(), Reader::default());
        let mut listener = Listener::new(io, answers, begun);
        let started = Instant::now();
        let is_watched = io.is_some_and(|io| io.is_watched());
        let ticker = if is_watched { tick(SIGNS) } else { never() };
        let died = loop {
            select! {
                recv(self.out) -> piece => match piece {
                    Ok(piece) => {
                        for sent in out.bytes(&piece) {
                            if matches!(sent, Sent::Ask { .. }) {
                                // Show pending error output first, because the prompt may refer to it.
                                let late = Instant::now() + LATE_ERRORS;
                                while let Ok(piece) = self.err.recv_deadline(late) {
                                    listener.err(err.bytes(&piece));
                                    if Instant::now() > late {
                                        break;
                                    }
                                }
                                listener.show_errors();
                            }
                            listener.out(sent);
                        }
                        for reply in listener.replies.drain(..) {
                            let _ = writeln!(self.requests, "{}", reply.to_json());
                        }
                        if listener.end.is_some() {
                            break None;
                        }
                    }
                    Err(_) => break self.ended.recv_timeout(LAST_OUTPUT).ok().or(Some(None)),
                },
                recv(self.err) -> piece => match piece {
                    Ok(piece) => listener.err(err.bytes(&piece)),
                    Err(_) => break self.ended.recv_timeout(LAST_OUTPUT).ok().or(Some(None)),
                },
                recv(self.ended) -> status => break Some(status.ok().flatten()),
                recv(listener.due()) -> _ => listener.show_errors(),
                recv(ticker) -> _ => if started.elapsed() > QUIET { self.ask_for_progress() },
            }
        };
        if died.is_some() {
            // Kill the process group first, because a subprocess might never stop printing.
            self.end();
            while let Ok(piece) = self.out.recv_timeout(Duration::from_millis(20)) {
                out.bytes(&piece).into_iter().for_each(|sent| listener.out(sent));
            }
        }
        while !listener.errors_ended {
            let patience = if died.is_some() { Duration::from_millis(20) } else { LAST_OUTPUT };
            match self.err.recv_timeout(patience) {
                Ok(piece) => listener.err(err.bytes(&piece)),
                Err(_) => break,
            }
        }
        out.end().into_iter().for_each(|sent| listener.out(sent));
        listener.err(err.end());
        listener.show_errors();
        self.effects.extend(&listener.effects);
        let Listener { end, stderr_tail, calls, called_by_library, on_main_thread, .. } = listener;
        if let Some(changed) = end.as_ref().and_then(|end| end.surroundings.clone()) {
            self.surroundings = changed;
        }
        match (died, end) {
            (None, Some(end)) => Ran::Ended(Box::new(end)),
            (died, _) => Ran::Died(Death {
                status: died.flatten(),
                exhausted: self.guard.as_ref().and_then(Guard::exhausted),
                stderr_tail,
                calls,
                called_by_library,
                on_main_thread,
            }),
        }
    }

    /// Signals long-running tasks to report their progress.
    fn ask_for_progress(&self) {
        // A process without a handler for this signal ignores it.
        pillars_unix::send(self.pid, pillars_unix::Signal::Sign);
    }

    /// Kills the process and all subprocesses that cells have started.
    pub fn end(&self) {
        pillars_unix::end_group(self.pid);
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        self.end();
    }
}

impl Death {
    /// The signal or the exit status, in words.
    pub fn how(&self) -> String {
        if let Some(exhausted) = self.exhausted {
            return match exhausted {
                Exhausted::Own => "out of memory; PILLARS_MEMORY_MB sets the limit",
                Exhausted::Shared => "out of memory, which all your notebooks share; use less, or shut down other kernels",
            }.to_owned();
        }
        let Some(status) = self.status else { return "its exit status is unknown".to_owned() };
        if self.stderr_tail.contains("has overflowed its stack") {
            return "SIGABRT: stack overflow; look for a recursion that never ends".to_owned();
        }
        if self.stderr_tail.contains("memory allocation of") {
            return "SIGABRT: out of memory; PILLARS_MEMORY_MB sets the limit".to_owned();
        }
        pillars_unix::how_it_ended(status)
    }
}

fn forward(pipe: Option<impl Read + Send + 'static>) -> Receiver<Vec<u8>> {
    let (sender, receiver): (Sender<Vec<u8>>, _) = bounded(PIECES);
    std::thread::spawn(move || {
        let Some(mut pipe) = pipe else { return };
        let mut buffer = vec![0; 1 << 16];
        while let Ok(count @ 1..) = pipe.read(&mut buffer) {
            if sender.send(buffer[..count].to_vec()).is_err() {
                return;
            }
        }
    });
    receiver
}

fn wait(mut process: Process) -> Receiver<Option<ExitStatus>> {
    let (sender, receiver) = unbounded();
    std::thread::spawn(move || sender.send(process.wait().ok()));
    receiver
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_that_ends_at_once_is_told_with_its_last_words() {
        let folder = tempfile::tempdir().unwrap();
        let program = folder.path().join("runner");
        std::fs::write(&program, "#!/bin/sh\necho 'a library is missing' >&2; exit 127\n").unwrap();
        let executable = std::os::unix::fs::PermissionsExt::from_mode(0o755);
        std::fs::set_permissions(&program, executable).unwrap();
        for (program, words) in
            [(&*program, "a library is missing"), (Path::new("/nowhere"), "No such file")]
        {
            let Err(told) = Child::start(program, None, None, &Surroundings::default()) else {
                panic!("{program:?} was started")
            };
            assert!(told.contains(words) && told.contains("pillars doctor"), "{told}");
        }
    }
}
