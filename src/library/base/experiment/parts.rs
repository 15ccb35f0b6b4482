//! Sweeps that are divided between several runs of a notebook. The environment variable
//! `PILLARS_PARTS` names a folder in which measured series are stored as Parquet files. With
//! `PILLARS_PART=2/8`, a run measures the points 2, 10, 18 and so on of each series and stores
//! them. A run without it reads the stored points, measures the rest and stores the whole series.
//! The result has the same bytes, no matter which run measured a point.
//!
//! The name of a file contains a hash of the library and of all cells up to the one that measures,
//! so results of another program text are never used. Its metadata has the `Inputs` that the run had
//! read, and its points are measured again if one of these has changed. `pillars run` tells how many
//! points were read and what has changed; `PILLARS_REUSED` names the file from which it learns that.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::parquet::{self, Numbers};
use super::values::Point;
use crate::inputs::{Inputs, parts_folder};
use crate::own_files::unnoticed;
use crate::tools::doubt::{Cause, Doubt};
use crate::tools::sim::Estimate;

/// The keys in a file's metadata. A file lacks a key if its list would be empty.
const DOUBTS: &str = "pillars.doubts";
const INPUTS: &str = "pillars.inputs";

/// A hash of everything that has run up to this cell, and how often the cell has measured a series
/// of each name.
static CELL: Mutex<(String, BTreeMap<String, usize>)> =
    Mutex::new((String::new(), BTreeMap::new()));

/// Starts a cell. `origin` stands for everything that ran before it and for its own text. If it is
/// empty, nothing is stored or read.
pub(crate) fn begin_cell(origin: &str) {
    *cell() = (origin.to_owned(), BTreeMap::new());
}

fn cell() -> MutexGuard<'static, (String, BTreeMap<String, usize>)> {
    CELL.lock().unwrap_or_else(PoisonError::into_inner)
}

fn has_origin() -> bool {
    !cell().0.is_empty() && !WITHIN.get()
}

thread_local! {
    /// Whether this thread is measuring a point.
    static WITHIN: Cell<bool> = const { Cell::new(false) };
}

/// A guard that marks this thread as measuring a point. Dropping it clears the mark, even during a panic.
struct Within;

impl Within {
    fn begin() -> Self {
        WITHIN.set(true);
        Self
    }
}

impl Drop for Within {
    fn drop(&mut self) {
        WITHIN.set(false);
    }
}

/// One of the runs that share the work, counted from 0.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Part {
    index: usize,
    of: usize,
}

/// Measures a series at `xs`, or returns `None` if other runs measure a part of it.
#[track_caller]
pub(super) fn measured(
    label: &str,
    series: &str,
    xs: &[f64],
    measure: &mut dyn FnMut(f64) -> Point,
) -> Option<Vec<Point>> {
    let Some(folder) = parts_folder().filter(|_| has_origin()) else {
        return Some(xs.iter().map(|&x| measure(x)).collect());
    };
    let part = env::var("PILLARS_PART").ok().map(|text| {
        Part::read(&text).unwrap_or_else(|| {
            panic!("PILLARS_PART must be a part such as 0/8, 1/8 or 7/8, but it is `{text}`; correct or unset it")
        })
    });
    // Without the converter, stored points would look damaged, and be measured again.
    if let Err(why) = parquet::converter() {
        panic!("the sweep cannot use its parts until `pillars install` has succeeded: {why}");
    }
    let name = name(label, series);
    // Nested sweeps must not store results: they measure different things at each outer point, but under the same name.
    let mut alone = |x| {
        let _within = Within::begin();
        measure(x)
    };
    measured_in(&folder, &name, part, xs, &mut alone)
}

