//! Specifications of transaction commit and two-phase commit (Gray and Lamport 2006, sections 2 and
//! 3). The messages form a set that only grows: a message can be received if it is in the set.

use pillars_models::tools::model_check::{Condition, Happening, Model};
use pillars_models::truth::commit::{Rm, is_consistent};

/// The most resource managers that a state has room for.
const MOST: usize = 10;

/// The specification of transaction commit without a protocol: what resource managers may do if
/// each could see the state of all others (Gray and Lamport 2006, section 2).
#[derive(Clone, Copy, Debug)]
pub struct TransactionCommit {
    rms: usize,
}

/// The specification of two-phase commit, as a model for a `ModelChecker` (Gray and Lamport 2006,
/// section 3).
#[derive(Clone, Copy, Debug)]
pub struct TwoPhaseSpec {
    rms: usize,
    may_crash: bool,
    is_short: bool,
    aborts_in_doubt: bool,
}

impl TransactionCommit {
    /// Creates the specification for this number of resource managers.
    pub fn new(rms: usize) -> Self {
        Self { rms }
    }
}

impl Model for TransactionCommit {
    type State = Vec<Rm>;
    type Action = (usize, Rm);

    fn initial(&self) -> Vec<Vec<Rm>> {
        vec![vec![Rm::Working; self.rms]]
    }

    fn steps(&self, state: &Vec<Rm>, steps: &mut Vec<((usize, Rm), Vec<Rm>)>) {
        let all_prepared = state.iter().all(|rm| matches!(rm, Rm::Prepared | Rm::Committed));
        let none_committed = !state.contains(&Rm::Committed);
        for (at, rm) in state.iter().enumerate() {
            let mut becomes = |rm: Rm| {
                let mut next = state.clone();
                next[at] = rm;
                steps.push(((at, rm), next));
            };
            if *rm == Rm::Working {
                becomes(Rm::Prepared);
            }
            if *rm == Rm::Prepared && all_prepared {
                becomes(Rm::Committed);
            }
            if matches!(rm, Rm::Working | Rm::Prepared) && none_committed {
                becomes(Rm::Aborted);
            }
        }
    }

    fn conditions(&self) -> Vec<Condition<'_, Vec<Rm>>> {
        vec![Condition::always("consistent", |state: &Vec<Rm>| is_consistent(state))]
    }
}

/// A state of [`TwoPhaseSpec`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TwoPhaseState {
    rms: [Rm; MOST],
    count: u8,
    /// The coordinator's decision: `Some(true)` to commit, `Some(false)` to abort, `None` as long
    /// as it has not decided.
    pub decided: Option<bool>,
    /// The resource managers whose preparation the coordinator has heard of, and those that have
    /// announced it, as bit sets.
    heard: u16,
    said: u16,
    /// Whether the coordinator has crashed.
    pub is_down: bool,
}

/// A step of [`TwoPhaseSpec`]. Resource managers are numbered from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TwoPhaseAction {
    /// The coordinator receives the message that this resource manager has prepared.
    Hears(usize),
    /// The coordinator decides to commit, and announces it.
    Commits,
    /// The coordinator decides to abort, and announces it.
    Aborts,
    /// The coordinator crashes for good.
    Crashes,
    /// This resource manager prepares, and says so.
    Prepares(usize),
    /// This resource manager aborts on its own.
    Refuses(usize),
    /// This resource manager receives the decision: `true` to commit, `false` to abort.
    IsTold(usize, bool),
}

impl TwoPhaseState {
    /// Returns the states of the resource managers.
    pub fn rms(&self) -> &[Rm] {
        &self.rms[..usize::from(self.count)]
    }

    /// Returns whether every resource manager has committed or aborted.
    pub fn is_over(&self) -> bool {
        self.rms().iter().all(|rm| matches!(rm, Rm::Committed | Rm::Aborted))
    }
}

impl TwoPhaseSpec {
    /// Creates two-phase commit with this number of resource managers and a coordinator that never
    /// crashes.
    pub fn new(rms: usize) -> Self {
        Self { rms, may_crash: false, is_short: false, aborts_in_doubt: false }
    }

    /// Lets the coordinator crash at any time. It does not restart.
    pub fn coordinator_may_crash(self) -> Self {
        Self { may_crash: true, ..self }
    }

    /// Breaks the protocol: the coordinator commits even if one resource manager has not prepared
    /// yet.
    pub fn commits_one_short(self) -> Self {
        Self { is_short: true, ..self }
    }

