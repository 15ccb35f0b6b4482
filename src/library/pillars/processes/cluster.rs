//! Starts, kills and observes the processes of a cluster, whatever they run.

use super::client::{Line, Unanswered};
use super::log::sync_folder_of;
use super::node;
use super::place::{Place, Problem};
use crate::builds;
use crate::display::hold_streams;
use crate::table::Table;
use pillars_models::tools::actor::runtime::Node;
use std::io::{self, ErrorKind, Read as _};
use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The prefix of the folder that holds the disks of a cluster's nodes.
pub const FOLDER: &str = "pillars-processes-";

/// Makes the program of the node with a number, before its start.
pub type Make<'a> = &'a dyn Fn(usize) -> Node;

pub struct Cluster {
    names: Vec<String>,
    /// The process of each node, until it is killed.
    running: Vec<Option<u32>>,
    ports: Vec<u16>,
    pub folder: PathBuf,
    began: Instant,
    pub secret: Arc<u64>,
    /// Whether the disks wait for the device.
    syncs: bool,
}

/// A number that nobody can guess. `RandomState` would not do, because cells give it fixed keys to make hash maps
/// reproducible.
fn random() -> io::Result<u64> {
    let mut bytes = [0; 8];
    std::fs::File::open("/dev/urandom")?.read_exact(&mut bytes)?;
    Ok(u64::from_le_bytes(bytes))
}

impl Cluster {
    /// Starts a process for each name. `place` is the function that the reader has called, here and below.
    #[track_caller]
    pub fn start(place: &str, names: Vec<String>, syncs: bool, make: Make) -> Self {
        builds::wait();
        let folder = std::env::temp_dir();
        // A kernel that is shut down does not drop its variables.
        pillars_unix::remove_abandoned(&folder, FOLDER);
        let (secret, name) = match random().and_then(|secret| Ok((Arc::new(secret), random()?))) {
            Ok(numbers) => numbers,
            Err(error) => panic!("{place}: /dev/urandom cannot be read: {error}"),
        };
        // Other users can list the name of the folder, so the name must not reveal the secret.
        let folder = folder.join(format!("{FOLDER}{}-{name:x}", std::process::id()));
        let (running, ports, began) =
            (vec![None; names.len()], vec![0; names.len()], Instant::now());
        let mut cluster = Self { names, running, ports, folder, began, secret, syncs };
        if let Err(error) = cluster.start_all(make) {
            panic!("{place}: the processes cannot be started: {error}");
        }
        cluster
    }

    fn start_all(&mut self, make: Make) -> io::Result<()> {
        pillars_unix::create_private_folder(&self.folder)?;
        if self.syncs {
            // A shared temporary folder need not be readable.
            let _ = sync_folder_of(&self.folder);
        }
        // All ports are known before the first process starts.
        let listeners: io::Result<Vec<_>> = (0..self.nodes()).map(|it| self.listen(it)).collect();
        let mut listeners = listeners?.into_iter().enumerate();
        listeners.try_for_each(|(node, listener)| self.run(node, &listener, make))
    }

    fn listen(&mut self, node: usize) -> io::Result<TcpListener> {
        let bind = || TcpListener::bind((Ipv4Addr::LOCALHOST, self.ports[node]));
        let mut bound = bind();
        // A process that another thread has just forked holds a copy of the old socket for a moment.
        for _ in 0..200 {
            if !bound.as_ref().is_err_and(|error| error.kind() == ErrorKind::AddrInUse) {
                break;
            }
            std::thread::sleep(Duration::from_millis(10));
            bound = bind();
        }
        let listener = bound?;
        self.ports[node] = listener.local_addr()?.port();
        Ok(listener)
    }

    /// Starts the process of a node. A fork copies the locks that other threads hold at that moment, such as that of the
    /// panic hook, and nobody releases the copies. So a child that does not come to life is replaced.
    fn run(&mut self, node: usize, socket: &TcpListener, make: Make) -> io::Result<()> {
        let sign = node::sign_of_life(&self.disk(node));
        for seconds in [1, 1, 2, 4, 8, 16] {
            let _ = std::fs::remove_file(&sign);
            self.fork(node, socket.try_clone()?, make(node))?;
            let begin = Instant::now();
            while begin.elapsed() < Duration::from_secs(seconds) {
                if sign.exists() {
                    return Ok(());
                }
                std::thread::sleep(Duration::from_micros(200));
            }
            self.kill("", node);
        }
        Err(io::Error::other("a new process gives no sign of life; is the temporary folder full?"))
    }

