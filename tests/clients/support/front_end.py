"""Runs cells with their ids, as JupyterLab does, and sends outlines, as the extension does."""

import contextlib
import pathlib

import nbformat
from jupyter_client.manager import start_new_kernel

NOTEBOOKS = pathlib.Path(__file__).parents[3] / "notebooks"


def outputs(client, cell):
    """The text of a cell's outputs, including its notices. Printed text is joined, because it arrives in any pieces."""
    content = {"code": cell.source, "allow_stdin": False}
    request = client.session.msg("execute_request", content, metadata={"cellId": cell.id, "deletedCells": []})
    client.shell_channel.send(request)
    shown = ""
    while True:
        message = client.get_iopub_msg(timeout=600)
        content = message["content"]
        if message["parent_header"].get("msg_id") != request["header"]["msg_id"]:
            continue
        if content.get("execution_state") == "idle":
            return shown
        if message["msg_type"] == "update_display_data":
            continue
        is_notice = "notice " in content.get("transient", {}).get("display_id", "")
        shown += "notice: " * is_notice + content.get("text", "")
        shown += f"{content['ename']}: {content['evalue']}" if "ename" in content else ""
        shown += content.get("data", {}).get("text/plain", "")


def outdated(client, cells):
    """Sends the outline, and returns the cells that the kernel then marks."""
    outline = {"notebook": "chapter", "cells": [{"id": cell.id, "code": cell.source} for cell in cells]}
    request = client.session.msg(
        "comm_open", {"comm_id": "outline", "target_name": "pillars.notebook", "data": outline}
    )
    client.shell_channel.send(request)
    while True:
        message = client.get_iopub_msg(timeout=600)
        if message["msg_type"] == "comm_msg" and message["parent_header"]["msg_id"] == request["header"]["msg_id"]:
            return message["content"]["data"]["outdated"]


def needed_by(client, cell):
    """The cells that bring this one up to date."""
    client.shell_channel.send(client.session.msg("comm_msg", {"comm_id": "outline", "data": {"needed_by": cell.id}}))
    while "run" not in (data := client.get_iopub_msg(timeout=600)["content"].get("data", {})):
        pass
    return data["run"]


def underlines(client, cell):
    """The errors that the kernel finds in a cell of the outline."""
    ask_for_check(client, cell)
    while True:
        data = client.get_iopub_msg(timeout=600)["content"].get("data", {})
        if data.get("checked") == {"id": cell.id, "code": cell.source}:
            return data["errors"]


def ask_for_check(client, cell):
    data = {"check": {"id": cell.id, "code": cell.source}}
    client.shell_channel.send(client.session.msg("comm_msg", {"comm_id": "outline", "data": data}))


@contextlib.contextmanager
def kernel(**options):
    manager, client = start_new_kernel(kernel_name="pillars", cwd=NOTEBOOKS, **options)
    try:
        yield client
    finally:
        client.stop_channels()
        manager.shutdown_kernel()


def code_of(chapter):
    return [cell for cell in nbformat.read(chapter, 4).cells if cell.cell_type == "code"]


def close_outline(client):
    client.shell_channel.send(client.session.msg("comm_close", {"comm_id": "outline", "data": {}}))
