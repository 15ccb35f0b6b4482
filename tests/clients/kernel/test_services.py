"""The kernel as @jupyterlab/services sees it."""

import sys

from programs import passes, with_node_modules


def test_jupyterlabs_own_client_finds_every_message_valid(tmp_path):
    passes("node", "test.js", sys.executable, cwd=with_node_modules(tmp_path), NODE_NO_WARNINGS="1")
