//! The figure for print: the moment at which most jobs wait, above the curves of the whole run.

use super::super::diagram::sketch::{light, on_circle};
use super::super::draw::{COLOURS, GRID, INK, MARGIN, OUTLINE, TEXT, TITLE};
use super::super::placing::{Area, Point};
use super::super::still::{Sheet, Still, WIDTH};
use super::reel::{Curve, Lane, Reel, seats};
use pillars_charts::strokes::dashed;
use pillars_charts::thinning::thinned;
use pillars_core::number::{grouped, short};
use pillars_core::recording::{Change, Job, Service};
use plotters::prelude::{RGBColor, WHITE};

const SMALL: f64 = 24.0;
/// The distance between two jobs, and between two rows of servers.
const PITCH: i32 = 34;
/// The height of a curve's plot.
const PLOT: i32 = 150;
/// With more servers than this, a dispatcher's queues are bars.
const MOST_ROWS: usize = 12;
/// The width of a dispatcher's box, and of the box together with its lines to the queues.
const BALANCER: i32 = 132;
const FAN: i32 = 190;
const MEAN: RGBColor = COLOURS[1];

/// The jobs at a station at one moment.
#[derive(Clone, Default)]
struct Crowd {
    waiting: Vec<Job>,
    served: Vec<(Job, Option<u32>)>,
    down: Vec<u32>,
}

impl Still {
    pub(super) fn of_queues(reel: &Reel) -> Self {
        let mut sheet = Sheet::default();
        let mut top = MARGIN;
        if !reel.title.is_empty() {
            sheet.sketch.text((WIDTH / 2, MARGIN + 16), reel.title, TITLE, WIDTH - 2 * MARGIN);
            top += 60;
        }
        let step = fullest(reel);
        let width = WIDTH / reel.lanes.len().min(2) as i32;
        for pair in reel.lanes.chunks(2) {
            let mut columns: Vec<Column> = (0..)
                .step_by(width as usize)
                .zip(pair)
                .map(|(x, lane)| Column {
                    reel,
                    lane,
                    left: x + MARGIN,
                    right: x + width - MARGIN,
                    y: top,
                })
                .collect();
            columns.iter_mut().for_each(|column| column.stage(&mut sheet, step));
            // Curves that are compared stand at the same height.
            let below = columns.iter().map(|column| column.y).max().unwrap_or(top);
            for column in &mut columns {
                column.y = below;
                column.lane.curves.iter().for_each(|curve| column.curve(&mut sheet, curve, step));
                top = top.max(column.y);
            }
        }

        let time = short(reel.times[step], 4);
        let mut curves = reel.lanes.iter().flat_map(|lane| &lane.curves);
        let has_formula = curves.any(|curve| curve.count.formula.is_some());
        let formula = if has_formula { ", and the dashed line the formula" } else { "" };
        let caption = format!(
            "The jobs at time {time}, the fullest moment, which a vertical line marks. The thick \
             line is the mean so far{formula}. {}",
            reel.note
        );
        Self { height: top, words: words(reel), caption: caption.trim_end().to_owned(), sheet }
    }
}

fn words(reel: &Reel) -> String {
    let of_curve = |curve: &Curve| {
        let peak = curve.levels.iter().map(|(_, jobs)| *jobs).max().unwrap_or(0);
        format!("{}: at most {peak}, {}.", curve.name, means(reel, curve))
    };
    let of_lane = |lane: &Lane| {
        let curves: Vec<String> = lane.curves.iter().map(of_curve).collect();
        let arrivals = grouped(reel.arrivals(lane).len());
        format!("{}, {arrivals} arrivals. {}", lane.run.name, curves.join(" "))
    };
    let title = (!reel.title.is_empty()).then(|| format!("{}.", reel.title));
    let parts = title.into_iter().chain(reel.lanes.iter().map(of_lane));
    parts.collect::<Vec<_>>().join(" ")
}

/// For example "mean 2.9, in the long run 4.02, formula 4".
fn means(reel: &Reel, curve: &Curve) -> String {
    let means = [
        ("mean", reel.means(curve, [reel.span()].into_iter()).pop()),
        ("in the long run", curve.later.last().map(|(_, mean)| *mean)),
        ("formula", curve.count.formula),
    ];
    let known = means.iter().filter_map(|(name, it)| Some(format!("{name} {}", short((*it)?, 3))));
    known.collect::<Vec<_>>().join(", ")
}