#[track_caller]
fn measured_in(
    folder: &Path,
    name: &str,
    part: Option<Part>,
    xs: &[f64],
    measure: &mut dyn FnMut(f64) -> Point,
) -> Option<Vec<Point>> {
    let target = folder.join(match part {
        Some(Part { index, of }) => format!("{name}.part-{index}-of-{of}.parquet"),
        None => format!("{name}.parquet"),
    });
    let mut points = vec![None; xs.len()];
    let files = if part.is_some() { vec![target.clone()] } else { files_of(folder, name) };
    let changed = Vec::from_iter(files.iter().filter_map(|file| take(file, xs, &mut points).err()));
    let is_ours = |at| part.is_none_or(|Part { index, of }| at % of == index);
    let missing: Vec<usize> =
        (0..xs.len()).filter(|at| is_ours(*at) && points[*at].is_none()).collect();
    note_reuse(&folder.join(name), points.iter().flatten().count(), missing.len());
    if missing.is_empty() {
        let mut kept = vec![None; xs.len()];
        let _ = take(&target, xs, &mut kept);
        if kept != points {
            // Save the merged points for the next run. Errors are ignored, because the folder may be read-only.
            let _ = write(&target, xs, &points);
        }
        return points.into_iter().collect();
    }
    changed.iter().for_each(|input| _ = note(&format!("changed {}", input.display())));

    // Save before the first point, so that a partial run fails early if it cannot store its results. Then save after
    // each point, so that a killed run loses at most one.
    let mut is_kept = keep(&target, part, xs, &points);
    for at in missing {
        points[at] = Some(measure(xs[at]));
        is_kept = is_kept && keep(&target, part, xs, &points);
    }
    points.into_iter().collect()
}

/// Notes how many points of a series were read and how many are missing.
fn note_reuse(series: &Path, reused: usize, missing: usize) {
    if let Err(error) = note(&format!("{reused} {missing} {}", series.display()))
        && reused > 0
    {
        eprintln!("reused {reused} points of {}, and cannot note that: {error}", series.display());
    }
}

/// Leaves a note for `pillars run`. Printing it would change the outputs of the cell. A note ends with a zero byte, which no
/// path contains.
fn note(text: &str) -> std::io::Result<()> {
    let Some(notes) = env::var_os("PILLARS_REUSED") else { return Ok(()) };
    let mut notes = unnoticed(|| fs::File::options().append(true).create(true).open(notes))?;
    notes.write_all(format!("{text}\0").as_bytes())
}

/// Stores the points, and returns whether that was possible. A run that needs all points continues
/// without storing them.
///
/// # Panics
/// If this run measures only a part, because its results would be lost.
#[track_caller]
fn keep(target: &Path, part: Option<Part>, xs: &[f64], points: &[Option<Point>]) -> bool {
    let Err(reason) = write(target, xs, points) else { return true };
    let told =
        format!("the results of the sweep cannot be saved in {}: {reason}", target.display());
    assert!(part.is_none(), "{told}");
    eprintln!("{told}");
    false
}

impl Part {
    fn read(text: &str) -> Option<Self> {
        let (index, of) = text.split_once('/')?;
        let part = Self { index: index.trim().parse().ok()?, of: of.trim().parse().ok()? };
        (part.index < part.of).then_some(part)
    }
}

/// A readable and unique file name for a series.
fn name(label: &str, series: &str) -> String {
    let plain = |c: char| if c.is_alphanumeric() { c } else { ' ' };
    let words: String = format!("{label} {series}").to_lowercase().chars().map(plain).collect();
    let words = words.split_whitespace().collect::<Vec<_>>().join("-");
    let (origin, times) = &mut *cell();
    let time = times.entry(words.clone()).or_default();
    *time += 1;
    match *time {
        1 => format!("{words}-{origin}"),
        // `words` never contains two hyphens in a row, so this name cannot collide with a series called `simulated 2`.
        more => format!("{words}--{more}-{origin}"),
    }
}

/// The files with the whole series or parts of it.
fn files_of(folder: &Path, name: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let is_its = |path: &PathBuf| {
        let file = path.file_name().unwrap_or_default().to_string_lossy();
        let rest = file.strip_prefix(name).and_then(|rest| rest.strip_suffix(".parquet"));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(".part-"))
    };
    let mut files: Vec<PathBuf> = entries.filter(is_its).collect();
    files.sort();
    files
}

/// The doubts in a file's metadata: the point, the cause and the sentence of each.
type Stored = Vec<(usize, String, String)>;

