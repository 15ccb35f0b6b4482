//! A run whose steps somebody has chosen: a counterexample, a schedule in a cell, or a game against the protocol.

mod causes;
mod drawing;
mod ending;
mod flood;
mod lines;
mod links;
mod moves;
mod recorded;
mod shrink;
mod starved;
mod step;
mod timetable;
mod views;
mod walk;
mod world;

pub(crate) use ending::PATIENCE;
pub(crate) use flood::{flooding, most_frequent};
pub(crate) use links::Fate;
pub use moves::{NextStep, StepKind};
pub(crate) use shrink::Shrinker;
pub(crate) use starved::Starved;
pub(crate) use step::{Action, Ending, Given, Step};
pub(crate) use timetable::{Occasion, Timetable};
pub use views::StepView;
pub(crate) use walk::{Walked, Walks};
pub(crate) use world::World;

use crate::actor::{Design, Entry, Ledger, Node, States};
use crate::cluster::{Broken, FaultKind, NodeView, SpaceTime};
use crate::guarantees::{Judgement, Sign};
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

/// The most steps that one line “all messages arrive” stands for.
const MOST: usize = 2_000;

/// A run of a `System` along a schedule, which lists one step on each line. `System::replay` makes
/// one from text, and each counterexample is one. It ends at the first violated guarantee.
///
/// | line | step |
/// |---|---|
/// | `node 0 gets request 0 from client 0: write 1` | a client sends a request |
/// | `node 1 receives from node 0: Ping` | a message arrives, or arrives again |
/// | `node 1 misses from node 0: Ping` | a message is lost |
/// | `node 0 times out: Election` | a timer fires |
/// | `node 0 syncs` | the sync that the node waits for completes |
/// | `node 0 crashes`, `node 0 crashes and loses 1 unsynced write`, `node 0 restarts` | faults |
/// | `the network cuts off node 0, node 1`, `the network heals` | a partition: messages between these nodes and the others wait until it heals |
/// | `all messages arrive`, `all messages arrive among node 0, node 2` | messages arrive in order and syncs complete, until none is left |
/// | `10 ms pass` | clocks advance; they also do when a timer fires |
/// | `the faults are over` | no fault may follow, and later requests must succeed |
/// | `nothing more happens`, `the last 4 steps repeat for ever`, `the run goes on without faults` | the run goes on for ever in this way, which violates a liveness guarantee that is still owed |
/// | `the nodes never come to rest` | the messages in flight cause new ones for ever, which is a flood |
///
/// The first words of a message are enough, such as its name; they stand for the oldest such message.
/// A line may end with what its handler chooses and reads from clocks, as in
/// `@ choices 1 0; clock 12.5; wall 3`. Empty lines and lines that begin with `//` are skipped.
/// In `node 1 receives from node 0 (sent in step 4): Ping(7)`, any `Ping` of step 4 will do if that message no
/// longer exists, so that a schedule survives an edit of the program.
///
/// What a handler prints stands under its step. `transcript` also shows what each step has changed.
#[derive(Clone)]
pub struct Replay {
    pub(crate) design: Arc<Design>,
    /// The starts of all nodes, and then the other steps.
    pub(crate) steps: Vec<Step>,
    pub(crate) lines: Vec<String>,
    printed: Vec<String>,
    remarks: Vec<Vec<String>>,
    pub(crate) nodes: Vec<Node>,
    pub(crate) ledger: Ledger,
    broken: Option<Broken>,
    stopped: Option<String>,
    cut_off: Vec<usize>,
    /// A step in which a timer has overtaken a message or an earlier timer, against the system's assumption.
    early_timer: Option<usize>,
    drawn: SpaceTime,
}

impl Replay {
    /// Takes those of the steps that are possible.
    pub(crate) fn of(design: &Arc<Design>, steps: &[Step]) -> Self {
        Self::continued(design, steps, "Replay", "")
    }

