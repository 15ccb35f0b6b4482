//! Passes the moves that are saved in a cell's metadata to the library, just before the cell runs.
//!
//! JupyterLab sends a cell's metadata with the request to run it. `pillars run` and nbconvert send none, so their runs
//! never repeat anybody's moves. `src/library/base/interact/kept.rs` describes the entries.

use crate::interpreter::{CommMessage, CommStep};
use crate::notebook::cell_id;
use crate::session::object;
use crate::wire::Message;
use serde_json::json;

const TARGET: &str = "pillars.moves";

/// The most bytes of one cell's moves.
const MOST_BYTES: usize = 1 << 20;

const TOO_LARGE: &str = "the moves that are saved in this cell take more than 1 MB, so they are not repeated; \
remove `moves` from `pillars_state` in the cell's metadata\n";

/// The message for the library, if the cell has saved moves, or the reason why it gets none.
pub fn message(request: &Message) -> Result<Option<CommMessage>, &'static str> {
    let moves = request.metadata.get("pillars_state").and_then(|state| state.get("moves"));
    let Some((cell, moves)) = cell_id(request).zip(moves) else { return Ok(None) };
    if moves.to_string().len() > MOST_BYTES {
        return Err(TOO_LARGE);
    }
    Ok(Some(CommMessage {
        id: TARGET.to_owned(),
        step: CommStep::Open { target: TARGET.to_owned() },
        data: object(json!({ "cell": &*cell, "moves": moves })),
        buffers: vec![],
        elsewhere: false,
    }))
}
