//! The kernel side of the Jupyter messaging protocol. This crate handles sockets and messages, and knows no compiler. A
//! language plugs in by implementing [`Interpreter`].
//!
//! ```no_run
//! use pillars_jupyter::{echo::Echo, read_connection, serve};
//! // The file that Jupyter names when it starts a kernel; `Echo` is the smallest language.
//! let connection = read_connection("connection.json".as_ref())?;
//! serve(&connection, Box::new(Echo::default()), None)?;
//! # Ok::<(), pillars_jupyter::StartError>(())
//! ```
//!
//! | what is here | for |
//! |---|---|
//! | [`serve`], [`read_connection`], [`log_to`] | a program that is a kernel |
//! | [`Interpreter`], [`Assistant`], [`Interrupter`] | a language: cells, completion, interrupts |
//! | [`CellIo`], [`Media`], [`CommMessage`] | what a cell shows, asks and sends |
//! | [`Client`], [`SocketFolder`], [`Codec`], [`Message`] | a client: its sockets, and messages as signed frames |
//! | [`non_finite`] | a reader of notebooks: the numbers that Python writes and JSON lacks |
//! | [`echo`] | an interpreter that compiles nothing, for tests and as an example |
//!
//! Four loops share a `kernel::Kernel`. The shell loop queues cells for the interpreter's thread and answers other
//! requests at once. The control loop never waits for cells. The stdin loop receives the user's input. The iopub loop
//! is the only writer of published messages. The heartbeat is a separate task that nothing blocks.

mod cell_number;
mod client;
mod client_identities;
mod comms;
mod connection;
mod content;
pub mod echo;
mod error;
mod execute;
mod frames;
mod history;
mod interpreter;
mod iopub;
mod kernel;
mod logging;
pub mod non_finite;
mod notebook;
mod peers;
mod queue;
mod request_io;
mod saved_moves;
mod session;
mod signature;
mod socket_folder;
mod sockets;
mod stdin;
mod widgets;
mod wire;
mod zmtp_guard;

pub use cell_number::CellNumber;
pub use client::{Client, ClientError, Incoming};
pub use connection::read_connection;
pub use error::{StartError, WireError};
pub use interpreter::{
    Assistant, Cell, CellError, CellId, CellIo, CommMessage, CommStep, Completeness, Completion,
    Completions, Detail, Interpreter, Interrupter, Language, Media, Outlined, Stamps, Underline,
    Underlined, Upcoming,
};
pub use jupyter_protocol::{CodeMirrorMode, LanguageInfo};
pub use logging::log_to;
pub use session::PROTOCOL;
pub use socket_folder::SocketFolder;
pub use widgets::quarto_document;
pub use wire::{Codec, Message, Object};

use execute::{Barrier, Executor};
use history::History;
use jupyter_protocol::{ConnectionInfo, ExecutionState};
use kernel::Kernel;
use parking_lot::Mutex;
use queue::Queue;
use session::Session;
use sockets::{Frames, Requests, Sockets};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Sender;
use std::time::Duration;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

/// How long the kernel waits at shutdown so that its last messages are sent. The socket library cannot report when they
/// have been sent. Clients wait longer than this for the kernel to exit.
const LINGER: Duration = Duration::from_millis(150);

/// How long the interpreter may take to stop the running cell and to close. Jupyter's clients kill a kernel after 5 s.
const CLOSING: Duration = Duration::from_millis(3500);

/// How often the kernel checks whether its parent process is still running.
const LOOK: Duration = Duration::from_secs(1);

/// Serves clients until a shutdown request or a signal arrives. If a `history` file is given, executed cells are
/// recorded in it for later sessions.
pub fn serve(
    connection: &ConnectionInfo,
    interpreter: Box<dyn Interpreter>,
    history: Option<PathBuf>,
) -> Result<(), StartError> {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        // The assistant's parser recurses with the nesting of a cell's text.
        .thread_stack_size(64 << 20)
        .enable_all()
        .build()
        .map_err(StartError::Runtime)?;
    let served = runtime.block_on(run(connection, interpreter, history));
    // A cell that is still running must not keep the process alive.
    runtime.shutdown_background();
    served
}