/// The first step after which most jobs wait, and among those most are present.
fn fullest(reel: &Reel) -> usize {
    let mut gains = vec![(0, 0); reel.times.len()];
    for lane in &reel.lanes {
        let mut crowds = vec![Crowd::default(); lane.run.sites.len()];
        for (step, it) in &lane.moves {
            let crowd = &mut crowds[it.site];
            let before = crowd.waiting.len() as i32;
            crowd.apply(it.job, it.change);
            gains[*step].0 += crowd.waiting.len() as i32 - before;
            gains[*step].1 += it.change.gain();
        }
    }
    let (mut now, mut most, mut fullest) = ((0, 0), (0, 0), 0);
    for (step, (waiting, present)) in gains.into_iter().enumerate() {
        now = (now.0 + waiting, now.1 + present);
        if now > most {
            (most, fullest) = (now, step);
        }
    }
    fullest
}

impl Crowd {
    fn apply(&mut self, job: Job, change: Change) {
        match change {
            Change::Breaks(server) => return self.down.push(server),
            Change::IsRepaired(server) => return self.down.retain(|it| *it != server),
            Change::Joins => return self.waiting.push(job),
            _ => {}
        }
        if let Some(at) = self.waiting.iter().position(|it| *it == job) {
            self.waiting.remove(at);
        } else if let Some(at) = self.served.iter().position(|(it, _)| *it == job) {
            self.served.remove(at);
        }
        match change {
            Change::Starts { server, .. } => self.served.push((job, server)),
            Change::IsInterrupted => {
                let at = self.waiting.partition_point(|it| it.number < job.number);
                self.waiting.insert(at, job);
            }
            _ => {}
        }
    }
}

/// The part of the figure that shows one run. It is filled from `y` down.
struct Column<'a> {
    reel: &'a Reel<'a>,
    lane: &'a Lane<'a>,
    left: i32,
    right: i32,
    y: i32,
}