/// Reads the points of a file. If it cannot be read, or contains other values, the points are
/// measured again.
///
/// # Errors
/// An input that has changed since the points were measured.
fn take(file: &Path, xs: &[f64], points: &mut [Option<Point>]) -> Result<(), PathBuf> {
    let Ok((columns, metadata)) = parquet::read(file) else { return Ok(()) };
    let list = |key: &str| metadata.get(key).map_or("[]", String::as_str);
    let (Ok(doubts), Some(inputs)) =
        (serde_json::from_str::<Stored>(list(DOUBTS)), Inputs::from_json(list(INPUTS)))
    else {
        return Ok(());
    };
    let column = |name| columns.get(name);
    let (Some(at), Some(x), Some(mean), Some(half_width), Some(n)) = (
        column("point"),
        column("x"),
        column("mean"),
        column("half width"),
        column("replications"),
    ) else {
        return Ok(());
    };

    inputs.adopt()?;
    for row in 0..at.len() {
        let at = at[row] as usize;
        if xs.get(at).is_some_and(|known| known.to_bits() == x[row].to_bits()) {
            let estimate =
                Estimate { mean: mean[row], half_width: half_width[row], n: n[row] as usize };
            let own =
                doubts.iter().filter(|(point, ..)| *point == at).map(|(_, name, sentence)| {
                    let cause = Cause::ALL.iter().find(|cause| format!("{cause:?}") == *name)?;
                    Some(Doubt::new(*cause, sentence))
                });
            points[at] = own.collect::<Option<_>>().map(|own| (estimate, own));
        }
    }
    Ok(())
}

