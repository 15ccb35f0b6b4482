"""What a notebook saves of its reader's moves, which must stay behind when the notebook is published."""

from typing import Any

# In a cell's metadata, this key has the reader's moves and answers.
STATE = "pillars_state"
# In the metadata of an output that was played with, this key has the output as the cell alone made it.
UNPLAYED = "pillars_unplayed"


def unplayed_output(output: Any) -> Any:
    metadata = output.get("metadata")
    first = metadata.get(UNPLAYED) if isinstance(metadata, dict) else None
    if not isinstance(first, dict) or not isinstance(first.get("data"), dict):
        return output
    return type(output)({**output, "data": first["data"], "metadata": first.get("metadata", {})})


def unplayed(cell: Any) -> Any:
    """The cell with its outputs as they were before anybody played. A copy shares the cell's metadata."""
    outputs = [unplayed_output(output) for output in cell.get("outputs", [])]
    return cell if outputs == cell.get("outputs", []) else type(cell)({**cell, "outputs": outputs})