impl Column<'_> {
    fn line_of_text(&mut self, sheet: &mut Sheet, text: &str, size: f64) {
        sheet.sketch.text_from((self.left, self.y + 18), text, size, self.right - self.left);
        self.y += 40;
    }

    fn stage(&mut self, sheet: &mut Sheet, step: usize) {
        let run = self.lane.run;
        let mut crowds = vec![Crowd::default(); run.sites.len()];
        for (_, it) in self.lane.moves.iter().take_while(|(at, _)| *at <= step) {
            crowds[it.site].apply(it.job, it.change);
        }
        self.line_of_text(sheet, &run.name, TEXT + 2.0);
        for (class, name) in run.classes.iter().enumerate() {
            mark(sheet, (self.left + 12, self.y + 16), class as u32);
            sheet.sketch.text_from(
                (self.left + 36, self.y + 16),
                name,
                SMALL,
                self.right - self.left - 36,
            );
            self.y += 32;
        }
        self.y += 8;

        if run.is_dispatched && crowds.len() > MOST_ROWS {
            return self.bars(sheet, &crowds);
        }
        let indent = if run.is_dispatched { self.balancer(sheet, crowds.len() as i32) } else { 0 };
        self.left += indent;
        for (index, crowd) in crowds.iter().enumerate() {
            self.station(sheet, index, crowd);
        }
        self.left -= indent;
        self.y += 12;
    }

    /// Draws a dispatcher with a line to each of its queues, and returns the width that this takes.
    fn balancer(&self, sheet: &mut Sheet, servers: i32) -> i32 {
        let row = PITCH + 6;
        let at = (self.left + BALANCER / 2, self.y + servers * row / 2);
        for server in 0..servers {
            let queue = (self.left + FAN, self.y + server * row + row / 2 + 17);
            sheet.line(vec![(self.left + BALANCER, at.1), queue], OUTLINE, 2);
        }
        sheet.sketch.block(Area::around(at, (BALANCER, PITCH + 10)), WHITE, INK, 2);
        sheet.sketch.text(at, "balancer", SMALL, BALANCER - 8);
        FAN
    }

    fn station(&mut self, sheet: &mut Sheet, index: usize, crowd: &Crowd) {
        let (run, site) = (self.lane.run, &self.lane.run.sites[index]);
        let (waiting, served) = (crowd.waiting.len(), crowd.served.len());
        if !run.is_dispatched {
            let count = match site.service {
                Service::Backoff => format!("{waiting} will try again"),
                Service::Shared(_) | Service::Unlimited => format!("{served} in service"),
                Service::Servers(_) => format!("{waiting} waiting, {served} in service"),
            };
            let next = self.lane.next_of(index).join(", ");
            let label = match (site.name.as_str(), next.as_str()) {
                ("", _) => count,
                (name, "") => format!("{name}: {count}"),
                (name, next) => format!("{name} (then {next}): {count}"),
            };
            self.line_of_text(sheet, &label, SMALL);
        }

        let seats = seats(site) as i32;
        let rows = seats.clamp(1, 4);
        let middle = self.y + rows * (PITCH + 6) / 2;
        let mut head = self.right;
        for seat in 0..seats {
            let x = self.right - 18 - ((seats - 1) / rows - seat / rows) * (PITCH + 6);
            let at = (x, self.y + 20 + seat % rows * (PITCH + 6));
            let area = Area::around(at, (PITCH, PITCH));
            sheet.sketch.block(area, WHITE, INK, 2);
            let here = crowd.served.iter().filter(|(_, server)| *server == Some(seat as u32));
            here.for_each(|(job, _)| mark(sheet, at, job.class));
            if crowd.down.contains(&(seat as u32)) {
                sheet.line(vec![(area.left, area.bottom), (area.right, area.top)], INK, 4);
            }
            head = head.min(area.left - 8);
        }
        if seats == 0 && site.service != Service::Backoff {
            let has_queue = matches!(site.service, Service::Servers(_));
            let left = if has_queue { (self.left + self.right) / 2 } else { self.left };
            let area = Area { left, right: self.right, top: middle - 18, bottom: middle + 18 };
            sheet.sketch.block(area, WHITE, INK, 2);
            let jobs: Vec<Job> = crowd.served.iter().map(|(job, _)| *job).collect();
            row(sheet, &jobs, (left + 6, self.right), middle);
            head = left - 8;
        }
        if head > self.left {
            sheet.line(vec![(self.left, middle + 17), (head, middle + 17)], GRID, 2);
            row(sheet, &crowd.waiting, (self.left, head), middle);
        }
        self.y += rows * (PITCH + 6) + if run.is_dispatched { 0 } else { 8 };
    }

    /// A bar for each server of a large dispatcher.
    fn bars(&mut self, sheet: &mut Sheet, crowds: &[Crowd]) {
        let jobs = |crowd: &Crowd| (crowd.waiting.len() + crowd.served.len()) as i32;
        let most = crowds.iter().map(jobs).max().unwrap_or(0);
        self.line_of_text(sheet, &format!("The jobs at each server, at most {most}"), SMALL);
        let (width, bottom) = ((self.right - self.left) / crowds.len() as i32, self.y + PLOT);
        for (at, crowd) in (0..).zip(crowds).filter(|(_, crowd)| jobs(crowd) > 0) {
            let x = self.left + at * width + width / 2;
            let top = bottom - (PLOT * jobs(crowd) / most.max(10)).max(1);
            sheet.line(vec![(x, bottom), (x, top)], COLOURS[0], (width * 2 / 3) as u32);
        }
        sheet.line(vec![(self.left, bottom), (self.right, bottom)], OUTLINE, 2);
        self.y = bottom + 20;
    }

    fn curve(&mut self, sheet: &mut Sheet, curve: &Curve, step: usize) {
        let reel = self.reel;
        self.line_of_text(sheet, &format!("{}: {}", curve.name, means(reel, curve)), SMALL);
        let (top, bottom, left) = (self.y + 12, self.y + 12 + PLOT, self.left + 56);
        let right = self.right - if reel.has_later() { (self.right - left) * 3 / 10 } else { 0 };
        let x = |time: f64| left + (f64::from(right - left) * (time / reel.span()).min(1.0)) as i32;
        let y = |jobs: f64| bottom - (f64::from(PLOT) * (jobs / reel.top).min(1.05)).round() as i32;

        for (from, to) in self.lane.run.rushes.iter().filter(|(from, _)| *from < reel.span()) {
            let shade = RGBColor(240, 240, 240);
            sheet.sketch.block(
                Area { left: x(*from), right: x(*to), top, bottom },
                shade,
                shade,
                1,
            );
        }
        for (jobs, colour) in [(0.0, OUTLINE), (reel.top, GRID)] {
            sheet.line(vec![(left, y(jobs)), (right, y(jobs))], colour, 2);
            sheet.sketch.text_to((left - 10, y(jobs)), &short(jobs, 6), SMALL, 60);
        }
        let until = format!("time {}", short(reel.span(), 3));
        sheet.sketch.text_to((right, bottom + 22), &until, SMALL, right - left);
        sheet.line(vec![(x(reel.times[step]), top - 8), (x(reel.times[step]), bottom)], OUTLINE, 2);

        let (mut points, mut level) = (vec![(left, bottom)], bottom);
        for (step, jobs) in &curve.levels {
            let (at, to) = (x(reel.times[*step]), y(f64::from(*jobs)));
            points.extend([(at, std::mem::replace(&mut level, to)), (at, to)]);
        }
        points.push((right, level));
        points.dedup();
        sheet.line(thinned(&points, 2 * (right - left) as u32), COLOURS[0], 2);

        let times = (1..=60).map(|part| reel.span() * f64::from(part) / 60.0);
        let means = times.clone().zip(reel.means(curve, times));
        sheet.line(means.map(|(time, mean)| (x(time), y(mean))).collect(), MEAN, 5);
        if let [(first, _), .., (last, _)] = curve.later[..] {
            let part = |jobs: usize| (jobs as f64 / first.max(1) as f64).ln().max(0.0);
            let x = |jobs| {
                right + 16 + (f64::from(self.right - right - 16) * part(jobs) / part(last)) as i32
            };
            sheet.line(vec![(x(first), bottom), (self.right, bottom)], OUTLINE, 2);
            sheet.line(
                curve.later.iter().map(|(jobs, mean)| (x(*jobs), y(*mean))).collect(),
                MEAN,
                5,
            );
            let until = format!("{} arrivals", grouped(last));
            sheet.sketch.text_to((self.right, bottom + 22), &until, SMALL, self.right - right - 16);
        }
        if let Some(formula) = curve.count.formula.filter(|formula| *formula <= reel.top) {
            let dashes = dashed(&[(left, y(formula)), (self.right, y(formula))], 24.0, 20.0);
            dashes.into_iter().for_each(|dash| sheet.line(dash, INK, 2));
        }
        self.y = bottom + 52;
    }
}

