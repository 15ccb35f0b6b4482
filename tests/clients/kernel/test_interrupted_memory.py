"""An interrupted wait leaves no pointer into a stack that is used again.

With `PILLARS_WRAPPER` set to valgrind, the cells also touch no freed memory.
"""

import os
from unittest import mock

import pytest
from test_endings import Kernel

# A thread first waits for the channel, and then keeps an array where the wait had its frame. The next thread of the same
# size gets the same stack.
ROUND = """use std::{hint::black_box, sync::{Condvar, Mutex, mpsc::*}, thread, time::Duration};
type Packet = [u64; 8];
#[inline(never)] fn first(rx: &Receiver<Packet>, wait: Duration) { WAIT }
#[inline(never)] fn second(other: Receiver<()>) -> usize {
    let zeros = [black_box(0u64); 1024];
    black_box(&zeros);
    let _ = other.recv_timeout(Duration::from_millis(900));
    black_box(&zeros).iter().filter(|x| **x == 7).count()
}
fn round(tx: &SyncSender<Packet>, rx: &mut Receiver<Packet>, wait: u64) -> (bool, usize) {
    let (_keep, other) = channel::<()>();
    let wait = Duration::from_millis(wait);
    thread::scope(|scope| {
        let worker = scope.spawn(move || { first(rx, wait); second(other) });
        thread::sleep(wait + Duration::from_millis(500));
        let is_sent = tx.try_send([7; 8]).is_ok();
        (is_sent, worker.join().unwrap())
    })
}"""

RECEIVE = "let _ = rx.recv_timeout(wait);"
ON_CONDVAR = "let lock = Mutex::new(()); drop(Condvar::new().wait_timeout(lock.lock().unwrap(), wait));"

# The worker's wait, and the cell that is interrupted.
VARIATIONS = [
    (RECEIVE, "round(&tx, &mut rx, 60_000);"),
    (RECEIVE, "rx.recv()?;"),
    (RECEIVE, "tx.send([7; 8])?;"),
    (RECEIVE, "thread::scope(|it| { it.spawn(|| tx.send([7; 8])); });"),
    ("thread::sleep(wait);", "round(&tx, &mut rx, 60_000);"),
    (ON_CONDVAR, "round(&tx, &mut rx, 60_000);"),
]


class Waits:
    def test_an_array_stays_unchanged_after_an_interrupted_wait(self) -> None:
        for wait, cell in VARIATIONS:
            with self.subTest(wait=wait, cell=cell):
                for code in [":clear", ROUND.replace("WAIT", wait), "let (tx, mut rx) = sync_channel::<Packet>(0);"]:
                    self.assertNotIn("valgrind", self.run_cell(code))
                ended = self.interrupt(cell)
                self.assertRegex(ended, "^Interrupted: ")
                self.assertNotIn("valgrind", ended)
                # A reader that waits now would get a packet that an interrupted sender has left behind.
                self.assertEqual(self.run_cell("rx.try_recv().is_ok()"), "false")
                self.assertEqual(self.run_cell("round(&tx, &mut rx, 50)"), "(false, 0)")


class Memory(Waits, Kernel):
    pass


@pytest.mark.full(part="kernel")
class UnderValgrind(Waits, Kernel):
    def setUp(self):
        valgrind = "valgrind --quiet --vgdb=no --error-markers=valgrind-reports,"
        self.enterContext(mock.patch.dict(os.environ, PILLARS_WRAPPER=valgrind))
        super().setUp()