    /// Takes the possible ones of the steps, and then those of the schedule up to the first that is impossible.
    #[track_caller]
    pub(crate) fn continued(design: &Arc<Design>, steps: &[Step], place: &str, text: &str) -> Self {
        let lines = (1..).zip(text.lines().map(str::trim));
        let lines: Vec<_> =
            lines.filter(|(_, it)| !it.is_empty() && !it.starts_with("//")).collect();
        // Read all lines first, so that a mistake is reported even after the end of the run.
        let (unstarted, mut starts) = (World::unstarted(design, false), steps.to_vec());
        for (number, line) in &lines {
            let group = unstarted.group(line).map(|group| group.map(|_| None));
            match group.unwrap_or_else(|| unstarted.parse(line)) {
                Ok(step) => starts.extend(step.filter(Step::is_start)),
                Err(why) => panic!("{place}: line {number}, “{line}”, is not a step: {why}"),
            }
        }
        let mut world = World::unstarted(design, true);
        let (mut taken, mut printed, mut remarks) = (vec![], vec![], vec![]);
        let mut take = |world: &mut World, step: &Step| {
            let line = world.line(step);
            let lost = design.lost_writes(step, &world.nodes[step.node]);
            let is_taken = world.take(step);
            // A crash may have lost fewer writes than it was allowed to.
            let step = world.steps.last().filter(|_| is_taken);
            taken.extend(step.map(|it| if it.has_message() { line } else { it.text(design) }));
            if is_taken {
                let traces = std::mem::take(&mut world.traces);
                let own =
                    traces.own.iter().map(|it| format!("and receives from itself: {}", it.line()));
                let lost =
                    (!lost.is_empty()).then(|| format!("not on the disk: {}", lost.join(", ")));
                remarks.push(own.chain(lost).collect());
                printed.push(traces.printed);
            }
            is_taken
        };
        for step in design.starts(&starts).iter().chain(steps) {
            take(&mut world, step);
        }
        let mut stopped = None;
        for (number, line) in lines {
            if let Some(Ok(group)) = world.group(line) {
                let arrives =
                    |_: &usize| world.next_within(&group).is_some_and(|it| take(&mut world, &it));
                if (0..MOST).take_while(arrives).count() == MOST {
                    stopped =
                        Some(format!("in line {number}, messages still arrive after 2,000 steps"));
                    break;
                }
                continue;
            }
            let step = world.parse(line).ok().flatten();
            if !step.is_some_and(|step| step.is_start() || take(&mut world, &step)) {
                let why = format!("line {number}, “{line}”, is not possible there");
                stopped = world.breach.is_none().then_some(why);
                break;
            }
        }
        let World { nodes, ledger, steps, breach, drawing, latest, cut_off, .. } = world;
        let lines = taken.into_iter().zip(&steps).map(|(line, step)| line + &step.given.text());
        let step = steps.len().saturating_sub(nodes.len()) as u64;
        Self {
            design: design.clone(),
            lines: lines.collect(),
            printed,
            remarks,
            steps,
            nodes,
            ledger,
            broken: breach.map(|(property, what)| Broken { property, what, at: step as f64, step }),
            stopped,
            cut_off,
            early_timer: latest.early_timer,
            drawn: drawing.map(|it| it.finish()).unwrap_or_default(),
        }
    }

    /// Whether the whole schedule was possible and has violated no guarantee. Once a bug is fixed,
    /// its schedule is often no longer possible, so test that with `broken().is_none()`.
    pub fn holds(&self) -> bool {
        self.broken.is_none() && self.stopped.is_none()
    }

    /// The sign of the run. It is a flag if the run has reached its goal, and a question mark if it has violated
    /// no guarantee, but has not reached the end of its schedule or its goal.
    pub fn sign(&self) -> Sign {
        if self.reaches_goal() {
            return Sign::Reached;
        }
        let doubt = self.stopped().or(self.goal().map(|_| "the goal is not reached"));
        Judgement::of(self.broken().map(|it| it.property), doubt).sign()
    }

    /// The guarantee that the last step has broken, if it has broken one.
    pub fn broken(&self) -> Option<&Broken> {
        self.broken.as_ref()
    }

    /// The first line of the schedule that was not possible, in words. The run ends before it.
    pub fn stopped(&self) -> Option<&str> {
        self.stopped.as_deref()
    }

    /// The same run as only the beginning of a schedule, for a reason that is given as a clause.
    #[doc(hidden)]
    pub fn cut_short(self, why: String) -> Self {
        Self { stopped: self.stopped.clone().or(self.broken.is_none().then_some(why)), ..self }
    }

