//! A kernel for one notebook, and the client that talks to it.

use std::ffi::OsString;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail};
use jupyter_protocol::{ConnectionInfo, ExecuteRequest, Transport};
use pillars_jupyter::{Client, Incoming, Message, SocketFolder};
use pillars_prebuild::data_dir;
use serde_json::{Value, json};
use tokio::process::{Child, Command};
use tokio::time::{Instant, sleep_until, timeout};

use crate::files::hint;

/// The environment variable with the process id of `pillars run`, for the kernels that it starts.
pub const RUNNER: &str = "PILLARS_RUNNER";

/// How long to wait for a new kernel. It usually answers within a second, but a machine under load is slower.
const START: Duration = Duration::from_secs(60);

/// How long to wait for the idle status after a reply, and for the end of an interrupted cell.
const GRACE: Duration = Duration::from_secs(10);

/// The file beside the connection file in which sweeps note the stored points that they reuse.
const REUSED: &str = "reused";

/// A running kernel, which is killed when this value is dropped.
pub struct Session {
    child: Child,
    client: Client,
    /// The kernel's `language_info`.
    pub language: Value,
    runtime: RuntimeDir,
    _sockets: SocketFolder,
}

/// How a cell ended.
#[derive(Debug, PartialEq)]
pub enum Ending {
    /// Without an error.
    Fine,
    /// With an error: the content of the kernel's reply.
    Failed(Value),
    /// The cell ran longer than its time limit.
    Late,
    /// The kernel exited; the text has its exit status.
    Died(String),
}

impl Session {
    /// Starts a kernel in the folder `dir`, with these environment variables, and waits until it answers
    /// and its outputs arrive.
    pub async fn start(dir: &Path, variables: &[(&str, OsString)]) -> Result<Self> {
        let (runtime, sockets) = (RuntimeDir::create()?, SocketFolder::create()?);
        let connection = connection(&sockets);
        let file = runtime.write(&connection)?;
        let mut child = spawn(&file, dir, variables)?;
        tokio::select! {
            connected = timeout(START, Client::connect(&connection)) => {
                let client = connected.context("the kernel does not answer: run `pillars doctor`")??;
                let mut session = Self { child, client, language: Value::Null, runtime, _sockets: sockets };
                session.greet().await?;
                Ok(session)
            }
            status = child.wait() => bail!("the kernel ended during startup ({}): run `pillars doctor`", ended(status)),
        }
    }

    /// Requests kernel_info until both the reply and the idle status arrive. Before that, the first outputs
    /// of a cell could be missed.
    async fn greet(&mut self) -> Result<()> {
        let deadline = Instant::now() + START;
        while Instant::now() < deadline {
            let request = self.client.request("kernel_info_request", json!({})).await?;
            let (mut replied, mut idle) = (false, false);
            let retry = Instant::now() + Duration::from_secs(1);
            while !(replied && idle) {
                tokio::select! {
                    incoming = self.client.incoming.recv() => match incoming {
                        Some(Incoming::Reply(message)) if message.answers(&request) => {
                            replied = true;
                            self.language = Value::Object(message.content)["language_info"].take();
                        }
                        Some(Incoming::Published(message)) => idle |= message.answers(&request) && is_idle(&message),
                        Some(_) => {}
                        None => bail!("the kernel closed its sockets during startup: run `pillars doctor`"),
                    },
                    () = sleep_until(retry) => break,
                    status = self.child.wait() => bail!("the kernel ended during startup ({}): run `pillars doctor`", ended(status)),
                }
            }
            if replied && idle {
                return Ok(());
            }
        }
        bail!("the kernel does not answer within {} s: run `pillars doctor`", START.as_secs())
    }

    /// Runs a cell, and calls `publish` with the type and the content of each message that it publishes.
    pub async fn execute(
        &mut self,
        code: &str,
        limit: Option<Duration>,
        publish: &mut dyn FnMut(&str, &Value),
    ) -> Result<Ending> {
        let content = json!(ExecuteRequest::new(code.to_owned()));
        let request = self.client.request("execute_request", content).await?;
        let mut publish = |mut message: Message| {
            let content = Value::Object(std::mem::take(&mut message.content));
            publish(message.kind(), &content);
        };
        let mut deadline = limit.map(|limit| Instant::now() + limit);
        let (mut reply, mut idle, mut late) = (None, false, false);
        while !(reply.is_some() && idle) {
            tokio::select! {
                biased;
                incoming = self.client.incoming.recv() => match incoming {
                    Some(Incoming::Published(message)) if message.answers(&request) => {
                        idle |= is_idle(&message);
                        publish(message);
                    }
                    Some(Incoming::Reply(message)) if message.answers(&request) => {
                        reply = Some(Value::Object(message.content));
                        deadline = Some(Instant::now() + GRACE);
                    }
                    Some(_) => {}
                    None => return Ok(Ending::Died(ended(self.child.wait().await))),
                },
                status = self.child.wait() => {
                    let last = std::iter::from_fn(|| self.client.incoming.try_recv().ok());
                    for incoming in last {
                        if let Incoming::Published(message) = incoming && message.answers(&request) {
                            publish(message);
                        }
                    }
                    return Ok(Ending::Died(ended(status)));
                }
                () = passed(deadline) => {
                    if reply.is_some() || late {
                        break;
                    }
                    late = true;
                    deadline = Some(Instant::now() + GRACE);
                    self.client.control("interrupt_request", json!({})).await?;
                }
            }
        }
        if late {
            return Ok(Ending::Late);
        }
        let reply = reply.unwrap_or_default();
        Ok(if reply["status"] == "ok" { Ending::Fine } else { Ending::Failed(reply) })
    }

