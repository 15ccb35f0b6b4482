//! Ends the guards of earlier cells before a cell that needs their locks.

use crate::kinds::is_blocked;
use crate::parse::{MethodCall, Statement, words};
use crate::session::{Ended, SessionState};
use crate::step::{Chunk, Step, free_names};
use crate::variable::Id;
use pillars_jupyter::Cell;
use std::collections::BTreeSet;

/// Ends the guards that would make these steps block or panic, and the `later` ones, which stem from this cell or
/// from one below it. Returns a message for each.
pub fn end_guards(
    steps: &mut Vec<Step>,
    cell: &Cell,
    later: &BTreeSet<String>,
    session: &mut SessionState,
) -> Vec<String> {
    let free = free_names(steps);
    let is_called = |blocked: &&String| {
        steps.iter().map(|step| &step.statement.flow).any(|flow| {
            let is_outer = |call: &MethodCall| {
                words(&call.receiver)
                    .first()
                    .is_some_and(|it| flow.reads.contains(it) && free.contains(it))
            };
            flow.methods.iter().any(|call| is_blocked(call, blocked) && is_outer(call))
        })
    };
    let guards = session.variables.values().filter_map(|it| {
        let call = it.blocks.iter().find(is_called).cloned();
        (call.is_some() || later.contains(&it.id.name)).then(|| (it.id.clone(), call))
    });

    let mut messages = vec![];
    for (id, call) in guards.collect::<Vec<_>>() {
        let name = &id.name;
        let group = session.history.groups.iter().find(|group| group.tied.contains(&id)).cloned();
        let is_used = |id: &&Id| session.current(id).is_some() && free.contains(&id.name);
        let youngest_used = group.iter().flat_map(|it| &it.tied).chain([&id]).filter(is_used).max();
        match youngest_used {
            // The cell uses the guard, or something that may borrow it.
            Some(used) if *used >= id => continue,
            // The cell uses a reference through which the guard was made, and that must not end with the group.
            Some(_) => steps.insert(0, dropping(name)),
            None => {
                let reason = match &call {
                    Some(call) => format!("cell {} needed `{call}`", cell.number),
                    None => format!("cell {} may have needed its lock", cell.number),
                };
                session.end(
                    name,
                    Ended::Because(format!("the guard `{name}` has ended, because {reason}")),
                );
                group.into_iter().for_each(|group| session.end_group(&group, &reason, true));
                session.collect();
            }
        }

        let why = match call {
            Some(call) => format!("`{call}` would fail or block while it lives"),
            None if steps.iter().flat_map(Step::names).any(|it| it == name) => continue,
            None => "this cell may need its lock".to_owned(),
        };
        messages.push(format!("the guard `{name}` was dropped, because {why}\n"));
    }
    messages
}

fn dropping(name: &str) -> Step {
    Step {
        statement: Statement { uses: [name.to_owned()].into(), ..Statement::default() },
        chunks: vec![Chunk::Generated(format!("::std::mem::drop({name});"))],
        is_hint: false,
    }
}