/// Draws jobs from right to left, and counts those that do not fit.
fn row(sheet: &mut Sheet, jobs: &[Job], (left, right): (i32, i32), y: i32) {
    let room = ((right - left) / PITCH) as usize;
    let shown = if jobs.len() > room { room.saturating_sub(3) } else { jobs.len() };
    for (place, job) in (0..).zip(&jobs[..shown]) {
        mark(sheet, (right - PITCH / 2 - place * PITCH, y), job.class);
    }
    if shown < jobs.len() {
        sheet.sketch.text_from((left, y), &format!("+{}", jobs.len() - shown), SMALL, 3 * PITCH);
    }
}

/// Draws a job. Each class has a shape besides its colour.
fn mark(sheet: &mut Sheet, at: Point, class: u32) {
    let colour = COLOURS[class as usize % 6];
    let (corners, turn) = match class % 5 {
        0 => return sheet.sketch.dot(at, 11, colour),
        1 => return sheet.sketch.block(Area::around(at, (20, 20)), light(colour), colour, 3),
        2 => (4, 0.0),
        3 => (3, 0.0),
        _ => (3, 0.5),
    };
    let corner = |nth| on_circle(at, (11.0, 11.0), turn + f64::from(nth) / f64::from(corners));
    sheet.line((0..=corners + 1).map(corner).collect(), colour, 4);
}
