//! A live view in a notebook. It has the widgets of a board, and below them the recorded run, which is saved.

use super::super::live::{Film, LiveView, PROJECTOR, asked, news};
use super::super::model::Model;
use super::super::record::{below_widget, played};
use super::board::{ANEW, QUOTED, afresh_button, channel, hidden, html, widget};
use super::open::{Close, keep};
use crate::cell;
use crate::chart::figure::on_screen;
use crate::display::{self, Bundle, Handle};
use crate::interact::kept::{Moves, Place, UNREADABLE, reported};
use crate::runs::words::note;
use crate::text::cut;
use crate::tools::doubt::with_doubts;
use serde_json::json;
use std::cell::RefCell;
use std::rc::Rc;

/// The largest factor, or number of servers, in a saved intervention. The controls offer far less, and a huge load
/// from a damaged file would keep the cell running for ever.
const LARGEST: f64 = 50.0;

struct Session {
    /// The view as the cell opens it, and the output for that.
    view: LiveView,
    unplayed: Bundle,
    film: Film,
    turn: usize,
    /// The kept interventions that do not fit this view. They return when the cell gets its earlier parameters back.
    left: Vec<String>,
    place: Option<Place>,
    status: Model,
    told: Model,
    afresh: Model,
    output: Handle,
}

pub fn open(view: &LiveView) {
    // Run the reader's code before opening any widget, so that a panic ends the cell like any other panic.
    let mut film = view.film();
    if !display::in_a_cell() {
        return drop(display::display(record(&film)));
    }
    let unplayed = below_widget(record(&film));

    let place = Place::next("live view", None);
    let kept = place.as_ref().and_then(Place::moves);
    let (mut first, mut left) = (unplayed.clone(), vec![]);
    if let Some(kept) = &kept {
        let disturbed;
        (disturbed, left) = resumed(view, kept);
        // A warning about this run would be a further output, which the cell alone does not make.
        match cell::attempt(|| with_doubts(|| disturbed.film()).0) {
            Ok(new) => film = new,
            Err(_) => left = without(&kept.lines, &lines_of(view)),
        }
        first = reported(place.as_ref(), played(record(&film), &unplayed));
    }

    let is_unreadable = place.as_ref().is_some_and(Place::is_unreadable);
    let status = html("status", if is_unreadable { note(UNREADABLE) } else { obstacle(&left) });
    let afresh = afresh_button(kept.is_some() || is_unreadable);
    let [picture, told, moves] = channel(&PROJECTOR, &news(&film, 0, None, None));
    let parts = [status.clone(), picture, told.clone(), moves.clone(), afresh.clone()];
    let whole = widget("Box", "board", json!({ "children": parts.each_ref().map(Model::name) }));
    display::display(whole.view("(run this cell to disturb the experiment)"));
    let (view, output, button) = (view.clone(), display::display(first), afresh.clone());
    let session =
        Session { view, unplayed, film, turn: 0, left, place, status, told, afresh, output };
    let session = Rc::new(RefCell::new(session));

    let close: Close =
        Rc::new(move || parts.iter().chain([&whole]).cloned().for_each(Model::close));
    keep(&close);
    let own = session.clone();
    button.on_change(move |change, is_elsewhere| {
        if change.is_null() {
            own.borrow_mut().start_afresh(is_elsewhere);
        }
    });
    moves.on_change(move |change, is_elsewhere| {
        let Some(wanted) = asked(change) else { return };
        session.borrow_mut().hears(&wanted, is_elsewhere);
        keep(&close);
    });
}

impl Session {
    fn hears(&mut self, wanted: &str, is_elsewhere: bool) {
        let made = self.view.with_session(wanted).and_then(|view| {
            self.film = cell::attempt(|| view.film())?;
            if let Some(place) = &self.place {
                let lines = [lines_of(&view), self.left.clone()].concat();
                place.keep(Moves { opening: lines_of(&self.view), lines });
            }
            self.afresh.adjust(&json!({ "disabled": false }));
            Ok(())
        });
        self.show(Some(wanted), made.err().as_deref(), is_elsewhere);
    }

    fn start_afresh(&mut self, is_elsewhere: bool) {
        self.film = self.view.film();
        self.left.clear();
        self.place.iter().for_each(Place::forget);
        self.afresh.adjust(&json!({ "disabled": true }));
        self.show(None, None, is_elsewhere);
    }

    fn show(&mut self, asked: Option<&str>, trouble: Option<&str>, is_elsewhere: bool) {
        self.turn += 1;
        self.told.set("value", hidden(&news(&self.film, self.turn, asked, trouble)).into());
        let anew = if is_elsewhere { note(ANEW) } else { String::new() };
        self.status.adjust(&json!({ "value": obstacle(&self.left) + &anew }));

        // The reader waits for the news, and not for this.
        let record = played(on_screen(|| record(&self.film)), &self.unplayed);
        self.output.update(reported(self.place.as_ref(), record));
    }
}

/// The view with the reader's changes to its interventions, and the interventions that do not fit it. The cell's own
/// interventions may have changed meanwhile, so only what the reader has added or removed is repeated.
fn resumed(view: &LiveView, kept: &Moves) -> (LiveView, Vec<String>) {
    let opening = lines_of(view);
    let mut lines = without(&opening, &without(&kept.opening, &kept.lines));
    let added = without(&without(&kept.lines, &kept.opening), &without(&opening, &kept.opening));

    let is_modest = |line: &str| {
        let amount = line.rsplit(' ').next().and_then(|word| word.parse::<f64>().ok());
        amount.is_none_or(|it| it <= LARGEST)
    };
    let mut left = vec![];
    for line in added {
        // A line must be exactly what the view itself writes: one intervention, and nothing else.
        let is_plain = view.with_session(&line).is_ok_and(|it| lines_of(&it) == [line.as_str()]);
        let fits = || view.with_session(&format!("{}\n{line}", lines.join("\n"))).is_ok();
        if is_plain && is_modest(&line) && fits() {
            lines.push(line);
        } else {
            left.push(line);
        }
    }
    (view.replay(&lines.join("\n")), left)
}

fn lines_of(view: &LiveView) -> Vec<String> {
    view.session().lines().map(str::to_owned).collect()
}

/// The lines that remain if each of `others` cancels one that is equal to it.
fn without(lines: &[String], others: &[String]) -> Vec<String> {
    let mut rest = lines.to_vec();
    for other in others {
        if let Some(at) = rest.iter().position(|it| it == other) {
            rest.remove(at);
        }
    }
    rest
}

fn obstacle(left: &[String]) -> String {
    let Some(first) = left.first().map(|line| cut(line, QUOTED)) else { return String::new() };
    note(&match left.len() {
        1 => format!("Your intervention “{first}” is not possible here, but it stays saved."),
        count => format!(
            "{count} of your interventions, such as “{first}”, are not possible here, but they stay saved."
        ),
    })
}

fn record(film: &Film) -> Bundle {
    let bundle = film.bundle();
    let html = format!(
        "<div class=\"pillars-play-record\">{}</div>",
        bundle.text("text/html").unwrap_or_default()
    );
    bundle.with("text/html", html)
}
