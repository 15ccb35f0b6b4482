//! The event loop of a node's process.
//!
//! It uses group commit. A round handles the events that are waiting, makes everything that they have synced durable
//! with one `fdatasync`, and then releases the outputs that followed the first sync, in order.

use super::log::Log;
use super::network::{Arrival, Caller, Peers, answer, listen};
use super::place::Place;
use super::watchdog::Watchdog;
use pillars_models::tools::actor::runtime::{Change, Event, Node, Output, Surroundings, Value};
use pillars_models::tools::cluster::Request;
use pillars_models::tools::sim::Rng;
use std::collections::BTreeMap;
use std::io;
use std::net::TcpListener;
use std::panic::{self, AssertUnwindSafe};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::{Duration, SystemTime};

/// The milliseconds for which a round handles arrivals, and then timers, so that neither starves the other.
const ROUND: f64 = 5.0;

/// The bytes of unsynced writes that stay in memory. More are written back, as from a page cache.
const UNSYNCED: usize = 1 << 20;

/// The size of the file beyond which a memory in stable storage replaces its earlier versions.
const VERSIONS: usize = 4 << 20;

/// The file that a node with this disk creates before it runs any handler.
pub fn sign_of_life(disk: &Path) -> PathBuf {
    disk.with_extension("started")
}

/// Runs a program until its process is killed or stops. `syncs` tells whether its disk waits for the device.
pub fn run(program: Node, listener: TcpListener, place: Place, syncs: bool) -> ! {
    let place = Arc::new(place);
    let (name, handlers) = (place.name.clone(), std::thread::current().id());
    panic::set_hook(Box::new(move |told| {
        if std::thread::current().id() != handlers {
            eprintln!("{name}: {told}");
        }
    }));
    let live = || {
        // Setting the hook and starting a thread take the locks that a fork may have copied.
        let sign = sign_of_life(&place.disk);
        let _ = std::thread::spawn(move || std::fs::write(sign, "")).join();
        let mut process = Process::recover(program, &place, syncs)?;
        process.live(&listen(listener, place.secret))
    };
    match panic::catch_unwind(AssertUnwindSafe(live)) {
        Ok(Err(error)) => place.stop(&format!("its disk has failed: {error}")),
        Err(payload) => {
            place.stop(&format!("a handler panicked: {}", crate::fault::payload_text(&*payload)))
        }
    }
}

struct Process {
    program: Node,
    place: Arc<Place>,
    around: Surroundings,
    watchdog: Watchdog,
    log: Log,
    peers: Peers,
    /// The clients that wait for an answer.
    callers: BTreeMap<Request, Caller>,
    /// The microsecond in which the last request arrived.
    last_request: usize,
    /// Whether outputs have to wait for the commit of this round.
    is_holding: bool,
    held: Vec<Output>,
    /// The number of unsynced changes that have been measured, and their size in bytes.
    unsynced: (usize, usize),
    /// The memory that is on the disk, if the node has stable storage.
    saved: Option<Vec<u8>>,
}

impl Process {
    fn recover(mut program: Node, place: &Arc<Place>, syncs: bool) -> io::Result<Self> {
        let watchdog = Watchdog::start(place.clone());
        let (log, found) = Log::open(&place.disk, syncs)?;
        if found.torn > 0 {
            place.warn(&format!("has dropped a torn tail of {} bytes from its disk", found.torn));
        }
        if !watchdog.watched(|| program.recover(found.records)) {
            place.stop("Data::read of its state rejects what Data::write wrote; use data!");
        }
        let mut around = Surroundings::default();
        let seed = u64::from(std::process::id());
        around.random = Some(Rng::new(seed, place.node as u64, "a real node"));
        Ok(Self {
            program,
            place: place.clone(),
            around,
            watchdog,
            log,
            peers: Peers::new(place.clone()),
            callers: BTreeMap::new(),
            last_request: place.began.elapsed().as_micros() as usize,
            is_holding: false,
            held: vec![],
            unsynced: (0, 0),
            saved: None,
        })
    }

    /// The monotonic clock, in milliseconds.
    fn now(&self) -> f64 {
        1e3 * self.place.began.elapsed().as_secs_f64()
    }

    fn live(&mut self, inbox: &Receiver<Arrival>) -> io::Result<std::convert::Infallible> {
        self.step(Event::Start);
        loop {
            self.commit()?;
            let due = self.program.next_timer().map_or(f64::INFINITY, |(_, time)| time);
            let wait = Duration::from_secs_f64((due - self.now()).clamp(0.0, 60e3) / 1e3);
            let mut next = inbox.recv_timeout(wait).ok();
            let begin = self.now();
            while let Some(arrival) = next {
                self.receive(arrival);
                next = if self.now() < begin + ROUND { inbox.try_recv().ok() } else { None };
            }
            let begin = self.now();
            while let Some((name, _)) = self.program.next_timer().filter(|(_, due)| *due <= begin) {
                self.step(Event::Timer(name));
                if self.now() >= begin + ROUND {
                    break;
                }
            }
        }
    }

