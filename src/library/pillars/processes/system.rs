//! A system of actors in real processes.

use super::client::{Connection, Unanswered};
use super::cluster::Cluster;
use crate::display::{Bundle, Rich};
use pillars_models::tools::actor::runtime::Node;
use pillars_models::tools::actor::{Service, System};
use std::marker::PhantomData;
use std::path::PathBuf;

/// The most processes of a system. Each has two threads for every peer.
const MOST: usize = 32;

/// Runs a `System` in real processes.
pub trait RunSystem<O> {
    /// Starts a process on this machine for each node. The nodes exchange messages over TCP, and
    /// each has a file as its disk. [`Deployment`] has an example.
    ///
    /// # Panics
    /// If there are not 1 to 32 nodes, or the operating system cannot start the processes.
    fn run(&self) -> Deployment<O>;
}

impl<O: Service> RunSystem<O> for System<O> {
    #[track_caller]
    fn run(&self) -> Deployment<O> {
        let (cluster, unstarted) = start(self.unstarted());
        Deployment { cluster, unstarted, of: PhantomData }
    }
}

#[track_caller]
fn start(nodes: Vec<(String, Node)>) -> (Cluster, Vec<Node>) {
    assert!(
        nodes.len() <= MOST,
        "System::run: there can be at most {MOST} processes, but the system has {} nodes",
        nodes.len()
    );
    let (names, nodes): (_, Vec<Node>) = nodes.into_iter().unzip();
    (Cluster::start("System::run", names, true, &|node| nodes[node].clone()), nodes)
}

/// A `System` that runs in real processes on this machine, started by `system.run()`. The nodes
/// listen on 127.0.0.1 only, and end when the variable that holds them is dropped.
///
/// A node's disk is an append-only file of checksummed records, and `sync` is an `fdatasync`, shared
/// by all events that were waiting. Up to 1 MiB of unsynced writes stay in the process, so
/// [`kill`](Deployment::kill) loses them as a power failure would. The files are in the temporary
/// folder (`TMPDIR`). If that is a tmpfs, as on many Linux systems, a sync costs nothing, and
/// timings say little about a disk.
///
/// A node stops if a handler panics or takes 5 seconds, if its file would exceed 256 MiB, or, on
/// Linux, if it uses 1 GiB of memory. Messages are lost while 8 MiB wait for their receiver. The
/// node then prints what happened, and [`problem`](Deployment::problem) returns it. The system's
/// guarantees are not checked here.
///
/// ```
/// # use pillars::prelude::*;
/// data! { struct Stored { value: Option<i64> } }
///
/// impl Actor for Stored {
///     type Object = RegisterSpec;
///     type Message = ();
///     fn on_start(&mut self, cx: &mut Context<Self>) { self.value = cx.read().pop() }
///     fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
///         match call {
///             RegisterCall::Read => cx.reply(request, RegisterReply::Value(self.value)),
///             RegisterCall::Write(value) => {
///                 self.value = Some(value);
///                 cx.write(value);
///                 cx.sync(); // without this line, the restart loses the write
///                 cx.reply(request, RegisterReply::Written);
///             }
///             _ => cx.refuse(request),
///         }
///     }
///     fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
/// }
///
/// let mut cluster = System::of(1, |_| Stored { value: None }).run();
/// assert!((0..10).any(|_| cluster.ask(0, RegisterCall::Write(7)).is_ok()));
/// cluster.kill(0);
/// assert_eq!(cluster.ask(0, RegisterCall::Read), Err(Unanswered::Down));
/// cluster.restart(0);
/// let read = (0..10).find_map(|_| cluster.ask(0, RegisterCall::Read).ok());
/// assert_eq!(read, Some(RegisterReply::Value(Some(7))));
/// ```
pub struct Deployment<O> {
    pub(super) cluster: Cluster,
    unstarted: Vec<Node>,
    of: PhantomData<fn() -> O>,
}

impl<O: Service> Deployment<O> {
    /// Sends a request to a node as a client, and waits for the response for at most one second.
    ///
    /// # Errors
    /// If there is no response.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn ask(&self, node: usize, call: O::Call) -> Result<O::Reply, Unanswered> {
        self.cluster.connect("Deployment::ask", node)?.ask(&call)
    }

    /// Connects a client to a node. A connected client can send many times as many requests per
    /// second as [`Deployment::ask`], which connects anew each time.
    ///
    /// # Errors
    /// If the node is down.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn client(&self, node: usize) -> Result<Connection<O>, Unanswered> {
        Ok(Connection { line: self.cluster.connect("Deployment::client", node)?, of: PhantomData })
    }

    /// Kills the process of a node, as a crash does. It loses its memory, its timers and its
    /// unsynced writes.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn kill(&mut self, node: usize) {
        self.cluster.kill("Deployment::kill", node);
    }

    /// Restarts the process of a node, which recovers from its disk. A node that is still running is
    /// killed first.
    ///
    /// # Panics
    /// If there is no such node, or the operating system cannot start the process.
    #[track_caller]
    pub fn restart(&mut self, node: usize) {
        let unstarted = &self.unstarted;
        self.cluster.restart("Deployment::restart", node, &|it| unstarted[it].clone());
    }

    /// The latest thing that has gone wrong in a node since its last start, such as a panic.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn problem(&self, node: usize) -> Option<String> {
        self.cluster.problem("Deployment::problem", node)
    }

    /// The file that is the disk of a node. Cut it short while the node is down to see a torn write:
    /// recovery drops everything from the first incomplete or damaged record on.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn file(&self, node: usize) -> PathBuf {
        self.cluster.check("Deployment::file", node);
        self.cluster.disk(node)
    }
}

impl<O> Rich for Deployment<O> {
    fn bundle(&self) -> Bundle {
        self.cluster.table().bundle()
    }
}
