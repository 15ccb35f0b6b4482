"""What the kernel does for JupyterLab, for VS Code and for a client without a notebook, given the messages that each sends."""

from one_kernel import OneKernel

IN_JUPYTERLAB = {"cellId": "claims", "deletedCells": []}
FALSE = 'let before = 1;\nclaim("One is two.", before == 2);\nlet after = 2;'


def in_vs_code(handle):
    return {"cellId": f"vscode-notebook-cell:/course/week1.ipynb#W{handle}sZmlsZQ%3D%3D"}


class FrontEnds(OneKernel):
    def setUp(self):
        self.manager.restart_kernel(now=True)
        self.client.wait_for_ready(timeout=60)

    def run_in(self, metadata, code, window="first"):
        """The status of the reply, and all that the cell has shown."""
        request = self.client.session.msg("execute_request", {"code": code, "allow_stdin": True}, metadata=metadata)
        request["header"]["session"] = window
        self.client.shell_channel.send(request)
        sent = request["header"]["msg_id"]
        self.messages = self.until_idle(sent)
        while (reply := self.client.get_shell_msg(timeout=60))["parent_header"]["msg_id"] != sent:
            pass
        return reply["content"]["status"], str([it["content"] for it in self.messages])

    def test_a_cell_of_jupyterlab_goes_on_after_a_failed_claim(self):
        status, shown = self.run_in(IN_JUPYTERLAB, FALSE)
        assert status == "ok" and "claim failed: One is two." in shown and "read on" in shown
        assert "'3'" in self.run_in({}, "before + after")[1]

        # The variables also come back after a crash.
        self.run_in({}, "std::process::abort();")
        assert "'3'" in self.run_in({}, "before + after")[1]

    def test_a_failed_claim_ends_its_group_and_another_error_still_stops_the_run(self):
        group = 'claims(|| { claim("Found.", false); None::<u8>.unwrap(); });\nprintln!("went on");'
        status, shown = self.run_in(IN_JUPYTERLAB, group)
        assert status == "ok" and "claim failed: Found." in shown and "went on" in shown

        status, shown = self.run_in(IN_JUPYTERLAB, 'claim("No.", false);\npanic!("worse");')
        assert status == "error" and shown.index("claim failed: No.") < shown.index("worse")
        assert self.run_in(IN_JUPYTERLAB, ':test\n#[test]\nfn wrong() { claim("No.", false) }')[0] == "error"

    def test_any_other_client_gets_an_error_for_a_log(self):
        for metadata in ({}, in_vs_code(0)):
            status, shown = self.run_in(metadata, FALSE)
            assert status == "error" and "claim failed: One is two." in shown
            assert "line 2" in shown and "read on" not in shown

    def test_a_cell_of_vs_code_replaces_what_it_defined_and_makes_values_stale(self):
        for handle, code in [(0, "let rate = 2.0;"), (1, "let cost = 10.0 * rate;"), (0, "let rate = 3.0;")]:
            self.run_in(in_vs_code(handle), code)
        assert "stale:" in self.run_in(in_vs_code(2), "cost")[1]

        self.run_in(in_vs_code(3), "fn wait() -> u8 { 1 }")
        self.run_in(in_vs_code(3), "fn mean_wait() -> u8 { 2 }")
        assert self.run_in(in_vs_code(4), "wait()")[0] == "error"

    def test_an_id_that_a_later_window_reuses_removes_nothing(self):
        self.run_in(in_vs_code(0), "fn one() -> u8 { 1 }\nlet two = 2;")
        self.run_in(in_vs_code(0), "fn four() -> u8 { 4 }", window="second")
        status, shown = self.run_in(in_vs_code(1), "one() + two + four()", window="second")
        assert status == "ok" and "'7'" in shown and "stale" not in shown

    def test_a_live_view_of_vs_code_keeps_its_moves(self):
        view = 'LiveView::of_queue("Shop", &Queue::mm1(1.2, 1.0), 200.0, 1).play();'
        self.run_in(in_vs_code(0), view)
        opened = [it["content"] for it in self.messages if it["msg_type"] == "comm_open"]
        field = next(it["comm_id"] for it in opened if it["data"]["state"].get("_dom_classes") == ["pillars-play-move"])
        move = {"method": "update", "state": {"value": '{"session": "at 100: servers 2"}'}, "buffer_paths": []}
        self.until_idle(self.send("comm_msg", comm_id=field, data=move))

        assert "at 100: servers 2" in self.run_in(in_vs_code(0), view)[1]
        assert "at 100: servers 2" not in self.run_in(in_vs_code(1), view)[1]
