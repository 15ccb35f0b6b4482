//! The process that runs cells. It is linked to this library, which the compiled cells need. It
//! loads cells and runs them one at a time, as the engine requests, and keeps their variables in
//! between.

use crate::chart::drawing;
use crate::experiment::parts;
use crate::interact::kept;
use crate::{
    allocator, builds, calls, cell, comm, display, effects, hash_keys, requests, surroundings,
    waits,
};
use pillars_ipc::{Job, Message, Request};
use serde_json::Value;
use std::ffi::{CStr, c_void};

/// The function that every compiled cell exports.
const ENTRY: &CStr = c"run_cell";

/// Reads the engine's requests from the pipe whose number is in `PILLARS_CELL`, one line of JSON
/// each, until the pipe is closed. Results are sent over the display channel.
pub fn main() {
    if std::env::args_os().nth(1).is_some_and(|argument| argument == pillars_ipc::REDRAW) {
        return redraw();
    }

    // SAFETY: this is the only call for `PILLARS_CELL`, so the descriptor gets exactly one owner.
    let Some(pipe) = (unsafe { pillars_unix::handed_over("PILLARS_CELL") }) else {
        eprintln!("this program runs the cells of a notebook; the kernel starts it");
        std::process::exit(2);
    };
    requests::open(pipe);
    let _paused = allocator::paused(true);
    pillars_unix::unbuffer_c_output();
    surroundings::watch();
    crate::fault::note_grading();
    crate::inputs::begin();
    // Block the progress signal on this thread, because it would interrupt a cell that waits on a socket.
    pillars_unix::listen_for(pillars_unix::Signal::Sign, false);
    cell::prepare();
    #[cfg(target_os = "linux")]
    {
        effects::watch();
        builds::use_stand_ins();
        hash_keys::find();
    }
    // SAFETY: this is the only call, and no other thread exists yet. The next line starts the first one.
    unsafe { calls::watch_crashes() };
    display::flush_while_cells_run(|| {
        waits::wake_if_interrupted();
        builds::update();
    });
    display::send(&Message::Ready);
    while let Some(line) = requests::next_line() {
        let request = serde_json::from_str(&line).ok();
        let request = request.and_then(|told: Value| Request::from_json(&told));
        display::runs(true);
        let ran = request
            .ok_or_else(|| "the kernel has sent an unreadable request".to_owned())
            .and_then(run);
        display::runs(false);
        if let Err(reason) = ran {
            cell::refuse(&reason);
        }
    }
}

/// Reads the HTML of a figure from standard input, and sends the outputs for it if plotters has drawn it.
fn redraw() {
    let html = std::io::read_to_string(std::io::stdin()).unwrap_or_default();
    if let Some(bundle) = drawing::of_html(&html) {
        display::send(&Message::Result(crate::display::media(&bundle)));
    }
}

fn run(Request { run, job }: Request) -> Result<(), String> {
    #[cfg(target_os = "linux")]
    waits::threads::begin_cell();
    effects::begin_run(run);
    let (needs, library, replacements, origin, again, hash_key) = match job {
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
        } => {
            cell::provenance::learn(&facts);
            crate::fault::defer_claims(defers_claims);
            kept::begin_cell(id);
            (needs, library, replacements, origin, again, hash_key)
        }
        Job::AllowEffects(runs) => {
            cell::whole(|| effects::allow_only(runs));
            return Ok(());
        }
        Job::Release(keys) => {
            let _resumed = allocator::paused(false);
            cell::release(&keys);
            return Ok(());
        }
        Job::Enter(changed) => {
            cell::whole(|| surroundings::enter(&changed));
            return Ok(());
        }
        Job::Extend(library) => {
            // SAFETY: the library runs no code when it is loaded.
            unsafe { pillars_unix::load_for_all(&library.to_string_lossy()) }?;
            cell::whole(|| ());
            return Ok(());
        }
        Job::Comm(message) => {
            display::begin_run(run, false);
            cell::provenance::renew();
            // The effect of a message also depends on all earlier messages, so it has no origin hash.
            parts::begin_cell("");
            if matches!(&message.step, pillars_ipc::Step::Open { target } if target == kept::TARGET)
            {
                kept::receive(&message.data);
                // This one message says everything, so the comm does not stay open.
                cell::refuse_comm();
            } else {
                comm::deliver(message);
            }
            return Ok(());
        }
    };
    display::begin_run(run, again);
    parts::begin_cell(&origin);
    for needed in &needs {
        builds::lock().load(needed)?;
    }
    let entry = builds::lock().load(&library)?.symbol(ENTRY)?;
    #[cfg(target_os = "linux")]
    waits::threads::begin_statements(&library);
    builds::lock().expect(replacements);
    builds::update();
    // SAFETY: the engine generates the function with this signature, and compiles it
    // with the compiler that compiled this library.
    let entry = unsafe { std::mem::transmute::<*mut c_void, fn()>(entry) };
    let _resumed = allocator::paused(false);
    hash_key.into_iter().for_each(hash_keys::set);
    entry();
    Ok(())
}
