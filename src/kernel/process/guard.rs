//! Ends cells that exhaust memory where the system's limit on one process does not suffice. macOS has no such limit. A
//! container has one limit for all its processes, and when they reach it, Kubernetes kills them all, Jupyter included.

use crossbeam_channel::{RecvTimeoutError, Sender, bounded};
use pillars_prebuild::memory::Group;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

/// The fastest growth that is expected, in bytes per second. It decides how soon the guard looks again.
const GROWTH: f64 = 8e9;

/// The least and the greatest time between two looks, in seconds.
const PAUSES: (f64, f64) = (0.015, 0.5);

/// Cells that grow by fewer bytes than this between two looks are taken to be idle.
const IDLE: u64 = 1 << 20;

/// Which memory ran out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Exhausted {
    /// The limit for cells.
    Own,
    /// The memory of the container.
    Shared,
}

/// Watches a process group for as long as this value exists.
pub(crate) struct Guard {
    exhausted: Arc<OnceLock<Exhausted>>,
    _alive: Sender<()>,
}

/// Decides from each measurement when to look again, or that the cells must end.
enum Rule {
    /// The cells end beyond this many bytes.
    Limit(u64),
    /// The cells end if they grow while the container has less `room` than `reserve`. So an idle notebook is left alone.
    Reserve { reserve: u64, room: Box<dyn Fn() -> Option<u64> + Send>, before: Option<u64> },
}

impl Guard {
    /// Guards the group of `leader`, whose limit is `limit` bytes. Returns `None` where the system's limit suffices.
    pub(crate) fn of(leader: u32, limit: u64) -> Option<Self> {
        if cfg!(target_os = "macos") {
            return Some(Self::start(leader, Rule::Limit(limit)));
        }
        let group = Group::own()?;
        let reserve = (group.limit / 8).min(512 << 20);
        let room = Box::new(move || group.room());
        Some(Self::start(leader, Rule::Reserve { reserve, room, before: None }))
    }

    /// Why the guard has killed the group, if it has.
    pub(crate) fn exhausted(&self) -> Option<Exhausted> {
        self.exhausted.get().copied()
    }

    fn start(leader: u32, mut rule: Rule) -> Self {
        let (alive, dropped) = bounded(0);
        let guard = Self { exhausted: Arc::default(), _alive: alive };
        let exhausted = guard.exhausted.clone();
        std::thread::spawn(move || {
            let reason = loop {
                let pause = match rule.margin(leader) {
                    Ok(bytes) => (bytes as f64 / GROWTH).clamp(PAUSES.0, PAUSES.1),
                    Err(reason) => break reason,
                };
                let waited = dropped.recv_timeout(Duration::from_secs_f64(pause));
                if waited != Err(RecvTimeoutError::Timeout) {
                    return;
                }
            };
            let _ = exhausted.set(reason);
            pillars_unix::end_group(leader);
        });
        guard
    }
}

impl Rule {
    /// The bytes by which memory can grow before the next look is due.
    fn margin(&mut self, leader: u32) -> Result<u64, Exhausted> {
        match self {
            Rule::Limit(limit) => limit
                .checked_sub(pillars_unix::memory_of(leader).unwrap_or(0))
                .ok_or(Exhausted::Own),
            Rule::Reserve { reserve, room, before } => {
                let room = room().unwrap_or(u64::MAX);
                let now = (room < 2 * *reserve).then(|| memory_of_group(leader));
                let has_grown = now.zip(*before).is_some_and(|(now, before)| now > before + IDLE);
                *before = now;
                match room < *reserve && has_grown {
                    true => Err(Exhausted::Shared),
                    false => Ok(room.saturating_sub(2 * *reserve)),
                }
            }
        }
    }
}

/// The memory of the cells and of the programs that they have started.
fn memory_of_group(leader: u32) -> u64 {
    let members = pillars_unix::processes().into_iter().filter(|it| it.group == leader);
    members.filter_map(|it| pillars_unix::memory_of(it.id)).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;
    use std::process::{Child, Command, Stdio};

    /// A process that keeps all that it reads, and a megabyte to feed it.
    fn hoarder() -> (Child, Vec<u8>) {
        let mut tail = Command::new("tail");
        pillars_unix::lead_group(tail.stdin(Stdio::piped()).stdout(Stdio::null()));
        (tail.spawn().unwrap(), vec![0; 1 << 20])
    }

    /// Feeds a process until it is killed, or has taken two gigabytes.
    fn is_killed_when_fed(child: &mut Child, megabyte: &[u8]) -> bool {
        let mut input = child.stdin.take().unwrap();
        let is_cut_off = (0..2000).any(|_| input.write_all(megabyte).is_err());
        drop(input);
        is_cut_off && pillars_unix::how_it_ended(child.wait().unwrap()).starts_with("SIGKILL")
    }

    #[test]
    fn a_process_ends_beyond_its_limit() {
        let (mut child, megabyte) = hoarder();
        let guard = Guard::start(child.id(), Rule::Limit(32 << 20));
        assert!(is_killed_when_fed(&mut child, &megabyte));
        assert_eq!(guard.exhausted(), Some(Exhausted::Own));
    }

    #[test]
    fn in_a_full_container_the_growing_process_ends_and_the_idle_one_lives() {
        let ((mut idle, megabyte), (mut growing, _)) = (hoarder(), hoarder());
        (0..40).for_each(|_| idle.stdin.as_ref().unwrap().write_all(&megabyte).unwrap());
        let both = [idle.id(), growing.id()];
        let guards = both.map(|leader| {
            let room =
                move || Some((160u64 << 20).saturating_sub(both.map(memory_of_group).iter().sum()));
            Guard::start(
                leader,
                Rule::Reserve { reserve: 64 << 20, room: Box::new(room), before: None },
            )
        });
        assert!(is_killed_when_fed(&mut growing, &megabyte));
        assert!(idle.wait().unwrap().success());
        assert_eq!(guards.map(|guard| guard.exhausted()), [None, Some(Exhausted::Shared)]);
    }
}
