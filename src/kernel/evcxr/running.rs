//! Runs a program, forwards its output as it arrives, and records how the program ended.

use super::evcxr::{Evaluator, Failed, Output, Shown};
use crossbeam_channel::{Receiver, bounded, select};
use pillars_engine::interrupt::Stopper;
use pillars_ipc::{Fault, Outcome as End};
use pillars_jupyter::{CellError, CellIo};
use pillars_process::reader::{Reader, Sent};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// The timeout for the end of standard error, which comes through a separate pipe.
const STDERR_PATIENCE: Duration = Duration::from_millis(300);

/// Runs a program and forwards its output. Returns evcxr's result, and the cell's outcome if the cell reported one.
pub fn run(
    evaluator: &mut Evaluator,
    output: &Output,
    stopper: &Arc<Stopper>,
    program: &str,
    io: &dyn CellIo,
) -> (Result<Shown, Failed>, Option<End>) {
    let (done, finished) = bounded::<bool>(1);
    std::thread::scope(|scope| {
        let passing = scope.spawn(|| pass_on(output, &finished, stopper, io));
        let refused = Mutex::new(None);
        let input = |prompt: &str, password| {
            io.input(prompt, password).unwrap_or_else(|error| {
                *refused.lock().unwrap_or_else(PoisonError::into_inner) = Some(error);
                String::new()
            })
        };
        let shown = evaluator.run(program, &input);
        let ran = shown.is_ok();
        // The receiver lives until this is received.
        let _ = done.send(ran);
        let mut end = passing.join().unwrap_or_default();
        if let Some(CellError { ename, evalue, .. }) =
            refused.into_inner().unwrap_or_else(PoisonError::into_inner)
            && let Some(end) = &mut end
        {
            end.fault = Some(Fault { ename, evalue, at: None, calls: vec![] });
        }
        (shown, end)
    })
}

/// Forwards output until the program has finished and all its output has been read.
fn pass_on(
    output: &Output,
    finished: &Receiver<bool>,
    stopper: &Arc<Stopper>,
    io: &dyn CellIo,
) -> Option<End> {
    let (mut out, mut err) = (Reader::default(), Reader::default());
    let (mut end, mut err_ended) = (None, false);
    // The lines that evcxr's child prints when a signal kills it. The cell's error reports the signal instead.
    let mut dying: Vec<String> = Vec::new();
    let mut on_out = |line: &str, end: &mut Option<End>| {
        for sent in out.line(line) {
            match sent {
                Sent::Text(text) => io.stdout(&text),
                Sent::Media { media, is_result: true, .. } => io.result(media),
                Sent::Media { media, id, .. } => io.display(media, id.as_deref()),
                Sent::Update { media, id } => io.update(media, &id),
                Sent::Clear { wait } => io.clear(wait),
                Sent::Begun => stopper.code_runs(),
                Sent::Ready
                | Sent::Effect(_)
                | Sent::Crash { .. }
                | Sent::Ask { .. }
                | Sent::Progress(_)
                | Sent::Comm(_) => {}
                Sent::Ended(told) => *end = Some(told),
            }
        }
    };
    let mut on_err = |line: &str, ended: &mut bool| {
        if !dying.is_empty() || signal_named_by(line).is_some() {
            dying.push(line.to_owned());
            return;
        }
        for sent in err.line(line) {
            match sent {
                Sent::Text(text) => io.stderr(&text),
                _ => *ended = true,
            }
        }
    };
    let ran = loop {
        select! {
            recv(output.stdout) -> line => match line {
                Ok(line) => on_out(&line, &mut end),
                Err(_) => return end,
            },
            recv(output.stderr) -> line => match line {
                Ok(line) => on_err(&line, &mut err_ended),
                Err(_) => return end,
            },
            recv(finished) -> ran => break ran.unwrap_or_default(),
        }
    };
    output.stdout.try_iter().for_each(|line| on_out(&line, &mut end));
    while !err_ended {
        let patience = if end.is_some() { STDERR_PATIENCE } else { Duration::ZERO };
        match output.stderr.recv_timeout(patience) {
            Ok(line) => on_err(&line, &mut err_ended),
            Err(_) => break,
        }
    }
    for sent in out.end() {
        match sent {
            Sent::Text(text) => io.stdout(&text),
            Sent::Media { media, .. } => io.display(media, None),
            _ => {}
        }
    }
    if let Some(signal) = dying.first().and_then(|line| signal_named_by(line)) {
        if !ran {
            let fault =
                Fault { ename: "Crashed", evalue: signal.to_owned(), at: None, calls: vec![] };
            return Some(End { fault: Some(fault), ..End::default() });
        }
        io.stderr(&(dying.join("\n") + "\n"));
    }
    for sent in err.end() {
        if let Sent::Text(text) = sent {
            io.stderr(&text);
        }
    }
    end
}

/// The signal that a line of the crash message of evcxr's child names.
fn signal_named_by(line: &str) -> Option<&'static str> {
    let words = [
        ("Segmentation fault.", "SIGSEGV: segmentation fault, an access to invalid memory"),
        ("Illegal instruction.", "SIGILL: illegal instruction"),
        ("Bus error.", "SIGBUS: bus error, an access to invalid memory"),
    ];
    words.iter().find(|(said, _)| *said == line).map(|(_, signal)| *signal)
}
