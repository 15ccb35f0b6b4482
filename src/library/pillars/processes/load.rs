//! Runs the solution of a lab in real processes, and kills some while its clients make calls.

use super::client::Line;
use super::cluster::Cluster;

use crate::chart::Chart;
use crate::display::{Bundle, Rich, player};
use crate::experiment::Holds;
use crate::runs::words::{banner, marked};
use crate::text::counted;
use pillars_models::labs::Running;
use pillars_models::tools::consistency::History;
use pillars_models::tools::interrupt;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

const PLACE: &str = "Lab::run";

/// The seconds before each kill and after the last restart, and those for which a victim is down.
const UP: f64 = 2.0;
const DOWN: f64 = 1.0;

/// The time that a client waits for an answer before it stops for good, and the time between its calls.
const PATIENCE: Duration = Duration::from_secs(5);
const THINK: Duration = Duration::from_millis(2);

/// The width of an interval of the chart, in seconds.
const INTERVAL: f64 = 0.1;

/// The result of `Lab::run`: what the clients saw while nodes were killed. It is shown as a chart of
/// their throughput, with a verdict on their history. The figures differ from run to run.
#[derive(Clone, Debug)]
pub struct LoadTest {
    /// The start and the end of each call that was answered, in seconds.
    answered: Vec<(f64, f64)>,
    /// The name of each victim, and the time at which it was killed.
    kills: Vec<(String, f64)>,
    end: f64,
    problem: Option<String>,
}

/// The clients' history, with the number of each call and its encoded reply.
struct Recorder {
    history: Mutex<History<usize, Vec<u8>>>,
    began: Instant,
    is_over: AtomicBool,
}

impl Recorder {
    /// Lets `change` add an event at the present time. The clock is read under the lock, so that events keep their order.
    fn with<T>(&self, change: impl FnOnce(&mut History<usize, Vec<u8>>, f64) -> T) -> T {
        let mut history = self.history.lock().unwrap_or_else(PoisonError::into_inner);
        change(&mut history, self.began.elapsed().as_secs_f64())
    }

    fn client(&self, client: usize, mut line: Line, running: &dyn Running) {
        while !self.is_over.load(Relaxed) {
            let number =
                self.with(|history, now| history.invoke(client, history.len(), now).len() - 1);
            let call = running.call(number);
            let Ok(reply) = line.exchange(&|out| out.extend(&call)) else { return };
            self.with(|history, now| _ = history.returns(client, reply, now));
            thread::sleep(THINK);
        }
    }

    fn wait_until(&self, seconds: f64) {
        while self.began.elapsed().as_secs_f64() < seconds {
            interrupt::tick();
            thread::sleep(Duration::from_millis(5));
        }
    }
}

/// Ends the clients, also if an interrupt unwinds.
struct Ending(Arc<Recorder>);

impl Drop for Ending {
    fn drop(&mut self) {
        self.0.is_over.store(true, Relaxed);
    }
}

impl LoadTest {
    #[track_caller]
    pub(crate) fn of(running: &dyn Running, victims: &[usize]) -> Self {
        let (names, nodes): (Vec<_>, Vec<_>) = running.nodes().into_iter().unzip();
        let others = running.clients()..nodes.len();
        assert!(
            victims.len() <= 10 && victims.iter().all(|it| others.contains(it)),
            "{PLACE}: name at most 10 of the nodes {} to {}, but the victims are {victims:?}",
            others.start,
            others.end - 1
        );
        let make = |node: usize| nodes[node].clone();
        let mut cluster = Cluster::start(PLACE, names.clone(), true, &make);
        let (history, began, is_over) = (Mutex::default(), Instant::now(), AtomicBool::new(false));
        let recorder = Arc::new(Recorder { history, began, is_over });
        let mut kills = vec![];
        let end = thread::scope(|scope| {
            let _ending = Ending(recorder.clone());
            for client in 0..running.clients() {
                let (line, recorder) = (cluster.connect(PLACE, client), &recorder);
                let Ok(line) = line.map(|line| line.patient(PATIENCE)) else { continue };
                scope.spawn(move || recorder.client(client, line, running));
            }
            let mut time = UP;
            recorder.wait_until(time);
            let works = recorder.with(|it, _| it.operations().iter().any(|it| !it.is_pending()));
            for victim in victims.iter().filter(|_| works) {
                cluster.kill(PLACE, *victim);
                kills.push((names[*victim].clone(), time));
                recorder.wait_until(time + DOWN);
                cluster.restart(PLACE, *victim, &make);
                time += DOWN + UP;
                recorder.wait_until(time);
            }
            time
        });
        let history = recorder.with(|history, _| history.clone());
        let answered = history.operations().iter().filter(|it| !it.is_pending());
        let answered = answered.map(|it| (it.invoked, it.ended)).collect();
        let late = history.operations().iter().find(|it| it.is_pending());
        let late = late.map(|it| {
            format!("a call of client {} is refused or gets no answer in 5 seconds", it.process)
        });
        let stopped = (0..nodes.len()).find_map(|node| cluster.failure(node));
        Self { answered, kills, end, problem: running.violation(&history).or(stopped).or(late) }
    }

    /// Whether every call was answered, the responses are consistent, and no node has stopped by itself.
    pub fn holds(&self) -> bool {
        self.problem.is_none()
    }

    /// The number of calls that were answered.
    pub fn answered(&self) -> usize {
        self.answered.len()
    }

    /// The longest time that a client waited for a response that came, in milliseconds.
    pub fn longest_wait(&self) -> f64 {
        self.answered.iter().map(|(from, to)| 1e3 * (to - from)).fold(0.0, f64::max)
    }

    fn summary(&self) -> String {
        match &self.problem {
            Some(problem) => format!("In real processes, {}.", problem.trim_end_matches('.')),
            None => format!(
                "{} got consistent answers, and the longest wait was {:.0} ms.",
                counted(self.answered(), "call"),
                self.longest_wait()
            ),
        }
    }

    /// The answers per second over time, and a line for each period in which a node is down.
    fn chart(&self) -> Chart {
        let mut rates = vec![0.0; (self.end / INTERVAL).round() as usize];
        for (_, ended) in &self.answered {
            if let Some(rate) = rates.get_mut((ended / INTERVAL) as usize) {
                *rate += 1.0 / INTERVAL;
            }
        }
        let times: Vec<f64> = (0..rates.len()).map(|at| (at as f64 + 0.5) * INTERVAL).collect();
        let chart = Chart::new("What the clients saw").x("time (s)").y("answers per second");
        let above = 1.1 * rates.iter().copied().fold(0.0, f64::max);
        self.kills.iter().fold(chart.from_zero().line("all clients", &times, &rates), |it, kill| {
            it.line(&format!("{} is down", kill.0), &[kill.1, kill.1 + DOWN], &[above; 2])
        })
    }
}

impl Rich for LoadTest {
    fn bundle(&self) -> Bundle {
        let (holds, summary) = (self.holds().into(), self.summary());
        let chart = (!self.answered.is_empty()).then(|| self.chart().bundle());
        let html = banner(holds, &summary) + &chart.as_ref().map(player::page).unwrap_or_default();
        chart
            .unwrap_or_default()
            .with("text/plain", marked(holds, &summary))
            .with("text/html", html)
    }
}

impl Holds for LoadTest {
    fn verdict(&self) -> (bool, String) {
        (self.holds(), self.problem.clone().unwrap_or_default())
    }
}