    /// Breaks the protocol: a resource manager that has prepared may abort instead of waiting for
    /// the decision.
    pub fn aborts_in_doubt(self) -> Self {
        Self { aborts_in_doubt: true, ..self }
    }
}

impl Model for TwoPhaseSpec {
    type State = TwoPhaseState;
    type Action = TwoPhaseAction;

    fn initial(&self) -> Vec<TwoPhaseState> {
        let (rms, count) = ([Rm::Working; MOST], self.rms as u8);
        vec![TwoPhaseState { rms, count, decided: None, heard: 0, said: 0, is_down: false }]
    }

    fn steps(&self, state: &TwoPhaseState, steps: &mut Vec<(TwoPhaseAction, TwoPhaseState)>) {
        use TwoPhaseAction::{Aborts, Commits, Crashes, Hears, IsTold, Prepares, Refuses};
        let is_open = state.decided.is_none() && !state.is_down;
        let missing = self.rms as u32 - state.heard.count_ones();
        if is_open && missing <= u32::from(self.is_short) {
            steps.push((Commits, TwoPhaseState { decided: Some(true), ..*state }));
        }
        if is_open {
            steps.push((Aborts, TwoPhaseState { decided: Some(false), ..*state }));
        }
        if self.may_crash && !state.is_down {
            steps.push((Crashes, TwoPhaseState { is_down: true, ..*state }));
        }
        for rm in 0..self.rms {
            let bit = 1 << rm;
            let becomes = |rm_is: Rm| {
                let mut next = *state;
                next.rms[rm] = rm_is;
                next
            };
            if is_open && state.said & bit != 0 {
                steps.push((Hears(rm), TwoPhaseState { heard: state.heard | bit, ..*state }));
            }
            if state.rms[rm] == Rm::Working {
                let prepared = TwoPhaseState { said: state.said | bit, ..becomes(Rm::Prepared) };
                steps.push((Prepares(rm), prepared));
                steps.push((Refuses(rm), becomes(Rm::Aborted)));
            }
            if self.aborts_in_doubt && state.rms[rm] == Rm::Prepared {
                steps.push((Refuses(rm), becomes(Rm::Aborted)));
            }
            if let Some(commits) = state.decided {
                let rm_is = if commits { Rm::Committed } else { Rm::Aborted };
                steps.push((IsTold(rm, commits), becomes(rm_is)));
            }
        }
    }

    fn conditions(&self) -> Vec<Condition<'_, TwoPhaseState>> {
        let all = |state: &TwoPhaseState, rm: Rm| state.rms().iter().all(|it| *it == rm);
        vec![
            Condition::always("consistent", |state: &TwoPhaseState| is_consistent(state.rms())),
            Condition::sometimes("all commit", move |state| all(state, Rm::Committed)),
            Condition::sometimes("all abort", move |state| all(state, Rm::Aborted)),
        ]
    }

    fn processes(&self) -> Vec<String> {
        let rms = (0..self.rms).map(|rm| format!("RM {rm}"));
        std::iter::once("coordinator".to_owned()).chain(rms).collect()
    }

    fn happening(
        &self,
        _: &TwoPhaseState,
        action: &TwoPhaseAction,
        _: &TwoPhaseState,
    ) -> Happening {
        use TwoPhaseAction::{Aborts, Commits, Crashes, Hears, IsTold, Prepares, Refuses};
        let says = |commits: bool| if commits { "commit" } else { "abort" }.to_owned();
        let to_all = |text: String| (1..=self.rms).map(|rm| (rm, text.clone())).collect();
        let at = |process: usize, label: &str| Happening {
            process,
            label: label.to_owned(),
            ..Happening::default()
        };
        match *action {
            Hears(rm) => {
                let received = Some((rm + 1, "prepared".to_owned()));
                Happening { received, ..Happening::default() }
            }
            Commits => Happening { sent: to_all(says(true)), ..at(0, "decides to commit") },
            Aborts => Happening { sent: to_all(says(false)), ..at(0, "decides to abort") },
            Crashes => Happening { whiles: vec![(0, "down".to_owned())], ..at(0, "") },
            Prepares(rm) => {
                Happening { sent: vec![(0, "prepared".to_owned())], ..at(rm + 1, "prepared") }
            }
            Refuses(rm) => at(rm + 1, "aborted"),
            IsTold(rm, commits) => {
                let label = if commits { "committed" } else { "aborted" };
                Happening { received: Some((0, says(commits))), ..at(rm + 1, label) }
            }
        }
    }
}
