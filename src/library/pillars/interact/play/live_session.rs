//! A live view in a notebook. It has the widgets of a board, and below them the recorded run, which is saved.

use super::super::live::{Film, LiveView, PROJECTOR, asked, news};
use super::super::model::Model;
use super::board::{channel, hidden, widget};
use super::open::{Close, keep};
use crate::cell;
use crate::chart::figure::on_screen;
use crate::display::{self, Bundle};
use serde_json::json;
use std::rc::Rc;

pub fn open(view: &LiveView) {
    // Run the reader's code before opening any widget, so that a panic ends the cell like any other panic.
    let (view, mut film, mut turn) = (view.clone(), view.film(), 0);
    let first = record(&film);
    if !display::in_a_cell() {
        return drop(display::display(first));
    }

    let parts = channel(&PROJECTOR, &news(&film, turn, None, None));
    let whole = widget("Box", "board", json!({ "children": parts.each_ref().map(Model::name) }));
    display::display(whole.view("(run this cell to disturb the experiment)"));
    let (output, [_, told, moves]) = (display::display(first), parts.clone());
    let close: Close =
        Rc::new(move || parts.iter().chain([&whole]).cloned().for_each(Model::close));
    keep(&close);

    moves.on_change(move |change, is_elsewhere| {
        let Some(session) = asked(change) else { return };
        let made = view.with_session(&session).and_then(|view| cell::attempt(|| view.film()));
        let trouble = made.map(|new| film = new).err();
        turn += 1;
        let mut news = news(&film, turn, Some(&session), trouble.as_deref());
        news["isUnsaved"] = is_elsewhere.into();
        told.set("value", hidden(&news).into());

        // The reader waits for the news, and not for this.
        output.update(on_screen(|| record(&film)));
        keep(&close);
    });
}

fn record(film: &Film) -> Bundle {
    let bundle = film.bundle();
    let html = format!(
        "<div class=\"pillars-play-record\">{}</div>",
        bundle.text("text/html").unwrap_or_default()
    );
    bundle.with("text/html", html)
}