    /// What sweeps have noted about the stored points that they reused.
    pub fn notes_of_sweeps(&self) -> String {
        fs::read_to_string(self.runtime.0.join(REUSED)).unwrap_or_default()
    }

    /// Shuts the kernel down, and kills it if it does not end in time.
    pub async fn close(mut self) {
        let asked = self.client.control("shutdown_request", json!({"restart": false})).await;
        if asked.is_ok() && timeout(GRACE, self.child.wait()).await.is_ok() {
            return;
        }
        drop(self);
    }
}

impl Drop for Session {
    /// Kills the kernel and the process that runs its cells, which might not notice the kernel's end.
    fn drop(&mut self) {
        if let Some(leader) = self.child.id() {
            pillars_unix::end_group(leader);
        }
    }
}

fn spawn(file: &Path, dir: &Path, variables: &[(&str, OsString)]) -> Result<Child> {
    let program = std::env::current_exe().context("cannot find the path of this program")?;
    let mut command = Command::new(&program);
    command.args(["kernel", "--connection-file"]).arg(file).current_dir(dir);
    // The kernel has its own process group, so that Ctrl-C does not end it before the outputs are saved.
    command.stdin(Stdio::null()).stdout(Stdio::null()).process_group(0).kill_on_drop(true);
    command.envs(variables.iter().cloned());
    command.env("PILLARS_REUSED", file.with_file_name(REUSED));
    command.env(RUNNER, std::process::id().to_string());
    command.spawn().with_context(|| format!("cannot start the kernel {}", program.display()))
}

/// The path of each socket is `ip`, a hyphen and the number of its port.
fn connection(sockets: &SocketFolder) -> ConnectionInfo {
    ConnectionInfo {
        ip: sockets.path().join("kernel").display().to_string(),
        transport: Transport::IPC,
        shell_port: 1,
        iopub_port: 2,
        stdin_port: 3,
        control_port: 4,
        hb_port: 5,
        key: uuid::Uuid::new_v4().to_string(),
        signature_scheme: "hmac-sha256".to_owned(),
        kernel_name: Some(crate::setup::kernel_spec::DEFAULT_NAME.to_owned()),
    }
}

/// A folder that only this user can read; it is removed when this value is dropped.
pub struct RuntimeDir(pub PathBuf);

impl RuntimeDir {
    pub fn create() -> Result<Self> {
        let dir = data_dir()?.join("runtime").join(uuid::Uuid::new_v4().to_string());
        let made = pillars_unix::create_private_folder(&dir);
        made.map_err(|error| anyhow!("cannot create {}: {error}{}", dir.display(), hint(&error)))?;
        Ok(Self(dir))
    }

    fn write(&self, connection: &ConnectionInfo) -> Result<PathBuf> {
        let path = self.0.join("connection.json");
        let text = serde_json::to_vec(connection)?;
        let mut options = fs::OpenOptions::new();
        let opened = pillars_unix::private(options.write(true).create_new(true)).open(&path);
        let written = opened.and_then(|mut file| file.write_all(&text));
        written
            .map_err(|error| anyhow!("cannot write {}: {error}{}", path.display(), hint(&error)))?;
        Ok(path)
    }
}

impl Drop for RuntimeDir {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// The error of a cell that took too long, in the form of the kernel's errors.
pub fn late(limit: Duration) -> Value {
    let said = format!(
        "the cell ran longer than {} s and was stopped; allow more time with --timeout",
        limit.as_secs_f64()
    );
    json!({"ename": "Timeout", "evalue": said, "traceback": [format!("Timeout: {said}")]})
}

/// The error of a cell during which the kernel ended, in the form of the kernel's errors.
pub fn died(how: &str) -> Value {
    let said = format!("the kernel ended while the cell ran ({how})");
    json!({"ename": "Crashed", "evalue": said, "traceback": [format!("Crashed: {said}")]})
}

fn is_idle(message: &Message) -> bool {
    message.kind() == "status" && message.text("execution_state") == "idle"
}

async fn passed(deadline: Option<Instant>) {
    match deadline {
        Some(deadline) => sleep_until(deadline).await,
        None => std::future::pending().await,
    }
}

fn ended(status: std::io::Result<ExitStatus>) -> String {
    status.map_or_else(|error| error.to_string(), |status| status.to_string())
}