    fn fork(&mut self, node: usize, socket: TcpListener, program: Node) -> io::Result<()> {
        let place = Place {
            node,
            name: self.names[node].clone(),
            ports: self.ports.clone(),
            disk: self.disk(node),
            began: self.began,
            parent: std::process::id(),
            secret: *self.secret,
        };
        Problem::clear(&place.disk);
        let (held, syncs) = ((hold_streams(), builds::lock()), self.syncs);
        let child = move || {
            drop(held);
            // SAFETY: the child never uses the inherited descriptors again. It exits without dropping their owners.
            unsafe { pillars_unix::close_all_but(&socket) };
            // SAFETY: the locks of the standard streams have been released, and the node holds no others.
            unsafe { pillars_unix::go_on_after_fork(|| node::run(program, socket, place, syncs)) };
        };
        // SAFETY: `child` needs no other thread. This thread holds the locks of the standard streams during the fork,
        // and the child releases them.
        self.running[node] = Some(unsafe { pillars_unix::fork(child) }?);
        Ok(())
    }

    pub fn nodes(&self) -> usize {
        self.names.len()
    }

    pub fn disk(&self, node: usize) -> PathBuf {
        self.folder.join(node.to_string())
    }

    #[track_caller]
    pub fn connect(&self, place: &str, node: usize) -> Result<Line, Unanswered> {
        self.check(place, node);
        self.running[node].ok_or(Unanswered::Down)?;
        Line::open(self.ports[node], Arc::downgrade(&self.secret))
    }

    #[track_caller]
    pub fn kill(&mut self, place: &str, node: usize) {
        self.check(place, node);
        if let Some(process) = self.running[node].take() {
            pillars_unix::send(process, pillars_unix::Signal::Kill);
            pillars_unix::wait_for(process);
        }
    }

    #[track_caller]
    pub fn restart(&mut self, place: &str, node: usize, make: Make) {
        self.kill(place, node);
        let started = self.listen(node).and_then(|listener| self.run(node, &listener, make));
        if let Err(error) = started {
            panic!("{place}: the process cannot be started: {error}");
        }
    }

    #[track_caller]
    pub fn problem(&self, place: &str, node: usize) -> Option<String> {
        self.check(place, node);
        self.diagnose(node).map(|problem| problem.text)
    }

    /// Why a node has stopped by itself, if it has.
    pub fn failure(&self, node: usize) -> Option<String> {
        self.diagnose(node).filter(|problem| problem.is_fatal).map(|problem| problem.text)
    }

    fn diagnose(&self, node: usize) -> Option<Problem> {
        // A node reports its problem before it ends, so this order misses none.
        let has_ended = self.running[node].is_some() && self.connect("", node).is_err();
        let reported = Problem::read(&self.disk(node));
        if !has_ended || reported.as_ref().is_some_and(|problem| problem.is_fatal) {
            return reported;
        }
        let text = format!(
            "{} has stopped without a panic: its stack has overflowed, it has called exit or \
             abort, or a signal has ended it",
            self.names[node]
        );
        Some(Problem { is_fatal: true, text })
    }

    /// The state of each node, with the names if the nodes have roles, and the problems if there are any.
    pub fn table(&self) -> Table {
        let nodes: Vec<usize> = (0..self.nodes()).collect();
        let problems: Vec<_> = nodes.iter().map(|node| self.diagnose(*node)).collect();
        let state = |node: &usize| match (self.running[*node], &problems[*node]) {
            (None, _) => "killed",
            (_, Some(Problem { is_fatal: true, .. })) => "stopped",
            _ => "running",
        };
        let mut table = Table::new("Processes on this machine").counts("node", &nodes);
        if nodes.iter().any(|node| self.names[*node] != format!("node {node}")) {
            table = table.texts("name", &self.names.iter().map(String::as_str).collect::<Vec<_>>());
        }
        table = table.texts("state", &nodes.iter().map(state).collect::<Vec<_>>());
        if problems.iter().any(Option::is_some) {
            let texts = problems.iter().map(|it| it.as_ref().map_or("", |problem| &problem.text));
            table = table.texts("problem", &texts.collect::<Vec<_>>());
        }
        table
    }

    #[track_caller]
    pub fn check(&self, place: &str, node: usize) {
        assert!(
            node < self.nodes(),
            "{place}: there is no node {node}; the nodes are numbered from 0 to {}",
            self.nodes() - 1
        );
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..self.nodes()).for_each(|node| self.kill("", node));
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}
