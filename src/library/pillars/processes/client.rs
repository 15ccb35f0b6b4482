//! The client's side of a connection to a node.

use super::frames::{Hello, frame, receive};
use super::network::{connect, is_open};
use pillars_models::tools::consistency::Specification;
use pillars_models::tools::data::Data;
use std::fmt;
use std::io::{BufReader, Write as _};
use std::marker::PhantomData;
use std::net::TcpStream;
use std::sync::Weak;
use std::time::Duration;

/// Why a client got no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unanswered {
    /// The node is down: it does not accept connections.
    Down,
    /// The node refused the request, which had no effect.
    Refused,
    /// No response came within a second, or the node ended first. The request may have taken effect
    /// or not.
    TimedOut,
}

impl fmt::Display for Unanswered {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(match self {
            Self::Down => "the node is down",
            Self::Refused => "the replica has refused the request",
            Self::TimedOut => "no answer came within a second",
        })
    }
}

impl std::error::Error for Unanswered {}

const TIMEOUT: Duration = Duration::from_secs(1);

/// A connection to a node, without the types of the requests.
pub struct Line {
    port: u16,
    /// The secret of the cluster, for as long as that exists.
    secret: Weak<u64>,
    /// The stream, unless an answer to an earlier request may still arrive on it.
    stream: Option<BufReader<TcpStream>>,
    timeout: Duration,
}

impl Line {
    pub fn open(port: u16, secret: Weak<u64>) -> Result<Self, Unanswered> {
        let mut line = Self { port, secret, stream: None, timeout: TIMEOUT };
        line.stream = Some(line.connect().ok_or(Unanswered::Down)?);
        Ok(line)
    }

    /// A connection that waits so long for a response.
    pub fn patient(self, timeout: Duration) -> Self {
        Self { stream: None, timeout, ..self }
    }

    fn connect(&self) -> Option<BufReader<TcpStream>> {
        let stream = connect(self.port, Hello { secret: *self.secret.upgrade()?, from: None })?;
        stream.set_read_timeout(Some(self.timeout)).ok()?;
        stream.set_write_timeout(Some(self.timeout)).ok()?;
        Some(BufReader::new(stream))
    }

    /// Sends the call that `call` encodes, and returns the encoded reply.
    pub fn exchange(&mut self, call: &dyn Fn(&mut Vec<u8>)) -> Result<Vec<u8>, Unanswered> {
        let kept = self.stream.take().filter(|stream| is_open(stream.get_ref()));
        let mut stream = kept.or_else(|| self.connect()).ok_or(Unanswered::Down)?;
        let mut request = Vec::with_capacity(64);
        frame(&mut request, call);
        stream.get_mut().write_all(&request).map_err(|_| Unanswered::Down)?;
        let answer = receive(&mut stream).map_err(|_| Unanswered::TimedOut)?;
        self.stream = Some(stream);
        match answer.split_first() {
            Some((1, reply)) => Ok(reply.to_vec()),
            _ => Err(Unanswered::Refused),
        }
    }

    pub fn ask<Reply: Data>(&mut self, call: &impl Data) -> Result<Reply, Unanswered> {
        self.exchange(&|out| call.write(out)).map(|reply| decoded(&reply))
    }
}

/// A client with a connection to one node of a system with the object `O`, made by
/// `Deployment::client`. It can be moved to another thread.
pub struct Connection<O> {
    pub(super) line: Line,
    pub(super) of: PhantomData<fn() -> O>,
}

impl<O: Specification<Call: Data, Reply: Data>> Connection<O> {
    /// Sends a request and waits for the response for at most one second. After a timeout or a restart
    /// of the node it connects anew, so a late response is never taken for that of another request.
    ///
    /// # Errors
    /// If there is no response.
    pub fn ask(&mut self, call: O::Call) -> Result<O::Reply, Unanswered> {
        self.line.ask(&call)
    }
}

#[track_caller]
fn decoded<T: Data>(mut bytes: &[u8]) -> T {
    let Some(value) = T::read(&mut bytes) else {
        let name = std::any::type_name::<T>();
        panic!("Data::read of {name} rejects what Data::write wrote; use data!")
    };
    value
}
