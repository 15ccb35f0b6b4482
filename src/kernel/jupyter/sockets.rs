//! The kernel's five sockets. The socket library listens in a private folder; clients connect to `zmtp_guard`.

use crate::client_identities::Names;
use crate::error::StartError;
use crate::socket_folder::SocketFolder;
use crate::zmtp_guard::{self, Listener};
use bytes::Bytes;
use jupyter_protocol::{ConnectionInfo, Transport};
use pillars_unix::UnixListener;
use std::path::Path;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use zeromq::{
    RepSocket, RouterRecvHalf, RouterSendHalf, RouterSocket, Socket, SocketRecv, SocketSend,
    XPubSocket, ZmqMessage, ZmqResult,
};

/// How many times, and at what interval, sending is retried for a client that has just connected.
const TRIES: u32 = 10;
const SOON: Duration = Duration::from_millis(10);

/// The frames of a message.
pub type Frames = Vec<Bytes>;

/// A ROUTER socket: requests come in, replies go out in the order they are sent.
pub struct Requests {
    incoming: RouterRecvHalf,
    names: Names,
    /// The queue of replies, which a task sends.
    pub replies: UnboundedSender<Frames>,
}

impl Requests {
    /// Waits for the next message. Malformed frames are logged and skipped.
    pub async fn receive(&mut self) -> Frames {
        loop {
            match self.incoming.recv().await {
                Ok(message) => {
                    let mut frames = message.into_vec();
                    if let Some(name) = frames.first_mut() {
                        *name = self.names.outer(name);
                    }
                    return frames;
                }
                Err(error) => dropped(&error).await,
            }
        }
    }
}

/// The bound sockets, except for the heartbeat, which runs as a task of its own.
pub struct Sockets {
    /// Requests about code.
    pub shell: Requests,
    /// Requests that must not wait for code.
    pub control: Requests,
    /// Requests for input from the user, and the answers.
    pub stdin: Requests,
    /// Everything that all clients see.
    pub iopub: Publisher,
    /// The folder with the inner sockets. It is removed when this value is dropped.
    pub folder: SocketFolder,
}

/// Binds all five and serves the heartbeat. Must be called inside a runtime.
pub async fn bind(info: &ConnectionInfo) -> Result<Sockets, StartError> {
    let folder = SocketFolder::create()?;
    let at = folder.path();
    let mut heartbeat = RepSocket::new();
    bind_one(&mut heartbeat, "heartbeat", info, info.hb_port, at).await?;
    let mut iopub = XPubSocket::new();
    bind_one(&mut iopub, "iopub", info, info.iopub_port, at).await?;
    let sockets = Sockets {
        shell: requests("shell", info, info.shell_port, at).await?,
        control: requests("control", info, info.control_port, at).await?,
        stdin: requests("stdin", info, info.stdin_port, at).await?,
        iopub: Publisher(iopub),
        folder,
    };
    tokio::spawn(echo(heartbeat));
    Ok(sockets)
}

async fn requests(
    name: &'static str,
    info: &ConnectionInfo,
    port: u16,
    folder: &Path,
) -> Result<Requests, StartError> {
    let mut socket = RouterSocket::new();
    let names = bind_one(&mut socket, name, info, port, folder).await?;
    let (mut outgoing, incoming) = socket.split();
    let (replies, mut queue) = unbounded_channel::<Frames>();
    let latest = names.clone();
    tokio::spawn(async move {
        while let Some(frames) = queue.recv().await {
            if let Err(error) = send(&mut outgoing, frames, &latest).await {
                // The client has disconnected.
                log::warn!("cannot send a reply on {name}: {error}");
            }
        }
    });
    Ok(Requests { incoming, names, replies })
}

/// Sends to the latest connection with the client's identity, which the socket library may not
/// know yet.
async fn send(socket: &mut RouterSendHalf, frames: Frames, latest: &Names) -> ZmqResult<()> {
    for tries in 0.. {
        let mut frames = frames.clone();
        let inner = frames.first().and_then(|name| latest.inner(name));
        let is_there = inner.is_some() && tries < TRIES;
        if let (Some(name), Some(inner)) = (frames.first_mut(), inner) {
            *name = inner;
        }
        let Ok(message) = ZmqMessage::try_from(frames) else { break };
        match socket.send(message).await {
            Err(_) if is_there => tokio::time::sleep(SOON).await,
            sent => return sent,
        }
    }
    Ok(())
}

/// Binds a socket in the private folder, and starts the proxy at the address that the connection file gives.
async fn bind_one<S: Socket>(
    socket: &mut S,
    name: &'static str,
    info: &ConnectionInfo,
    port: u16,
    folder: &Path,
) -> Result<Names, StartError> {
    let inner = folder.join(name);
    let (address, listener) = match info.transport {
        Transport::TCP => {
            let ip = if info.ip == "*" { "0.0.0.0" } else { &info.ip };
            let listener = TcpListener::bind((ip, port)).await;
            (format!("tcp://{ip}:{port}"), listener.map(Listener::Tcp))
        }
        Transport::IPC => {
            let path = format!("{}-{port}", info.ip);
            (format!("ipc://{path}"), listen(Path::new(&path)).map(Listener::Unix))
        }
    };
    let failed = |reason: String| StartError::Bind { socket: name, address, reason };
    let listener = match listener {
        Ok(listener) => listener,
        Err(error) => return Err(failed(error.to_string())),
    };
    match socket.bind(&format!("ipc://{}", inner.display())).await {
        Ok(_) => {}
        Err(error) => return Err(failed(error.to_string())),
    }
    let names = Names::default();
    tokio::spawn(zmtp_guard::serve(listener, name, inner, names.clone()));
    Ok(names)
}

/// Binds a Unix socket to which only its owner may connect.
fn listen(path: &Path) -> std::io::Result<UnixListener> {
    // A stale socket file of a crashed kernel would make the bind fail.
    let _ = std::fs::remove_file(path);
    let listener = UnixListener::bind(path)?;
    pillars_unix::make_private(path)?;
    Ok(listener)
}

/// The heartbeat: every message goes back as it came.
async fn echo(mut socket: RepSocket) {
    loop {
        match socket.recv().await {
            Ok(message) => {
                let _ = socket.send(message).await;
            }
            Err(error) => dropped(&error).await,
        }
    }
}

/// An event in the publisher's loop.
pub enum Event<T> {
    /// A client has subscribed to this topic.
    Subscribed(Bytes),
    /// Something to publish, or the end of the queue.
    Queued(Option<T>),
}

/// The XPUB socket of iopub.
pub struct Publisher(XPubSocket);

impl Publisher {
    /// A new subscription or the next item of `queue`, whichever is first.
    pub async fn next<T>(&mut self, queue: &mut UnboundedReceiver<T>) -> Event<T> {
        loop {
            tokio::select! {
                biased;
                message = self.0.recv() => match message {
                    Ok(message) => {
                        if let Some(frame) = message.get(0) && frame.first() == Some(&1) {
                            return Event::Subscribed(frame.slice(1..));
                        }
                    }
                    Err(error) => dropped(&error).await,
                },
                item = queue.recv() => return Event::Queued(item),
            }
        }
    }

    /// Sends to all subscribers.
    pub async fn publish(&mut self, frames: Frames) {
        if let Ok(message) = ZmqMessage::try_from(frames)
            && let Err(error) = self.0.send(message).await
        {
            log::warn!("cannot send a message on iopub: {error}");
        }
    }
}

async fn dropped(error: &zeromq::ZmqError) {
    log::warn!("dropped a message: {error}");
    tokio::task::yield_now().await;
}
