//! The interventions of a session, and the lines in which they are written.

use std::fmt;

/// The most interventions of a session.
const MOST: usize = 200;

#[derive(Clone, Debug, PartialEq)]
pub struct Intervention {
    pub at: f64,
    pub action: Action,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    Crash(Vec<usize>),
    Slow(Vec<usize>, f64),
    Cut(Vec<usize>),
    Deafen(Vec<usize>),
    /// Without nodes, it heals all.
    Heal(Vec<usize>),
    Load(f64),
    Servers(usize),
}

/// Reads a session, and puts it in order of time.
pub fn read(text: &str) -> Result<Vec<Intervention>, String> {
    let lines = text.lines().map(|line| line.split("//").next().unwrap_or_default().trim());
    let mut all = vec![];
    for line in lines.filter(|line| !line.is_empty()) {
        if all.len() == MOST {
            return Err(format!("a session may have {MOST} interventions; remove some"));
        }
        all.push(intervention(line).ok_or_else(|| format!(
"`{line}` is no intervention; write a time and an action, as in `at 2000: crash 0 1`, or with \
                 `slow 0 by 5`, `cut 0`, `deafen 0`, `heal`, `load 1.5` or `servers 2`"
))?);
    }
    all.sort_by(|a, b| a.at.total_cmp(&b.at));
    Ok(all)
}

fn intervention(line: &str) -> Option<Intervention> {
    let line = line.to_lowercase();
    let (time, action) = line.strip_prefix("at ")?.split_once(':')?;
    let words: Vec<&str> = action.split([' ', '\t', ',']).filter(|word| !word.is_empty()).collect();
    let nodes = |words: &[&str]| {
        words
            .iter()
            .map(|word| word.parse().ok())
            .collect::<Option<Vec<usize>>>()
            .filter(|it| !it.is_empty())
    };
    let factor = |word: &str| word.parse().ok().filter(|it: &f64| *it > 0.0 && it.is_finite());

    let action = match &words[..] {
        ["crash", rest @ ..] => Action::Crash(nodes(rest)?),
        ["slow", rest @ .., "by", by] => Action::Slow(nodes(rest)?, factor(by)?),
        ["cut", rest @ ..] => Action::Cut(nodes(rest)?),
        ["deafen", rest @ ..] => Action::Deafen(nodes(rest)?),
        ["heal"] => Action::Heal(vec![]),
        ["heal", rest @ ..] => Action::Heal(nodes(rest)?),
        ["load", by] => Action::Load(factor(by)?),
        ["servers", count] => Action::Servers(count.parse().ok()?),
        _ => return None,
    };
    Some(Intervention { at: time.trim().replace('_', "").parse().ok()?, action })
}

impl Action {
    pub fn nodes(&self) -> &[usize] {
        match self {
            Self::Crash(nodes)
            | Self::Slow(nodes, _)
            | Self::Cut(nodes)
            | Self::Deafen(nodes)
            | Self::Heal(nodes) => nodes,
            Self::Load(_) | Self::Servers(_) => &[],
        }
    }
}

impl fmt::Display for Intervention {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let nodes: String = self.action.nodes().iter().map(|node| format!(" {node}")).collect();
        write!(f, "at {}: ", self.at)?;
        match self.action {
            Action::Crash(_) => write!(f, "crash{nodes}"),
            Action::Slow(_, factor) => write!(f, "slow{nodes} by {factor}"),
            Action::Cut(_) => write!(f, "cut{nodes}"),
            Action::Deafen(_) => write!(f, "deafen{nodes}"),
            Action::Heal(_) => write!(f, "heal{nodes}"),
            Action::Load(factor) => write!(f, "load {factor}"),
            Action::Servers(count) => write!(f, "servers {count}"),
        }
    }
}
