"""A kernel for all tests of a class, and its messages one by one."""
import unittest

from jupyter_client.manager import start_new_kernel


def without_status(messages):
    """The messages without those of the line that a cell shows if it compiles for long, as on a busy machine."""
    kept, was_status = [], False
    for message in messages:
        is_status = "status " in message["content"].get("transient", {}).get("display_id", "")
        if not is_status and not (was_status and message["msg_type"] == "clear_output"):
            kept.append(message)
        was_status = is_status
    return kept


class OneKernel(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.manager, cls.client = start_new_kernel(kernel_name="pillars")

    @classmethod
    def tearDownClass(cls):
        cls.client.stop_channels()
        cls.manager.shutdown_kernel(now=True)

    def until_idle(self, request):
        """What a request has published, without its states."""
        messages = []
        while True:
            message = self.client.get_iopub_msg(timeout=60)
            if message["parent_header"].get("msg_id") == request:
                messages.append(message)
                if message["content"].get("execution_state") == "idle":
                    return [m for m in without_status(messages) if m["msg_type"] not in ("status", "execute_input")]

    def run_cell(self, code):
        return self.until_idle(self.client.execute(code))

    def send(self, kind, buffers=(), **content):
        message = self.client.session.msg(kind, content)
        self.client.session.send(self.client.shell_channel.socket, message, buffers=list(buffers))
        return message["header"]["msg_id"]
