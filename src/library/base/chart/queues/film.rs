//! What the browser gets of a reel. `replay.js` describes the fields.

use super::reel::{Curve, Lane, Reel, seats};
use crate::text::printable;
use pillars_core::number::{places, short};
use pillars_core::recording::{Change, Move, Service};
use serde_json::{Value, json};

pub fn of(reel: &Reel) -> Value {
    // Times are whole numbers of a tick, which is far shorter than the usual step.
    let usual = reel.span() / reel.times.len() as f64;
    let per_unit = (0..places(usual, 4)).fold(1.0, |power, _| 10.0 * power);
    let ticks = |time: f64| (time * per_unit).round() as u64;
    let gaps = reel.times.array_windows().map(|&[from, to]| ticks(to) - ticks(from));
    json!({
        "title": printable(reel.title),
        "note": reel.note,
        "perUnit": per_unit,
        "places": places(usual, 2),
        "gaps": gaps.collect::<Vec<_>>(),
        "top": reel.top,
        "isTopFixed": reel.is_top_fixed,
        "lanes": reel.lanes.iter().map(|it| lane(it, &ticks)).collect::<Vec<_>>(),
    })
}

fn lane(lane: &Lane, ticks: &dyn Fn(f64) -> u64) -> Value {
    let run = lane.run;
    let sites = run.sites.iter().enumerate().map(|(index, site)| {
        let (service, servers) = match site.service {
            Service::Servers(servers) => ("servers", servers),
            Service::Shared(servers) => ("shared", servers),
            Service::Unlimited => ("unlimited", 0),
            Service::Backoff => ("backoff", 0),
        };
        json!({
            "name": printable(&site.name),
            "service": service,
            "servers": servers,
            "seats": seats(site),
            "room": site.room,
            "next": printable(&lane.next_of(index).join(", ")),
        })
    });
    let mut before = 0;
    let moves = lane
        .moves
        .iter()
        .map(|(step, it)| moved(step - std::mem::replace(&mut before, *step), it, ticks));
    json!({
        "name": printable(&run.name),
        "isDispatched": run.is_dispatched,
        "classes": run.classes.iter().map(|it| printable(it)).collect::<Vec<_>>(),
        "sites": sites.collect::<Vec<_>>(),
        "rushes": run.rushes,
        "moves": moves.collect::<Vec<_>>(),
        "curves": lane.curves.iter().map(curve).collect::<Vec<_>>(),
    })
}

fn moved(steps: usize, Move { site, job, change, .. }: &Move, ticks: &dyn Fn(f64) -> u64) -> Value {
    let (name, server, work) = match *change {
        Change::Joins => ("joins", None, None),
        Change::Starts { server, work } => ("starts", server, work.map(ticks)),
        Change::IsInterrupted => ("interrupted", None, None),
        Change::Finishes => ("finishes", None, None),
        Change::IsRejected => ("rejected", None, None),
        Change::GivesUp => ("gives up", None, None),
        Change::Breaks(server) => ("breaks", Some(server), None),
        Change::IsRepaired(server) => ("repaired", Some(server), None),
    };
    json!([job.number, steps, site, name, job.class, job.ticket, server, work])
}

fn curve(curve: &Curve) -> Value {
    // The picture shows three digits, and with six it hardly ever rounds twice.
    let rounded = |mean: f64| short(mean, 6).parse().unwrap_or(mean);
    let later = curve.later.iter().map(|(arrivals, mean)| (*arrivals, rounded(*mean)));
    json!({
        "name": printable(&curve.name),
        "from": curve.count.sites.start,
        "to": curve.count.sites.end,
        "formula": curve.count.formula.map(rounded),
        "later": later.collect::<Vec<(usize, f64)>>(),
    })
}
