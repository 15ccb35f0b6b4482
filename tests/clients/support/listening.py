"""JupyterLab prints its address before it listens there."""

import socket
import urllib.parse


def listens(address):
    """Whether the server with this address accepts connections."""
    server = urllib.parse.urlsplit(address)
    try:
        socket.create_connection((server.hostname, server.port), timeout=10).close()
    except OSError:
        return False
    return True
