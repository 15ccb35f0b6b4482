//! A game against a protocol: its branches, and the reader's place in them.

use pillars_models::tools::actor::{NextStep, Replay, StepKind};
use std::collections::VecDeque;

/// What the reader can do.
#[derive(Clone, Debug, PartialEq)]
pub enum Move {
    /// Takes the possible step with this index.
    Take(usize),
    /// Lets all messages arrive.
    Deliver,
    /// Takes the steps of this schedule.
    Follow(String),
    /// Takes the moves that are left of an earlier board, as far as they are possible.
    Resume,
    /// Goes to the state after this many steps of the current branch.
    GoTo(usize),
    /// Goes to the end of the branch with this index.
    Switch(usize),
    /// Brings a node of a large system into the picture.
    Show(usize),
}

/// The run up to the reader's place, and what can happen next. Making one runs the reader's code, which may panic.
pub struct Position {
    pub run: Replay,
    pub possible: Vec<NextStep>,
}

impl Position {
    fn new(run: Replay) -> Self {
        let mut possible = run.possible();
        possible.extend((0..run.nodes().len()).filter_map(|node| run.cut(node)));
        Self { possible, run }
    }

    fn within(branch: &Replay, steps: usize) -> Self {
        Self::new(if steps < branch.steps().len() { branch.prefix(steps) } else { branch.clone() })
    }
}

pub struct Game {
    /// Each branch as a run to its end. None is a prefix of another.
    pub branches: Vec<Replay>,
    pub branch: usize,
    pub now: Position,
    /// The node that the reader has asked to see.
    pub chosen: Option<usize>,
    /// The lines of the moves of an earlier board that have not been taken on this one.
    pub left: VecDeque<String>,
}

impl Game {
    pub fn new(start: &Replay) -> Self {
        let now = Position::within(start, usize::MAX);
        Self { branches: vec![start.clone()], branch: 0, now, chosen: None, left: VecDeque::new() }
    }

    /// The number of steps up to the reader's place.
    pub fn at(&self) -> usize {
        self.now.run.steps().len()
    }

    /// Whether a message in flight can arrive.
    pub fn can_deliver(&self) -> bool {
        self.now.possible.iter().any(|it| it.kind == StepKind::Receive)
    }

    /// The possible step that stands for the first move that is left. Its message may have another content by now.
    pub fn next_left(&self) -> Option<String> {
        let (wanted, possible) = (self.left.front()?, || self.now.possible.iter());
        let is_alike =
            |it: &&NextStep| it.kind != StepKind::Repeat && outline(&it.line) == outline(wanted);
        let step = possible().find(|it| it.line == *wanted).or_else(|| possible().find(is_alike));
        step.map(|it| it.line.clone())
    }

    /// Makes a move. If it is refused, or if the reader's code panics, the game stays as it was.
    pub fn make(&mut self, wanted: &Move) -> Result<(), String> {
        match *wanted {
            Move::Take(step) => {
                let step = self.now.possible.get(step).ok_or("That step is not possible here.")?;
                let line = step.line.clone();
                let is_next = self.next_left().as_ref() == Some(&line);
                self.take(&line)?;
                self.left.drain(..usize::from(is_next));
            }
            Move::Deliver if self.can_deliver() => return self.take("all messages arrive"),
            Move::Deliver => {}
            Move::Follow(ref schedule) => return self.take(schedule),
            Move::Resume => {
                while let Some(line) = self.next_left() {
                    self.take(&line)?;
                    self.left.pop_front();
                }
            }
            Move::GoTo(step) => self.go(self.branch, step),
            Move::Switch(branch) if branch == self.branch => {}
            Move::Switch(branch) => self.go(branch, usize::MAX),
            Move::Show(node) => self.chosen = Some(node),
        }
        Ok(())
    }

    fn go(&mut self, branch: usize, steps: usize) {
        if let Some(run) = self.branches.get(branch) {
            self.now = Position::within(run, steps);
            self.branch = branch;
        }
    }

    fn take(&mut self, lines: &str) -> Result<(), String> {
        let run = self.now.run.then(lines);
        if let Some(why) = run.stopped() {
            return Err(format!("The move is not made: {why}."));
        }
        let next = Position::new(run.clone());
        let has_it = |branch: &usize| self.branches[*branch].steps().starts_with(run.steps());
        let continues = |branch: &Replay| run.steps().starts_with(branch.steps());
        match std::iter::once(self.branch).chain(0..self.branches.len()).find(has_it) {
            Some(branch) => self.branch = branch,
            None => {
                self.branch =
                    self.branches.iter().position(continues).unwrap_or(self.branches.len());
                match self.branches.get_mut(self.branch) {
                    Some(branch) => *branch = run,
                    None => self.branches.push(run),
                }
            }
        }
        self.now = next;
        Ok(())
    }

    /// The earlier branch with which this one has the most steps in common, and their number.
    pub fn fork(&self, branch: usize) -> Option<(usize, usize)> {
        let steps = self.branches[branch].steps();
        let common =
            |other: &Replay| steps.iter().zip(other.steps()).take_while(|(a, b)| a == b).count();
        self.branches[..branch].iter().map(common).enumerate().rev().max_by_key(|(_, it)| *it)
    }
}

/// The line of a step up to the name of its message.
pub fn outline(line: &str) -> &str {
    line.split(['(', '{', '@']).next().unwrap_or(line).trim_end()
}
