"""Runs cells with their ids, as JupyterLab does, and sends outlines, as the extension does."""

import pathlib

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


def close_outline(client):
    client.shell_channel.send(client.session.msg("comm_close", {"comm_id": "outline", "data": {}}))