/// Stores the measured points: first in a temporary file and then in place of `target`, so that no
/// other run reads an incomplete file.
fn write(target: &Path, xs: &[f64], points: &[Option<Point>]) -> Result<(), String> {
    let there: Vec<(usize, Estimate)> =
        points.iter().enumerate().filter_map(|(at, point)| Some((at, point.as_ref()?.0))).collect();
    let floats = |part: &dyn Fn(usize, &Estimate) -> f64| {
        Numbers::Floats(there.iter().map(|(at, estimate)| part(*at, estimate)).collect())
    };
    let counts = |part: &dyn Fn(usize, &Estimate) -> usize| {
        Numbers::Counts(there.iter().map(|(at, it)| part(*at, it) as u64).collect())
    };
    let columns = [
        ("point", counts(&|at, _| at)),
        ("x", floats(&|at, _| xs[at])),
        ("mean", floats(&|_, estimate| estimate.mean)),
        ("half width", floats(&|_, estimate| estimate.half_width)),
        ("replications", counts(&|_, estimate| estimate.n)),
    ];
    let mut doubts: Stored = vec![];
    for (at, point) in points.iter().enumerate() {
        let own = point.iter().flat_map(|(_, doubts)| doubts);
        doubts.extend(own.map(|it| (at, format!("{:?}", it.cause), it.sentence.clone())));
    }
    let doubts = (!doubts.is_empty()).then(|| serde_json::json!(doubts).to_string());
    let lists = [(DOUBTS, doubts), (INPUTS, Inputs::so_far().to_json())];
    let metadata =
        lists.into_iter().filter_map(|(key, list)| Some((key.to_owned(), list?))).collect();

    fs::create_dir_all(target.parent().unwrap_or(target)).map_err(|error| error.to_string())?;
    let beside = target.with_extension(format!("{}.new", std::process::id()));
    let written = parquet::write(&beside, &columns, &metadata)
        .map_err(|error| error.to_string())
        .and_then(|()| fs::rename(&beside, target).map_err(|error| error.to_string()));
    if written.is_err() {
        let _ = fs::remove_file(&beside);
    }
    written
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::RefCell;

    fn folder(name: &str) -> PathBuf {
        let folder = env::temp_dir().join(format!("pillars-parts-{}-{name}", std::process::id()));
        let _ = fs::remove_dir_all(&folder);
        folder
    }

    /// Measures a quadratic function at `xs`. Also returns the values that were really measured and not read from a
    /// file.
    fn run(folder: &Path, part: Option<Part>, xs: &[f64]) -> (Option<Vec<Point>>, Vec<f64>) {
        let measured = RefCell::new(Vec::new());
        let mut square = |x: f64| {
            measured.borrow_mut().push(x);
            (
                Estimate { mean: x * x / 3.0, half_width: 1e-3 / x, n: 20 },
                Vec::from_iter(pillars_core::sim::steady::overload(x)),
            )
        };
        let all = measured_in(folder, "squares-0a", part, xs, &mut square);
        (all, measured.into_inner())
    }

    #[test]
    fn parts_merge_to_the_bytes_of_one_run() {
        let xs: Vec<f64> = (1..=10).map(|n| f64::from(n) / 7.0).collect();
        let (whole, parts) = (folder("whole"), folder("parts"));
        let (expected, measured) = run(&whole, None, &xs);
        assert_eq!(measured, xs);
        for index in [2, 0, 1] {
            let (all, measured) = run(&parts, Some(Part { index, of: 3 }), &xs);
            assert_eq!(all, None, "others have the rest");
            assert_eq!(measured, xs.iter().copied().skip(index).step_by(3).collect::<Vec<_>>());
            // A restarted part reuses the points that it has stored.
            assert!(run(&parts, Some(Part { index, of: 3 }), &xs).1.is_empty());
        }
        assert_eq!(run(&parts, None, &xs), (expected.clone(), vec![]));
        let bytes = |folder: &Path| fs::read(folder.join("squares-0a.parquet")).unwrap();
        assert!(bytes(&parts) == bytes(&whole));
        // The run that needs all points measures those of a damaged part again.
        fs::remove_file(parts.join("squares-0a.parquet")).unwrap();
        fs::write(parts.join("squares-0a.part-1-of-3.parquet"), "half a file").unwrap();
        assert_eq!(run(&parts, None, &xs), (expected, vec![xs[1], xs[4], xs[7]]));
        assert!(bytes(&parts) == bytes(&whole));
        for folder in [whole, parts] {
            fs::remove_dir_all(folder).unwrap();
        }
    }

    #[test]
    fn a_part_that_is_ended_loses_one_point() {
        let (folder, xs) = (folder("ended"), [1.0, 2.0, 3.0, 4.0]);
        let ended = std::panic::catch_unwind(|| {
            measured_in(&folder, "squares-0a", None, &xs, &mut |x| {
                assert!(x < 3.0, "its time is up");
                (Estimate { mean: x, half_width: 0.0, n: 1 }, vec![])
            })
        });
        assert!(ended.is_err());
        assert_eq!(run(&folder, None, &xs).1, [3.0, 4.0]);
        fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn values_that_are_no_longer_swept_are_not_taken() {
        let folder = folder("other");
        run(&folder, None, &[1.0, 2.0, 3.0]);
        assert_eq!(run(&folder, None, &[1.0, 2.5, 3.0]).1, [2.5]);
        fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn more_parts_than_points_leave_some_empty() {
        let folder = folder("few");
        for index in 0..4 {
            let (all, measured) = run(&folder, Some(Part { index, of: 4 }), &[1.0, 2.0]);
            assert_eq!((all, measured.len()), (None, usize::from(index < 2)));
        }
        assert!(run(&folder, None, &[1.0, 2.0]).1.is_empty());
        fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn a_folder_that_can_only_be_read_hinders_nobody() {
        let folder = folder("read");
        fs::write(&folder, "no folder").unwrap();
        assert_eq!(run(&folder, None, &[1.0, 2.0]).1, [1.0, 2.0]);
        let part = Some(Part { index: 0, of: 2 });
        assert!(std::panic::catch_unwind(|| run(&folder, part, &[1.0, 2.0])).is_err());
        fs::remove_file(folder).unwrap();
    }

    #[test]
    fn each_series_has_a_name_of_its_own() {
        begin_cell("3fa9");
        assert_eq!(name("utilization ρ", "two servers"), "utilization-ρ-two-servers-3fa9");
        assert_eq!(name("utilization ρ", "two servers"), "utilization-ρ-two-servers--2-3fa9");
        assert_eq!(name("utilization ρ", "two servers 2"), "utilization-ρ-two-servers-2-3fa9");
    }

    #[test]
    fn a_part_is_read_or_refused() {
        assert_eq!(Part::read("2/8"), Some(Part { index: 2, of: 8 }));
        for wrong in ["8/8", "2", "-1/8", "a/b", "0/0"] {
            assert_eq!(Part::read(wrong), None, "{wrong}");
        }
    }
}
