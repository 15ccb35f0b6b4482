//! Gives a figure of plotters the outputs of a chart. Such a figure prints itself as inline SVG in evcxr's format, also if it
//! comes from a copy of plotters that `:dep` has added. Only the library for cells can draw it again, so a second process of the
//! program that runs cells does that.

use crate::reader::{Reader, Sent};
use crate::wrapper;
use pillars_jupyter::Media;
use pillars_prebuild::Library;
use std::io::Write as _;
use std::process::Stdio;

/// The outputs of a chart, if `media` is a figure of plotters. Any other output stays as it is.
pub fn redrawn(media: Media, library: &Library) -> Media {
    let text = |mime: &str| media.data.get(mime).and_then(|content| content.as_str());

    // The reader gives this text to HTML that a type has printed without any other format.
    let printed = text("text/html").filter(|_| text("text/plain") == Some("<text/html>"));
    let figure = printed.filter(|html| html.contains("<svg width="));
    figure.and_then(|html| redraw(html, library)).unwrap_or(media)
}

fn redraw(html: &str, library: &Library) -> Option<Media> {
    let mut command = wrapper::command(&library.runner());
    command.arg(pillars_ipc::REDRAW).envs(library.toolchain().environment());
    command
        .env_remove("PILLARS_CELL")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null());
    let mut process = command.spawn().ok()?;

    // The process reads all of its input before it writes. If it ends early, it has no output either.
    let _ = process.stdin.take()?.write_all(html.as_bytes());
    let output = process.wait_with_output().ok()?;
    Reader::default().bytes(&output.stdout).into_iter().find_map(|sent| match sent {
        Sent::Media { media, .. } => Some(media),
        _ => None,
    })
}
