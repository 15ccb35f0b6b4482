//! A relay between the clients of a port and that port, in which faults of the network are made.

use super::ports::address;
use super::waiting::{locked, milliseconds};
use pillars_models::tools::doubt::unused;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::{Read as _, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, sync_channel};
use std::sync::{Arc, Condvar, Mutex, PoisonError, Weak};
use std::thread;
use std::time::{Duration, Instant};

/// The bytes at the start of a connection in which [`Relay::cut_matching`] looks.
const HEAD: usize = 1024;

/// The pieces, of at most 16 kB, that are under way in one direction. Beyond them the sender must wait.
const UNDER_WAY: usize = 1024;

/// A port that passes its TCP connections on to another port. Give a client the relay's port in place of
/// the server's, and you can cut and delay the link between them.
///
/// A cut link holds its bytes back, in both directions, and delivers them when it is healed. That is what
/// TCP makes of a short partition. Connections end when the relay is dropped.
///
/// ```
/// # use pillars::real::*;
/// let relay = Relay::to(free_port());
/// relay.cut();
/// assert_eq!(exchange(relay.port(), "anybody there?", 50.0), None);
/// ```
#[derive(Debug)]
pub struct Relay {
    port: u16,
    link: Arc<Link>,
}

#[derive(Debug, Default)]
struct Link {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    /// A connection is cut if its head contains one of these texts.
    cuts: Vec<String>,
    /// Those of the texts that no connection has matched yet.
    unmatched: Vec<String>,
    delay: Duration,
    is_closed: bool,
    /// The open connections, by their numbers.
    open: BTreeMap<usize, Arc<Connection>>,
}

#[derive(Debug)]
struct Connection {
    client: TcpStream,
    server: TcpStream,
    /// The first bytes that the client has sent.
    head: Mutex<Vec<u8>>,
}

/// Some bytes, with the time at which they are due. No bytes stand for the end of the stream.
type Piece = (Instant, Vec<u8>);

impl Relay {
    /// Starts a relay to a port of this machine, at which nothing need listen yet.
    ///
    /// # Panics
    /// If no port can be opened.
    #[track_caller]
    pub fn to(target: u16) -> Self {
        let opened = TcpListener::bind(address(0)).and_then(|it| Ok((it.local_addr()?.port(), it)));
        let (port, door) = match opened {
            Ok(opened) => opened,
            Err(error) => panic!("Relay::to: no port of 127.0.0.1 can be opened: {error}"),
        };
        let link = Arc::new(Link::default());
        LINKS.with_borrow_mut(|links| {
            links.retain(|link| link.strong_count() > 0);
            links.push(Arc::downgrade(&link));
        });
        let shared = link.clone();
        thread::spawn(move || shared.accept(&door, target));
        Self { port, link }
    }

    /// The port to which clients connect.
    pub fn port(&self) -> u16 {
        self.port
    }

    /// Cuts all connections, those that begin later too.
    pub fn cut(&self) {
        self.cut_matching("");
    }

    /// Cuts the connections in whose first kilobyte the client has sent this text. If several nodes call
    /// the same address, that tells them apart, since each usually introduces itself. If no
    /// connection has matched when the cut or a recording ends, the cell says so.
    pub fn cut_matching(&self, text: &str) {
        self.link.change(|state| {
            state.cuts.push(text.to_owned());
            state.unmatched.push(text.to_owned());
            state.note_matches();
        });
    }

    /// Delays all bytes from now on by this many milliseconds, in each direction.
    ///
    /// # Panics
    /// If the time is negative, or more than a day.
    #[track_caller]
    pub fn delay(&self, time: f64) {
        let delay = milliseconds("Relay::delay", time);
        self.link.change(|state| state.delay = delay);
    }

    /// Ends all cuts. A delay stays until `delay(0.0)`.
    pub fn heal(&self) {
        self.link.change(|state| {
            state.cuts.clear();
            state.report_unmatched();
        });
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.link.change(|state| {
            state.is_closed = true;
            state.report_unmatched();
            state.open.values().for_each(|connection| connection.close());
        });
        // This wakes the thread that waits for a client.
        let _ = TcpStream::connect_timeout(&address(self.port), Duration::from_secs(1));
    }
}

thread_local! {
    /// The links of the relays that this thread has started.
    static LINKS: RefCell<Vec<Weak<Link>>> = const { RefCell::new(vec![]) };
}

