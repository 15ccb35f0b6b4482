//! Classifies variables by their types. The kernel and `pillars export` both decide by these tables.

mod library;

use crate::parse::{MethodCall, has_word, words};
pub use library::{EXTENSIBLE, Extensible, LIBRARY_CODE, LIBRARY_DATA, LIBRARY_INSTANCES};

/// A kind of guard: a value that holds a lock, or a borrow of a `RefCell`.
pub struct Guard {
    /// The name of its type.
    pub name: &'static str,
    /// The method of the lock that makes it.
    pub made_by: &'static str,
    /// The calls of the lock's methods that block or panic while it lives.
    blocks: &'static [&'static str],
}

/// The guards of the standard library.
pub const GUARDS: [Guard; 5] = [
    Guard { name: "MutexGuard", made_by: "lock", blocks: &["lock()", "try_lock().unwrap()"] },
    Guard {
        name: "RwLockWriteGuard",
        made_by: "write",
        blocks: &["read()", "write()", "try_read().unwrap()", "try_write().unwrap()"],
    },
    Guard {
        name: "RwLockReadGuard",
        made_by: "read",
        blocks: &["write()", "try_write().unwrap()"],
    },
    Guard {
        name: "RefMut",
        made_by: "borrow_mut",
        blocks: &["borrow()", "borrow_mut()", "replace(..)", "swap(..)", "take()"],
    },
    Guard {
        name: "Ref",
        made_by: "borrow",
        blocks: &["borrow_mut()", "replace(..)", "swap(..)", "take()"],
    },
];

impl Guard {
    /// Whether a type with this name is this guard, or a variant such as `OwnedMutexGuard`.
    pub fn is(&self, name: &str) -> bool {
        name == self.name || self.name.ends_with("Guard") && name.ends_with(self.name)
    }

    /// The names of the methods that notice it.
    pub fn noticed_by(&self) -> impl Iterator<Item = &'static str> {
        self.blocks.iter().filter_map(|call| call.split('(').next())
    }
}

/// The calls that would block or panic while a variable of this type lives, which one of `calls` has made.
pub fn blocked_by(type_name: &str, calls: &[MethodCall]) -> Vec<String> {
    let names = words(type_name);
    let guards = GUARDS.iter().filter(|guard| names.iter().any(|name| guard.is(name)));
    let blocked = guards.flat_map(|guard| {
        let makers =
            calls.iter().filter(|call| call.method.trim_start_matches("try_") == guard.made_by);
        makers.flat_map(|lock| guard.blocks.iter().map(|call| format!("{}.{call}", lock.receiver)))
    });
    blocked.collect()
}

/// Whether a call is this one of [`blocked_by`].
pub fn is_blocked(call: &MethodCall, blocked: &str) -> bool {
    let rest = blocked.strip_prefix(&format!("{}.{}", call.receiver, call.method));
    matches!(rest, Some("()" | "(..)")) || rest == Some("().unwrap()") && call.is_unwrapped
}

/// What the values of a type contain.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Content {
    /// Plain data. It changes only through `mut`, has no state in common with anything, and dropping it only frees memory.
    Data,
    /// Something that is meant to change without `mut`, such as a `Cell`, a lock or a channel.
    Shared,
    /// Anything, as far as the type tells: a closure, a trait object, a type with a destructor, most types of other crates.
    #[default]
    Unknown,
}

/// Whether the type with this path is plain data if its arguments are. The `extensible` types of the library count as such.
/// A bare name is taken for that of the prelude.
pub fn is_data(path: &str, extensible: &[&str]) -> bool {
    let mut of_library = LIBRARY_DATA.iter().chain(extensible);
    match path.contains("::") {
        _ if is_standard_data(path) => true,
        true => of_library.any(|it| *it == path),
        false => of_library.any(|it| it.rsplit("::").next() == Some(path)),
    }
}

