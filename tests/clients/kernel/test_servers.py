"""What becomes of a cell's servers when the cell runs again, is interrupted or crashes, and when the kernel ends."""

import os
import pathlib
import signal
import socket
import sys
import time

import test_endings

SERVE = f"{sys.executable} -m http.server --bind 127.0.0.1"
START = f"""use pillars::real::*;
let server = Server::new("files");
server.start(&format!("{SERVE} {{}}", server.port()));
println!("{{}} {{}}", server.port(), server.folder().display());"""
# Without `Server`, and as the child of a shell.
BY_HAND = f"""let port = pillars::real::free_port();
let line = format!("{SERVE} {{port}} > /dev/null 2>&1 & wait");
let shell = std::process::Command::new("sh").args(["-c", &line]).spawn()?;
pillars::real::wait_until("it", || std::net::TcpStream::connect(("127.0.0.1", port)).is_ok());
println!("{{port}}");"""


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Servers(test_endings.Kernel):
    def start(self, more="", **metadata):
        port, folder = self.run_cell(START + more, **metadata).splitlines()[0].split(" ", 1)
        self.assertTrue(listens(int(port)))
        return int(port), pathlib.Path(folder)

    def assert_ends(self, port, folder=None):
        deadline = time.monotonic() + 30
        while listens(port) or (folder and folder.exists()):
            self.assertLess(time.monotonic(), deadline, f"port {port} or its folder is still there")
            time.sleep(0.05)

    def test_an_interrupt_keeps_the_server_also_during_a_recording(self):
        port, _ = self.start()
        relay = "let relay = Relay::to(server.port()); relay.cut();"
        for wait in [
            'wait_until("nothing", || false);',
            relay + 'exchange(relay.port(), "?", 1e6);',
            relay
            + """Recorder::clients(3).until(1e6).record(&RegisterSpec, |_, call| match call {
                RegisterCall::Read => Some(RegisterReply::Value(None)),
                _ => exchange(relay.port(), "?", 1e6).map(|_| RegisterReply::Written),
            });""",
        ]:
            said = self.interrupt(wait)
            self.assertTrue("Interrupted" in said and "killed" not in said, said)
            self.assertEqual(self.run_cell("server.port()"), str(port))
            self.assertTrue(listens(port))

    def test_a_second_run_leaves_no_old_server_even_if_that_is_borrowed(self):
        for metadata in [{}, {"cellId": "start"}]:
            first = self.start("let port = || server.port();", **metadata)
            self.run_cell("let earlier = &port;")
            second = self.start(**metadata)
            self.assertFalse(listens(first[0]) or first[1].exists())
            self.assertTrue(listens(second[0]))

    def test_a_crash_ends_the_server_and_the_recovery_starts_none(self):
        server = self.start()
        self.assertIn("`server`", self.run_cell("std::process::abort();"))
        self.assert_ends(*server)
        self.assertIn("CompileError", self.run_cell("server.port()"))

    def test_a_restart_ends_all_servers(self):
        for now in [False, True]:
            server, by_hand = self.start(), int(self.run_cell(BY_HAND))
            self.manager.restart_kernel(now=now)
            self.client.wait_for_ready(timeout=120)
            self.assert_ends(*server)
            self.assert_ends(by_hand)

    def test_a_killed_kernel_leaves_no_server(self):
        server, by_hand = self.start(), int(self.run_cell(BY_HAND))
        os.kill(self.manager.provisioner.pid, signal.SIGKILL)
        self.assert_ends(*server)
        self.assert_ends(by_hand)