/// Raises a doubt for each cut that has matched no connection so far.
pub(super) fn report_unmatched() {
    for link in LINKS.with_borrow(Clone::clone).iter().filter_map(Weak::upgrade) {
        locked(&link.state).report_unmatched();
    }
}

impl State {
    fn note_matches(&mut self) {
        self.unmatched
            .retain(|text| !self.open.values().any(|it| it.is_cut_by(std::slice::from_ref(text))));
    }

    fn report_unmatched(&mut self) {
        for text in self.unmatched.drain(..) {
            unused(&match text.as_str() {
                "" => "A cut has met no connection; give the clients the port of the relay."
                    .to_owned(),
                text => format!(
                    "`cut_matching({text:?})` has matched no connection, so nothing was cut; give a text that the \
                     client sends in its first kilobyte."
                ),
            });
        }
    }
}

impl Connection {
    fn close(&self) {
        let _ = (self.client.shutdown(Shutdown::Both), self.server.shutdown(Shutdown::Both));
    }

    fn is_cut_by(&self, cuts: &[String]) -> bool {
        cuts.iter().any(|cut| String::from_utf8_lossy(&locked(&self.head)).contains(cut))
    }
}

impl Link {
    fn change(&self, change: impl FnOnce(&mut State)) {
        change(&mut locked(&self.state));
        self.changed.notify_all();
    }

    fn accept(self: Arc<Self>, door: &TcpListener, target: u16) {
        for (number, client) in door.incoming().enumerate() {
            if locked(&self.state).is_closed {
                return;
            }
            let link = self.clone();
            match client {
                Ok(client) => drop(thread::spawn(move || link.serve(number, client, target))),
                // There may be no descriptor left, until a connection ends.
                Err(_) => thread::sleep(Duration::from_millis(10)),
            }
        }
    }

    fn serve(&self, number: usize, client: TcpStream, target: u16) {
        locked(&self.state).unmatched.retain(|text| !text.is_empty());
        // Across a cut, a client does not even learn that the server is down.
        let is_all_cut =
            |state: &mut State| !state.is_closed && state.cuts.contains(&String::new());
        drop(self.changed.wait_while(locked(&self.state), is_all_cut));
        let Ok(server) = TcpStream::connect(address(target)) else { return };
        let _ = (client.set_nodelay(true), server.set_nodelay(true));
        let connection = Arc::new(Connection { client, server, head: Mutex::default() });
        self.change(|state| match state.is_closed {
            true => connection.close(),
            false => drop(state.open.insert(number, connection.clone())),
        });
        thread::scope(|scope| {
            scope.spawn(|| self.carry(&connection, true));
            self.carry(&connection, false);
        });
        locked(&self.state).open.remove(&number);
    }

    /// Carries one direction. One thread reads and another delivers, so a delay costs no throughput.
    fn carry(&self, connection: &Connection, is_from_client: bool) {
        let Connection { client, server, head } = connection;
        let (mut from, to) = if is_from_client { (client, server) } else { (server, client) };
        let (sender, pieces) = sync_channel(UNDER_WAY);
        thread::scope(|scope| {
            scope.spawn(move || self.deliver(connection, &pieces, to));
            let mut bytes = [0; 16_384];
            loop {
                let count = match from.read(&mut bytes) {
                    Err(error) if error.kind() == std::io::ErrorKind::Interrupted => continue,
                    read => read.unwrap_or(0),
                };
                if is_from_client {
                    let mut head = locked(head);
                    let room = HEAD - head.len();
                    head.extend(&bytes[..count.min(room)]);
                }
                let mut state = locked(&self.state);
                state.note_matches();
                let due = Instant::now() + state.delay;
                drop(state);
                if sender.send((due, bytes[..count].to_vec())).is_err() || count == 0 {
                    break;
                }
            }
        });
    }

    fn deliver(&self, connection: &Connection, pieces: &Receiver<Piece>, mut to: &TcpStream) {
        for (due, bytes) in pieces {
            let delay = due.saturating_duration_since(Instant::now());
            let waited =
                self.changed.wait_timeout_while(locked(&self.state), delay, |it| !it.is_closed);
            let (state, _) = waited.unwrap_or_else(PoisonError::into_inner);
            let is_held = |state: &mut State| !state.is_closed && connection.is_cut_by(&state.cuts);
            drop(self.changed.wait_while(state, is_held));
            if bytes.is_empty() {
                let _ = to.shutdown(Shutdown::Write);
                return;
            }
            if to.write_all(&bytes).is_err() {
                return connection.close();
            }
        }
    }
}