    /// The lines of the steps that were taken.
    pub fn steps(&self) -> &[String] {
        &self.lines[self.nodes.len().min(self.lines.len())..]
    }

    /// Whether the last line says how the run goes on for ever, as that of a run without progress does.
    pub fn is_endless(&self) -> bool {
        self.steps.last().is_some_and(|step| matches!(step.action, Action::End(_)))
    }

    /// The steps that repeat for ever, as indices into [`steps`](Replay::steps), if the run ends in a
    /// loop. The steps before them are its *stem*.
    pub fn cycle(&self) -> Option<Range<usize>> {
        let Action::End(Ending::Loop(length)) = self.steps.last()?.action else { return None };
        let end = self.steps().len() - 1;
        Some(end - length..end)
    }

    /// The schedule as text, for `System::replay`.
    pub fn schedule(&self) -> String {
        let is_needed =
            |(step, _): &(&Step, &String)| !step.is_start() || !step.given.text().is_empty();
        let lines = self.steps.iter().zip(&self.lines).filter(is_needed);
        lines.map(|(_, line)| line.as_str()).collect::<Vec<_>>().join("\n")
    }

    /// The states of the nodes after the last step.
    pub fn states(&self) -> States<'_> {
        States::new(&self.nodes, self.ledger.answered)
    }

    /// The steps that are possible next, node by node. There are none after a violated guarantee.
    pub fn possible(&self) -> Vec<NextStep> {
        World::after(&self.design, &self.steps, false).possible()
    }

    /// The step that moves a node to the other side of the partition, or begins one, if that is
    /// possible next. [`possible`](Replay::possible) does not list such steps.
    pub fn cut(&self, node: usize) -> Option<NextStep> {
        let mut nodes = self.cut_off.clone();
        match nodes.contains(&node) {
            true => nodes.retain(|it| *it != node),
            false => nodes.push(node),
        }
        nodes.sort_unstable();
        let is_over = self.steps.iter().any(|it| matches!(it.action, Action::Stabilize));
        let may_cut = self.design.fuzzer.allows(FaultKind::Partition) && !is_over;
        let has_two_sides = node < self.nodes.len() && nodes.len() < self.nodes.len();
        let line = || Step::new(0, Action::Cut(nodes)).text(&self.design);
        (may_cut && has_two_sides && self.broken.is_none()).then(|| NextStep {
            kind: StepKind::Cut,
            node,
            line: line(),
        })
    }

    /// The nodes that a partition has cut off from the others after the last step.
    pub fn cut_off(&self) -> &[usize] {
        &self.cut_off
    }

    /// The steps, and then the one that heals the partition, if there is one.
    pub(crate) fn healed(&self) -> Vec<Step> {
        let heals = (!self.cut_off.is_empty()).then(|| Step::new(0, Action::Cut(vec![])));
        self.steps.iter().cloned().chain(heals).collect()
    }

    /// This run, continued by the steps of a schedule.
    ///
    /// # Panics
    /// If a line is not a step.
    #[track_caller]
    pub fn then(&self, schedule: &str) -> Self {
        Self::continued(&self.design, &self.steps, "Replay::then", schedule)
    }

    /// The run of only the first `steps` steps.
    pub fn prefix(&self, steps: usize) -> Self {
        let end = self.steps.len().min(self.nodes.len().saturating_add(steps));
        Self::of(&self.design, &self.steps[..end])
    }

    /// The space-time diagram of the run. Its times are the numbers of the steps, from 1.
    pub fn diagram(&self) -> &SpaceTime {
        &self.drawn
    }

    /// The clients' operations in the order of their requests, such as "client 0: write 1 → ok".
    pub fn operations(&self) -> Vec<String> {
        let (object, mut all) = (&self.design.object, Vec::<(usize, String, String)>::new());
        for (client, entry) in &self.ledger.entries {
            let end = match entry {
                Entry::Invoked(_, _, call) => {
                    all.push((*client, object.call_text(call), "no answer yet".to_owned()));
                    continue;
                }
                Entry::Returned(reply) => object.reply_text(reply),
                Entry::Failed => "refused".to_owned(),
                Entry::TimedOut => "no answer".to_owned(),
            };
            if let Some(last) = all.iter_mut().rfind(|it| it.0 == *client) {
                last.2 = end;
            }
        }
        all.iter().map(|(client, call, end)| format!("client {client}: {call} → {end}")).collect()
    }

    /// The nodes after the last step, in words.
    pub fn nodes(&self) -> Vec<NodeView> {
        self.nodes.iter().map(|node| self.design.view(node)).collect()
    }

    /// What the handlers have printed in each of the [`steps`](Replay::steps). The text of the first
    /// starts is in [`printed_at_start`](Replay::printed_at_start).
    pub fn printed(&self) -> &[String] {
        &self.printed[self.nodes.len().min(self.printed.len())..]
    }

    /// What each of the [`steps`](Replay::steps) does beyond its line: the messages that its node sends to itself,
    /// and the writes that a crash loses.
    pub fn remarks(&self) -> &[Vec<String>] {
        &self.remarks[self.nodes.len().min(self.remarks.len())..]
    }

    /// What the nodes have printed when they first started.
    pub fn printed_at_start(&self) -> String {
        self.printed.iter().take(self.nodes.len()).map(String::as_str).collect()
    }

    /// Repeats the run, and shows each step to `visit`, beginning with the start of each node.
    pub fn visit(&self, visit: impl FnMut(StepView)) {
        self.visit_in_detail_after(0, visit);
    }

    /// As [`visit`](Replay::visit), but quicker for a long run with large states: in the first `steps`
    /// steps, a node has its fields, disk and log only after its last step among them.
    pub fn visit_in_detail_after(&self, steps: usize, mut visit: impl FnMut(StepView)) {
        self.design.visit(&self.steps, &self.lines, steps, &mut |_, step, _| visit(step));
    }

    /// The violated guarantee in the words of the system's author, if it is an invariant with a
    /// [`meaning`](crate::system::System::meaning).
    pub fn meaning(&self) -> Option<&str> {
        let property = self.broken.as_ref()?.property;
        self.design.meanings.iter().find(|it| it.0 == property).map(|it| it.1.as_str())
    }

    /// The result in a sentence or two.
    pub fn verdict(&self) -> String {
        let who = match self.is_endless() {
            true => "The run".to_owned(),
            false => format!("Step {}", self.steps().len()),
        };
        let why = self.design.explanation.as_ref().map(|why| why(&self.states(), &self.ledger));
        let goal = self.goal().map(|goal| match (self.reaches_goal(), why) {
            (true, None) => format!("The goal “{goal}” is reached."),
            (false, None) => format!("The goal “{goal}” is not reached yet."),
            (true, Some(why)) => format!("The goal “{goal}” is reached. {why}"),
            (false, Some(why)) => format!("The goal “{goal}” is not reached. {why}"),
        });
        let trouble = match (&self.broken, &self.stopped) {
            (Some(Broken { property, what, .. }), _) => {
                Some(format!("{who} breaks the promise “{property}”: {what}."))
            }
            (None, Some(why)) => Some(format!("The schedule stops with no promise broken: {why}.")),
            (None, None) => None,
        };
        let verdict = match (goal, trouble) {
            (Some(goal), Some(trouble)) => format!("{goal} {trouble}"),
            (goal, trouble) => goal.or(trouble).unwrap_or("No promise is broken.".to_owned()),
        };
        match self.early_timer {
            Some(step) => format!(
                "{verdict} By step {step} a timer has overtaken a message or an earlier timer, \
                 although the system is synchronous."
            ),
            None => verdict,
        }
    }
}

/// Written as the verdict, followed by the numbered steps with what they have printed.
impl fmt::Display for Replay {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let print = |f: &mut fmt::Formatter, text: &str| {
            text.lines().try_for_each(|line| write!(f, "\n     │ {line}"))
        };
        f.write_str(&self.verdict())?;
        print(f, &self.printed_at_start())?;
        for ((number, line), printed) in (1..).zip(self.steps()).zip(self.printed()) {
            write!(f, "\n{number:3}. {line}")?;
            self.remarks()[number - 1].iter().try_for_each(|it| write!(f, "\n     {it}"))?;
            print(f, printed)?;
        }
        Ok(())
    }
}

impl fmt::Debug for Replay {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