/// The same for the types of the standard library alone.
pub fn is_standard_data(path: &str) -> bool {
    const STANDARD: &str = "bool char f32 f64 i8 i16 i32 i64 i128 isize u8 u16 u32 u64 u128 usize str \
        BTreeMap BTreeSet BinaryHeap Box Duration HashMap HashSet Instant LinkedList Option Ordering Path PathBuf \
        Range RangeInclusive Result Reverse SocketAddr String SystemTime Vec VecDeque";
    match path.rsplit_once("::") {
        Some((_, name)) => path.starts_with("std::") && has_word(STANDARD, name),
        None => has_word(STANDARD, path),
    }
}

/// How the names of generic types with interior mutability end.
const CELLS: [&str; 5] = ["Cell", "Mutex", "RwLock", "OnceLock", "LazyLock"];

/// Whether a word names a standard type with interior mutability, or its module.
pub fn is_shared(word: &str) -> bool {
    let is_atomic = |rest: &str| {
        ["", "Bool", "Isize", "Ptr", "Usize"].contains(&rest) || rest.ends_with(char::is_numeric)
    };
    CELLS.iter().any(|end| word.ends_with(end))
        || word == "mpsc"
        || word.strip_prefix("Atomic").is_some_and(is_atomic)
}

/// Whether a value of this type may hold a reference.
pub fn may_borrow(type_name: &str) -> bool {
    type_name.contains(['&', '\'', '{']) || has_word(type_name, "dyn")
}

/// Whether the name of this type hides what its values contain.
pub fn is_opaque(type_name: &str) -> bool {
    type_name.contains('{') || ["dyn", "impl", "fn"].iter().any(|word| has_word(type_name, word))
}

/// The types through which a cell stays in touch with a thread.
pub const OF_THREADS: [&str; 4] = ["JoinHandle", "Receiver", "Sender", "SyncSender"];

/// The types that write only when they are flushed or dropped.
pub const WRITERS: [&str; 2] = ["BufWriter", "LineWriter"];

/// The types that occupy an address.
pub const SOCKETS: [&str; 4] = ["TcpListener", "UdpSocket", "UnixDatagram", "UnixListener"];

/// Whether the type with this name holds something of the operating system, which the end of the process releases too.
pub fn is_handle(name: &str) -> bool {
    const OTHERS: &str =
        "ChildStdin ChildStdout Deployment PipeReader PipeWriter Processes TcpStream UnixStream";
    SOCKETS.contains(&name) || has_word(OTHERS, name)
}

/// Whether dropping a value does more than free memory. `name` is that of its type, or of the function that has made it.
pub fn drops_visibly(name: &str) -> bool {
    const OTHERS: &str = "Child Drain Drop NamedTempFile PeekMut Receiver Sender StderrLock StdinLock StdoutLock \
        SyncSender TempDir channel sync_channel tempdir";
    is_handle(name)
        || WRITERS.contains(&name)
        || has_word(OTHERS, name)
        || name.ends_with("Guard")
        || GUARDS.iter().any(|guard| guard.is(name))
}

/// The code that can notice the drop of a value whose type has this name, if only certain code can.
pub fn drop_noticed_by(name: &str) -> &'static [&'static str] {
    match name {
        "Arc" | "Rc" | "Weak" => &[
            "strong_count",
            "weak_count",
            "upgrade",
            "try_unwrap",
            "unwrap_or_clone",
            "make_mut",
            "Arc::get_mut",
            "Rc::get_mut",
            "Arc::into_inner",
            "Rc::into_inner",
        ],
        "File" | "OwnedFd" => &["lock(", "lock_shared(", "raw_fd", "Command"],
        _ => &[],
    }
}

/// Words of code that may have effects, for code that has not been watched while it ran.
pub const EFFECTS: [&str; 17] = [
    "Command",
    "File",
    "OpenOptions",
    "Recorder",
    "Relay",
    "TcpListener",
    "TcpStream",
    "UdpSocket",
    "UnixDatagram",
    "UnixListener",
    "UnixStream",
    "exchange",
    "free_port",
    "fs",
    "save",
    "write_csv",
    "write_parquet",
];