async fn run(
    connection: &ConnectionInfo,
    interpreter: Box<dyn Interpreter>,
    history: Option<PathBuf>,
) -> Result<(), StartError> {
    let codec = Codec::new(&connection.key, &connection.signature_scheme)?;
    let codec = Arc::new(Mutex::new(codec));
    let session = Arc::new(Session::new());
    let Sockets { shell, control, stdin, iopub, folder: _folder } =
        sockets::bind(connection).await?;
    let kernel = Arc::new(Kernel {
        iopub: iopub::IoPub::start(iopub, session.clone(), codec.clone()),
        questions: stdin::Questions::new(session.clone(), codec.clone(), stdin.replies.clone()),
        session,
        codec,
        language: interpreter.language(),
        assistant: interpreter.assistant(),
        interrupter: interpreter.interrupter(),
        history: Mutex::new(history.map_or_else(History::default, History::kept_in)),
        comms: Mutex::default(),
        running: Mutex::default(),
        ended: tokio::sync::Notify::new(),
        is_ending: AtomicBool::new(false),
    });
    kernel.iopub.status(ExecutionState::Starting, &Object::new());

    let (queue, requests) = std::sync::mpsc::channel();
    let (barriers, shell_barriers) = unbounded_channel();
    let executor = Executor {
        kernel: kernel.clone(),
        interpreter,
        requests: Mutex::new(Queue::new(requests)),
        replies: shell.replies.clone(),
        barriers,
        runtime: tokio::runtime::Handle::current(),
        number: CellNumber::default(),
        extension: notebook::Extension::default(),
    };
    let (closes, closed) = tokio::sync::oneshot::channel::<()>();
    let runtime = tokio::runtime::Handle::current();
    std::thread::Builder::new()
        .name("interpreter".to_owned())
        // The engine's parser recurses with the nesting of a cell's text.
        .stack_size(64 << 20)
        .spawn(move || {
            let _inside = runtime.enter();
            executor.run();
            drop(closes);
        })
        .map_err(StartError::Runtime)?;
    let shell = tokio::spawn(serve_shell(kernel.clone(), shell, queue, shell_barriers));
    tokio::spawn(serve_control(kernel.clone(), control));
    tokio::spawn(serve_stdin(kernel.clone(), stdin));
    tokio::spawn(interrupt_on_signal(kernel.clone()));

    tokio::select! {
        () = kernel.ended.notified() => {}
        () = terminated() => {}
        () = orphaned() => {}
    }
    kernel.is_ending.store(true, Ordering::Relaxed);
    if kernel.interrupter.wind_down() {
        kernel.questions.interrupt();
        // Without the shell loop the queue ends, and with it the interpreter's thread.
        shell.abort();
        let _ = tokio::time::timeout(CLOSING, closed).await;
    }
    kernel.interrupter.shut_down();
    tokio::time::sleep(LINGER).await;
    Ok(())
}

/// The shell loop: it queues cells and comm messages for the interpreter's thread, and answers all other requests.
async fn serve_shell(
    kernel: Arc<Kernel>,
    mut shell: Requests,
    queue: Sender<Message>,
    mut barriers: UnboundedReceiver<Barrier>,
) {
    loop {
        let frames = tokio::select! {
            // Requests have priority, so a barrier is confirmed only when no request is waiting.
            biased;
            frames = shell.receive() => frames,
            Some(barrier) = barriers.recv() => {
                let _ = barrier.send(());
                continue;
            }
        };
        let Some(request) = kernel.decode(&frames) else { continue };
        match request.kind() {
            // Comm messages share the queue with cells, so that their order is kept.
            "execute_request" | "comm_open" | "comm_msg" | "comm_close" => {
                let _ = queue.send(request);
            }
            // Completion and inspection may be slow, and must not block other requests.
            "complete_request" | "inspect_request" => {
                let (kernel, replies) = (kernel.clone(), shell.replies.clone());
                tokio::task::spawn_blocking(move || kernel.handle(&request, &replies));
            }
            _ => kernel.handle(&request, &shell.replies),
        }
    }
}

async fn serve_control(kernel: Arc<Kernel>, mut control: Requests) {
    loop {
        let frames: Frames = control.receive().await;
        if let Some(request) = kernel.decode(&frames) {
            kernel.handle(&request, &control.replies);
        }
    }
}

async fn serve_stdin(kernel: Arc<Kernel>, mut stdin: Requests) {
    loop {
        let frames = stdin.receive().await;
        if let Some(reply) = kernel.decode(&frames)
            && reply.kind() == "input_reply"
        {
            kernel.questions.answered(&reply);
        }
    }
}

/// `SIGINT` interrupts the running cell and does not end the kernel, as with other Jupyter kernels.
async fn interrupt_on_signal(kernel: Arc<Kernel>) {
    while tokio::signal::ctrl_c().await.is_ok() {
        kernel.questions.interrupt();
        kernel.interrupter.interrupt();
    }
}

/// Waits for the signal by which a launcher ends a kernel.
async fn terminated() {
    match pillars_unix::signals(pillars_unix::SignalKind::terminate()) {
        Ok(mut terminate) => {
            terminate.recv().await;
        }
        Err(_) => std::future::pending().await,
    }
}

/// Waits until the parent process exits, if the parent has set `JPY_PARENT_PID` as Jupyter's launchers do. Otherwise
/// the kernels of a killed launcher would run for ever.
async fn orphaned() {
    if std::env::var_os("JPY_PARENT_PID").is_none() {
        return std::future::pending().await;
    }
    let launcher = pillars_unix::parent();
    while pillars_unix::parent() == launcher {
        tokio::time::sleep(LOOK).await;
    }
}