    fn receive(&mut self, arrival: Arrival) {
        match arrival {
            Arrival::Message(from, message) => self.step(Event::Message(from, message)),
            Arrival::Request(caller, call) => {
                let request = self.new_request();
                self.callers.insert(request, caller);
                self.step(Event::Request(request, call));
            }
            Arrival::Answer(request, reply) => self.answer(request, reply.as_ref()),
            Arrival::Left(caller) => self.callers.retain(|_, other| !Arc::ptr_eq(other, &caller)),
        }
    }

    /// Each request gets a microsecond of its own on the monotonic clock. So numbers are unique across nodes and
    /// restarts, and rise with time as in a simulation.
    fn new_request(&mut self) -> Request {
        let last = self.last_request;
        while self.last_request == last {
            self.last_request = self.place.began.elapsed().as_micros() as usize;
        }
        Request::numbered(self.last_request * self.place.ports.len() + self.place.node)
    }

    /// Handles an event. Its syncs complete at once for the program, while this process holds back what follows them.
    fn step(&mut self, event: Event) {
        let wall = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        (self.around.now, self.around.wall) = (self.now(), 1e3 * wall.as_secs_f64());
        self.around.clear();
        self.is_holding |= self.program.has_stable_storage();
        let (mut next, mut outputs) = (Some(event), vec![]);
        while let Some(event) = next.take() {
            self.watchdog.watched(|| self.program.handle(event, &mut self.around, &mut outputs));
            for output in outputs.drain(..) {
                match output {
                    Output::Sync => {
                        self.sync();
                        next = Some(Event::Synced);
                    }
                    Output::Timer(..) => {}
                    _ if self.is_holding => self.held.push(output),
                    _ => self.release(&output),
                }
            }
        }
        let (measured, bytes) = &mut self.unsynced;
        *bytes += self.program.unsynced()[*measured..].iter().map(size).sum::<usize>();
        *measured = self.program.unsynced().len();
        if *bytes > UNSYNCED {
            self.sync();
        }
    }

    /// Adds the unsynced writes to the commit of this round.
    fn sync(&mut self) {
        self.program.take_changes().iter().for_each(|change| self.log.stage(change));
        (self.is_holding, self.unsynced) = (true, (0, 0));
    }

    fn commit(&mut self) -> io::Result<()> {
        if !std::mem::take(&mut self.is_holding) {
            return Ok(());
        }
        if self.program.has_stable_storage() {
            self.stage_memory();
        }
        self.log.commit()?;
        std::mem::take(&mut self.held).iter().for_each(|output| self.release(output));
        Ok(())
    }

    fn stage_memory(&mut self) {
        let mut memory = Vec::with_capacity(self.saved.as_ref().map_or(0, Vec::len));
        self.watchdog.watched(|| self.program.memory(&mut memory));
        if self.saved.as_ref() != Some(&memory) {
            let is_full = self.log.size() + memory.len() > VERSIONS;
            let record = Value::encoded(memory.clone(), None);
            let change =
                if is_full { Change::Rewrite(vec![record]) } else { Change::Append(record) };
            self.log.stage(&change);
            self.saved = Some(memory);
        }
    }

    fn release(&mut self, output: &Output) {
        let (request, reply) = match output {
            Output::Send(to, message) => return self.peers.send(*to, None, Some(message)),
            Output::Reply(request, reply) => (request, Some(reply)),
            Output::Refuse(request) => (request, None),
            Output::Timer(..) | Output::Sync => return,
        };
        self.answer(*request, reply);
    }

    /// Answers a client, through the node that has received its request.
    fn answer(&mut self, request: Request, reply: Option<&Value>) {
        let origin = request.number() % self.place.ports.len();
        if origin != self.place.node {
            self.peers.send(origin, Some(request), reply);
        } else if let Some(caller) = self.callers.remove(&request) {
            answer(&caller, reply);
        }
    }
}

/// The approximate size of a change in bytes, which is never 0.
fn size(change: &Change) -> usize {
    let of = |record: &Value| 8 + record.bytes().len();
    match change {
        Change::Append(record) => of(record),
        Change::Rewrite(records) => 8 + records.iter().map(of).sum::<usize>(),
    }
}
