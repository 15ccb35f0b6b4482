//! Finds the step of an animation that a slide asks for, such as `first "times out"` or `most waiting`.

use std::collections::BTreeSet;

use serde_json::Value;

use super::settings::Step as Wanted;
use crate::Result;

const CONDITION: &str = r#"(?:"([^"]+)"|(\w+) *([<>]=?|=) *(\d+(?:\.\d+)?))"#;

#[derive(Clone, Default)]
pub struct Step {
    pub number: usize,
    pub sentence: String,
    values: Vec<(&'static str, f64)>,
}

impl Step {
    fn value(&self, name: &str) -> Result<f64> {
        match self.values.iter().find(|it| it.0 == name) {
            Some((_, value)) => Ok(*value),
            None => {
                let names = Vec::from_iter(self.values.iter().map(|it| it.0)).join(", ");
                refuse!("this picture has no quantity `{name}`; in \"step\", use {names}")
            }
        }
    }

    fn meets(&self, condition: &regex_lite::Captures) -> Result<bool> {
        if let Some(words) = condition.get(1) {
            let [sentence, words] = [&self.sentence, words.as_str()]
                .map(|text| text.replace(['“', '”'], "").to_lowercase());
            let is_word = |c: char| c.is_alphanumeric() || c == '_';
            let stands_alone = |at: usize| {
                !sentence[..at].ends_with(is_word)
                    && !sentence[at + words.len()..].starts_with(is_word)
            };
            return Ok(sentence.match_indices(&words).any(|(at, _)| stands_alone(at)));
        }

        let (value, limit) = (self.value(&condition[2])?, condition[4].parse().unwrap_or_default());
        let signs = &condition[3];
        Ok(signs.contains('<') && value < limit
            || signs.contains('>') && value > limit
            || signs.contains('=') && value == limit)
    }
}

pub fn chosen(film: &Value, wanted: &Wanted) -> Result<Step> {
    let steps = steps_of(film);
    let rule = match wanted {
        Wanted::Rule(rule) => rule,
        Wanted::Number(number) => {
            let index =
                usize::try_from(if *number < 0 { steps.len() as i64 + number } else { *number });
            let step = index.ok().and_then(|index| steps.get(index).cloned());
            return step
                .map_or_else(|| refuse!("the figure has no step {number}; correct \"step\""), Ok);
        }
    };

    let form = regex!(format!(
        r"^(?:(?:first|last) +{CONDITION}|most +(?<most>\w+))(?: +and +{CONDITION})*$"
    ));
    let Some(choice) = form.captures(rule) else {
        refuse!(
            "`{rule}` is not a step; write it like `end`, `first \"times out\"` or `most waiting`"
        );
    };
    let conditions = Vec::from_iter(regex!(CONDITION).captures_iter(rule));

    let mut best: Option<(f64, &Step)> = None;
    for step in steps.iter().filter(|step| !step.values.is_empty()) {
        if !conditions
            .iter()
            .try_fold(true, |is_met, it| Ok::<_, crate::Refusal>(is_met && step.meets(it)?))?
        {
            continue;
        }
        let rank = match choice.name("most") {
            Some(name) => step.value(name.as_str())?,
            None if rule.starts_with("last") => step.number as f64,
            None => 0.0,
        };
        best = best.filter(|(highest, _)| *highest >= rank).or(Some((rank, step)));
    }
    match best {
        Some((_, step)) => Ok(step.clone()),
        None => {
            refuse!("no step of this run fits `{rule}`; change the experiment, or correct \"step\"")
        }
    }
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

fn steps_of(film: &Value) -> Vec<Step> {
    let Some(steps) = film.get("steps") else { return steps_of_queues(film) };
    let step = |(number, step): (usize, &Value)| Step {
        number,
        sentence: step["sentence"].as_str().unwrap_or_default().to_owned(),
        values: vec![("time", step["time"].as_f64().unwrap_or_default())],
    };
    items(steps).iter().enumerate().map(step).collect()
}

/// Counts the jobs and the servers of the first run, as `chart/queues/replay.js` does.
fn steps_of_queues(film: &Value) -> Vec<Step> {
    let (lane, whole) =
        (&film["lanes"][0], |number: &Value| number.as_u64().unwrap_or_default() as usize);
    let gaps = Vec::from_iter(
        [0.0].into_iter().chain(items(&film["gaps"]).iter().filter_map(Value::as_f64)),
    );

    let (mut moves, mut at) = (vec![vec![]; gaps.len()], 0);
    for fields in items(&lane["moves"]) {
        let [job, since, site, ticket] = [0, 1, 2, 5].map(|index| whole(&fields[index]));
        at += since;
        if let Some(of_step) =
            moves.get_mut(at).filter(|_| lane["sites"][site]["service"] != "backoff")
        {
            of_step.push((fields[3].as_str().unwrap_or_default(), (site, job, ticket)));
        }
    }

    let (mut steps, mut ticks, mut failed) = (vec![], 0.0, 0.0);
    let (mut present, mut served) = (BTreeSet::new(), BTreeSet::new());
    for (number, (gap, moves)) in gaps.into_iter().zip(moves).enumerate() {
        ticks += gap;
        for (change, visit) in moves {
            match change {
                "breaks" => failed += 1.0,
                "repaired" => failed -= 1.0,
                "joins" => _ = present.insert(visit),
                "starts" => _ = served.insert(visit),
                "interrupted" => _ = served.remove(&visit),
                "finishes" | "gives up" => _ = (served.remove(&visit), present.remove(&visit)),
                _ => {}
            }
        }
        let idle_at = |(index, site): (usize, &Value)| {
            whole(&site["servers"]).saturating_sub(served.iter().filter(|it| it.0 == index).count())
        };
        let idle: usize = items(&lane["sites"]).iter().enumerate().map(idle_at).sum();
        let time = ticks / film["perUnit"].as_f64().unwrap_or(1.0);
        let (present, served) = (present.len() as f64, served.len() as f64);
        let values = vec![
            ("time", time),
            ("present", present),
            ("waiting", present - served),
            ("idle", idle as f64),
            ("failed", failed),
        ];
        steps.push(Step { number, values, ..Step::default() });
    }

    // One more step follows the means through the rest of the run.
    let mut curves = items(&film["lanes"]).iter().flat_map(|lane| items(&lane["curves"]));
    if curves.any(|curve| !items(&curve["later"]).is_empty()) {
        steps.push(Step { number: steps.len(), ..Step::default() });
    }
    steps
}
