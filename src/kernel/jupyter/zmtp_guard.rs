//! A proxy in front of the sockets. It accepts the connections of clients and forwards their bytes
//! to the socket library, which listens where only this process's user can connect. That library
//! sends to one subscriber after the other, and allocates as much memory as a frame announces. So
//! the proxy disconnects a client that does not read its messages, or that sends a frame that is
//! too long.
//!
//! The proxy also answers heartbeats, for which the socket library would close the connection, and
//! it distinguishes connections with the same identity, which the library does not.

use crate::client_identities::Names;
use crate::frames::{Frames, Reason, Seen};
use crate::peers;
use pillars_unix::{UnixListener, UnixStream};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc::{
    Receiver, Sender, UnboundedReceiver, UnboundedSender, channel, unbounded_channel,
};

/// How many bytes may wait for a client that does not read.
const WAITING: usize = 64 << 20;

/// How many answers to heartbeats may wait for a client.
const HEARTBEATS: usize = 16;

/// How long a listener pauses when it cannot accept a connection, perhaps because too many files are open.
const REST: Duration = Duration::from_millis(100);

/// The socket to which clients connect.
pub enum Listener {
    Tcp(TcpListener),
    Unix(UnixListener),
}

/// Accepts connections and forwards them to the socket at `inner`; never returns.
pub async fn serve(listener: Listener, name: &'static str, inner: PathBuf, names: Names) {
    let mut number = 0;
    loop {
        number += 1;
        let place = Place { name, inner: inner.clone(), names: names.clone(), number };
        let taken = match &listener {
            Listener::Tcp(listener) => listener.accept().await.map(|(stream, peer)| {
                tokio::spawn(admit(stream, peer, place));
            }),
            Listener::Unix(listener) => listener.accept().await.map(|(stream, _)| {
                tokio::spawn(pass(stream, place));
            }),
        };
        if let Err(error) = taken {
            log::warn!("cannot accept a connection on {name}: {error}");
            tokio::time::sleep(REST).await;
        }
    }
}

/// What identifies a connection.
struct Place {
    /// The name of the kernel's socket.
    name: &'static str,
    inner: PathBuf,
    names: Names,
    number: u64,
}

/// Forwards a connection over TCP, unless it belongs to another user of this machine.
async fn admit(client: TcpStream, peer: SocketAddr, place: Place) {
    let Ok(own) = client.local_addr() else { return };
    let check = tokio::task::spawn_blocking(move || peers::is_welcome(own, peer));
    if !check.await.unwrap_or(false) {
        return log::warn!("refused a client of {} that another user runs, at {peer}", place.name);
    }

    // The messages are short, and a client waits for each one.
    let _ = client.set_nodelay(true);
    pass(client, place).await;
}

/// Forwards one connection until either side closes it or the client is disconnected.
async fn pass(client: impl AsyncRead + AsyncWrite + Send + 'static, place: Place) {
    let Place { name, inner, names, number } = place;
    let socket = match UnixStream::connect(&inner).await {
        Ok(socket) => socket,
        Err(error) => {
            return log::warn!("cannot connect a client to {name}: {error}");
        }
    };
    let (from_client, to_client) = tokio::io::split(client);
    let (from_socket, to_socket) = socket.into_split();
    let waiting = Arc::new(AtomicUsize::new(0));
    let (queue, queued) = unbounded_channel();
    let (answer, answers) = channel(HEARTBEATS);
    let mut called = vec![];
    let told = |by: Vec<u8>| {
        names.came(&by, number);
        called = by;
    };
    let ended = tokio::select! {
        ended = inward(from_client, to_socket, answer, number, told) => ended,
        ended = gather(from_socket, queue, waiting.clone()) => ended,
        ended = outward(queued, answers, to_client, waiting) => ended,
    };
    names.left(&called, number);
    if let Err(reason) = ended {
        log::warn!("disconnected a client of {name}: {reason}");
    }
}

async fn inward(
    mut client: impl AsyncRead + Unpin,
    mut socket: impl AsyncWrite + Unpin,
    answer: Sender<Vec<u8>>,
    number: u64,
    mut told: impl FnMut(Vec<u8>),
) -> Result<(), Reason> {
    let (mut frames, mut buffer) = (Frames::numbered(number), vec![0; 1 << 16]);
    loop {
        let Ok(count @ 1..) = client.read(&mut buffer).await else { return Ok(()) };
        let seen = frames.pass(&buffer[..count])?;
        for pong in seen.pongs {
            // If the queue is full, the client has not read earlier answers and does not need this one.
            let _ = answer.try_send(pong);
        }
        if let Some(name) = seen.name.filter(|name| !name.is_empty()) {
            told(name);
        }
        if socket.write_all(&seen.rest).await.is_err() {
            return Ok(());
        }
    }
}

/// Reads from the socket without delay, so that the socket library never waits for this client.
async fn gather(
    mut socket: impl AsyncRead + Unpin,
    queue: UnboundedSender<Vec<u8>>,
    waiting: Arc<AtomicUsize>,
) -> Result<(), Reason> {
    let mut buffer = vec![0; 1 << 16];
    loop {
        let Ok(count @ 1..) = socket.read(&mut buffer).await else {
            // The rest of the queue must still be written.
            drop(queue);
            return std::future::pending().await;
        };
        if waiting.fetch_add(count, Ordering::Relaxed) > WAITING {
            return Err("it does not read its messages");
        }
        let _ = queue.send(buffer[..count].to_vec());
    }
}

/// Writes the queue to the client, with the answers to its heartbeats between the messages.
async fn outward(
    mut queued: UnboundedReceiver<Vec<u8>>,
    mut answers: Receiver<Vec<u8>>,
    mut client: impl AsyncWrite + Unpin,
    waiting: Arc<AtomicUsize>,
) -> Result<(), Reason> {
    let (mut frames, mut pongs) = (Frames::default(), vec![]);
    loop {
        let mut bytes = vec![];
        tokio::select! {
            biased;
            Some(pong) = answers.recv() => pongs.extend(pong),
            piece = queued.recv() => match piece {
                Some(piece) => bytes = piece,
                None => break,
            },
        }
        waiting.fetch_sub(bytes.len(), Ordering::Relaxed);
        let between = frames.is_between().then_some(0);
        let Seen { mut rest, boundary, .. } = frames.pass(&bytes)?;
        if !pongs.is_empty()
            && let Some(at) = between.or(boundary)
        {
            rest.splice(at..at, pongs.drain(..));
        }
        if client.write_all(&rest).await.is_err() {
            return Ok(());
        }
    }
    let _ = client.flush().await;
    Ok(())
}
