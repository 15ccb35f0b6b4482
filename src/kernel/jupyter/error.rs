//! Errors between a client and the kernel.

use std::path::PathBuf;

/// Why a message is logged and dropped. Such an error never ends the kernel.
#[derive(Debug, thiserror::Error)]
pub enum WireError {
    /// No `<IDS|MSG>` frame.
    #[error("no <IDS|MSG> delimiter")]
    Delimiter,
    /// Some of the five frames after the delimiter, a signature and four parts, are missing.
    #[error("{0} frames after the delimiter, 5 or more are needed")]
    Short(usize),
    /// The message was not signed with the connection's key.
    #[error("wrong signature")]
    Signature,
    /// The signature was seen before: the message is a replay.
    #[error("its signature has already been used")]
    Replay,
    /// A part is not a JSON object, or a header has no type.
    #[error("{0} is not a JSON object with the required fields")]
    Part(&'static str),
    /// HMAC does not accept the key.
    #[error("the connection file's `key` cannot be used to sign messages")]
    Key,
    /// A signature scheme other than HMAC with SHA-2.
    #[error(
        "the connection file asks for the signature scheme `{0}`; the kernel supports `hmac-sha224`, `hmac-sha256`, `hmac-sha384` and `hmac-sha512`"
    )]
    Scheme(String),
}

/// Why the kernel could not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The connection file cannot be read.
    #[error(
        "the connection file {path} cannot be read ({source}); start the kernel from Jupyter, which \
         writes this file, or give the path of an existing one"
    )]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// The operating system's reason.
        source: std::io::Error,
    },
    /// The connection file is not valid.
    #[error(
        "the connection file {path} is not valid ({source}); it must be a \
         JSON object with ip, transport, key, signature_scheme and the five ports shell_port, \
         iopub_port, stdin_port, control_port and hb_port"
    )]
    Malformed {
        /// The file.
        path: PathBuf,
        /// The parser's reason.
        source: serde_json::Error,
    },
    /// The connection file has keys for CurveZMQ.
    #[error(
        "the connection file {0} asks for encryption with CurveZMQ, which this kernel does not support; \
         turn off Jupyter's `transport_encryption`, and use `--KernelManager.transport=ipc` to keep other users out"
    )]
    Encrypted(PathBuf),
    /// There is no place for Unix sockets.
    #[error(
        "no folder for the kernel's sockets can be created ({0}); set TMPDIR to a writable folder \
         whose absolute path has at most 60 bytes"
    )]
    Folder(#[source] std::io::Error),
    /// A socket cannot listen at its address.
    #[error(
        "the {socket} socket cannot be opened at {address} ({reason}); if another program uses \
         the port, start the kernel again with other ports"
    )]
    Bind {
        /// Which of the five sockets.
        socket: &'static str,
        /// Its address.
        address: String,
        /// The operating system's reason.
        reason: String,
    },
    /// The key or the scheme cannot be used.
    #[error(transparent)]
    Wire(#[from] WireError),
    /// Threads or the runtime cannot be started.
    #[error("the kernel's threads cannot be started: {0}")]
    Runtime(#[source] std::io::Error),
}
