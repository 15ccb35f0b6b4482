//! Small cases with their right results.

use pillars_lecture::document::has_tag;

use super::*;
use crate::update::decks::{self, Deck};
use crate::update::fingerprint::Version;
use crate::update::stale;

fn named(ids: &str) -> Vec<Value> {
    ids.split(' ').map(|id| prose(id, id)).collect()
}

#[test]
fn own_and_moved_cells_stay_behind_their_neighbours() {
    for (ours, theirs, expected) in [
        ("a b mine c d", "a new b c d", "a new b mine c d"),
        ("a b mine c d", "a c d", "a mine c d"),
        ("mine a b c d", "new a b c d", "mine new a b c d"),
        ("a b mine c d", "c d a b", "c d a b mine"),
        ("b c d a", "a b new c d", "b new c d a"),
        ("a c d", "a b c d new", "a c d new"),
        ("c d a b", "a new b c d", "c d a new b"),
    ] {
        let (merged, findings) = merge(&named("a b c d"), &named(ours), &named(theirs));
        assert_eq!((ids(&merged).as_str(), findings), (expected, vec![]), "{ours} with {theirs}");
    }
}

#[test]
fn a_conflict_shows_only_the_latest_new_version() {
    let version = |text: &str| [prose("a", text), prose("b", "b")];
    let (first, findings) = merge(&version("old"), &version("mine"), &version("newer"));
    assert_eq!(findings, [(Event::Conflict, "a".into())]);
    let (second, _) = merge(&version("newer"), &first, &version("newest ```"));
    assert_eq!(ids(&second), "a new-version-of-a b");
    assert_eq!(source(&second[0]), "mine");
    assert!(source(&second[1]).ends_with("````markdown\nnewest ```\n````"));
    assert_eq!(merge(&version("newest ```"), &second, &version("mine")).0, version("mine"));
}

#[test]
fn cells_whose_ids_an_editor_has_replaced_are_recognised() {
    let ours = [prose("x1", "a\r\n"), prose("x2", "mine"), prose("x3", "b")];
    let (merged, findings) = merge(&named("a b"), &ours, &[prose("a", "new"), prose("b", "b")]);
    assert_eq!(
        (ids(&merged).as_str(), sources(&merged), findings),
        ("a x2 b", vec!["new", "mine", "b"], vec![])
    );
}

#[test]
fn metadata_is_merged_entry_by_entry() {
    let with = |metadata: Value| {
        [json!({ "cell_type": "markdown", "id": "a", "source": "a", "metadata": metadata })]
    };
    let base = with(
        json!({ "tags": ["model"], "jupyter": { "source_hidden": true }, "pillars": { "edits": 1 } }),
    );
    let ours = with(json!({ "tags": ["model", "private"], "pillars": { "edits": 1, "moves": 7 } }));
    let theirs = with(
        json!({ "tags": ["look"], "jupyter": { "source_hidden": true }, "pillars": { "edits": 2 } }),
    );
    let expected =
        with(json!({ "tags": ["look", "private"], "pillars": { "edits": 2, "moves": 7 } }));
    assert_eq!(merge(&base, &ours, &theirs), (expected.to_vec(), vec![]));
}

#[test]
fn saved_moves_outlast_a_new_version_of_their_board() {
    let base = [code("board", "old", "old")];
    let mut ours = [code("board", "old", "ours")];
    ours[0]["metadata"] = json!({ "pillars_state": { "moves": "crash 0" }, "execution": { "pillars.made_from": "old" } });
    let mut expected = [code("board", "new", "theirs")];
    expected[0]["metadata"] = json!({ "pillars_state": { "moves": "crash 0" } });
    assert_eq!(merge(&base, &ours, &[code("board", "new", "theirs")]), (expected.to_vec(), vec![]));
    assert_eq!(merge(&base, &ours, &[]), (vec![], vec![(Event::StateDropped, "board".into())]));
}

#[test]
fn an_answer_leaves_with_its_task_only_if_the_exercise_is_another() {
    let exercise = |task: &str, code: &str| {
        vec![prose("exercise-2", task), answer("answer-2", code), prose("end", "End")]
    };
    let task = "**2. Overload.** Raise the load above one, and explain what the queue does.";
    let base = exercise(task, "// your answer");
    let mut ours = exercise(task, "let load = 1.2;");
    ours.insert(2, prose("why", "It grows."));

    for reworded in
        ["**3. Overload.** What happens beyond capacity?", &task.replace("Overload", "Too much")]
    {
        let (merged, findings) = merge(&base, &ours, &exercise(reworded, "// your answer"));
        assert_eq!(
            (sources(&merged), findings),
            (vec![reworded, "let load = 1.2;", "It grows.", "End"], vec![])
        );
    }

    let replaced =
        exercise("**2. Unequal servers.** Choose a server for each request.", "// your answer");
    for theirs in [replaced, vec![prose("end", "End")]] {
        let (merged, findings) = merge(&base, &ours, &theirs);
        assert_eq!(findings, [(Event::SetAside, "answer-2".into())]);
        let (chapter, section) = merged.split_at(theirs.len());
        assert_eq!(chapter, theirs);
        assert_eq!(sources(&section[1..]), [task, "let load = 1.2;", "It grows."]);
        assert!(section.iter().all(|cell| cell["cell_type"] != "code"));
    }
}

#[test]
fn a_worked_solution_belongs_to_its_exercise() {
    let exercise = |task: &str, code: &str, worked: &str| {
        vec![prose("exercise-1", task), answer("answer-1", code), prose("worked-answer-1", worked)]
    };
    let base = exercise("**Overload.**", "0", "Old solution.");
    let mut ours = exercise("**Overload.**", "7", "Old solution.");

    // A copy from before the worked solutions gets one, and keeps its answer.
    let (merged, findings) = merge(&base[..2], &ours[..2], &base);
    assert_eq!((sources(&merged), findings), (sources(&ours), vec![]));

    // The student's own cell below the solution leaves with the exercise.
    ours.push(prose("why", "My notes."));
    let theirs = exercise("**Unequal servers.**", "0", "New solution.");
    let (merged, _) = merge(&base, &ours, &theirs);
    assert_eq!(merged[..3], theirs);
    assert_eq!(sources(&merged[4..]), sources(&ours));
}

#[test]
fn a_task_stays_with_its_answer_across_instructions() {
    let exercise = |number: u8, task: &str, code: &str| {
        let (task_id, answer_id) = (format!("exercise-{number}"), format!("answer-{number}"));
        [prose(&task_id, task), prose("how", "Run the cell."), answer(&answer_id, code)]
    };
    let theirs = exercise(2, "**Unequal servers.**", "0");
    let (merged, _) =
        merge(&exercise(1, "**Overload.**", "0"), &exercise(1, "**Overload.**", "7"), &theirs);
    assert_eq!(merged[..3], theirs);
    assert_eq!(sources(&merged[4..]), ["**Overload.**", "Run the cell.", "7"]);
}

#[test]
fn the_new_version_of_a_long_cell_points_out_its_corrections() {
    let version = |text: &str| [prose("a", text)];
    let (merged, _) = merge(
        &version("One. Too. Three."),
        &version("One. Too. Three. Mine."),
        &version("One. Two. Three."),
    );
    assert!(source(&merged[1]).ends_with("does not have:\n\n```markdown\nTwo.\n```"));
}

#[test]
fn an_output_is_stale_unless_one_side_has_run_all_the_code_above_it() {
    let run = |texts: [&str; 4], side: &str| -> Vec<Value> {
        texts.iter().zip(["a", "b", "c", "d"]).map(|(text, id)| code(id, text, side)).collect()
    };
    let outputs = |theirs: [&str; 4]| -> Vec<String> {
        let (merged, _) = merge(
            &run(["1", "2", "3", "4"], "old"),
            &run(["1", "mine", "3", "4"], "ours"),
            &run(theirs, "theirs"),
        );
        let word = |output: &Value| {
            if *output == stale::mark() {
                "stale".into()
            } else {
                output["text"].as_str().unwrap().to_owned()
            }
        };
        merged
            .iter()
            .map(|cell| {
                cell["outputs"].as_array().unwrap().iter().map(word).collect::<Vec<_>>().join(" ")
            })
            .collect()
    };
    assert_eq!(outputs(["1", "2", "3", "4"]), ["theirs", "ours", "ours", "ours"]);
    assert_eq!(outputs(["1", "2", "new", "4"]), ["theirs", "ours", "stale theirs", "stale ours"]);
    assert_eq!(
        outputs(["new", "2", "3", "4"]),
        ["theirs", "stale ours", "stale ours", "stale ours"]
    );
}

#[test]
fn a_deck_is_merged_slide_by_slide_with_both_confirmations() {
    let text = |first: &str, second: &str, hashes: &str| {
        format!(
            "## One\n\n{first}\n\n## Two\n\n{second}\n\n<!-- Confirmed by `pillars slides`:\n{hashes}\n-->\n"
        )
    };
    let deck = |text: String| Deck::parse(text.as_bytes()).unwrap();
    let base = deck(text("a", "b", "01 02")).version();
    let theirs = deck(text("a", "new", "01 04"));

    let merge = |ours: String| {
        let (merged, findings) = decks::merge(base.clone(), &deck(ours), &theirs);
        (merged, Vec::from_iter(findings.iter().filter_map(Finding::sentence)))
    };
    let merged = merge(text("mine", "b", "03 02").replace('\n', "\r\n"));
    assert_eq!(merged, (Some(text("mine", "new", "01 04\n03 02")), vec![]));
    assert_eq!(merge(text("a", "b", "01 02")), (None, vec![]));
    assert_eq!(
        merge(text("a", "mine", "01")).1,
        ["the slide \"Two\" has changed on both sides: yours stays"]
    );
}

#[test]
fn a_heading_in_code_or_in_a_comment_begins_no_slide() {
    let deck = |text: &str| Deck::parse(text.as_bytes()).unwrap();
    let (base, theirs) = (deck("## A\n\n## B\n\nb\n"), deck("## A\n\n## New\n\n## B\n\nb\n"));
    for own in ["<!--\n## B\n\nb\n-->", "a <!-- later:\n\n## B\n\nb -->", "```sh\nls\n# B\n```"] {
        let merged = decks::merge(base.version(), &deck(&format!("## A\n\n{own}\n")), &theirs).0;
        assert_eq!(merged.unwrap(), format!("## A\n\n{own}\n\n## New\n"));
    }
}

#[test]
fn a_record_of_format_1_has_split_a_slide_at_a_comment_in_its_code() {
    let deck = |text: &str| Deck::parse(text.as_bytes()).unwrap();
    let parts = ["## Try\n\n```sh\nls\n", "# then\npwd\n```\n"];
    let hashes = Version::of_cells(&Value::Null, &[prose("p", parts[0]), prose("q", parts[1])])
        .hashes_to_json();
    let (ours, theirs) = (deck(&parts.concat()), deck(&parts.concat().replace("pwd", "cd")));
    assert_eq!(decks::merge(Version::from_hashes(&hashes).unwrap(), &ours, &theirs).0, None);
}

/// Cells whose ids are their positions. Those that begin with `//` or `let` are code.
fn numbered(texts: &[&str]) -> Vec<Value> {
    let cell = |(at, text): (usize, &&str)| match text.starts_with("//") || text.starts_with("let")
    {
        true => code(&at.to_string(), text, ""),
        false => prose(&at.to_string(), text),
    };
    texts.iter().enumerate().map(cell).collect()
}

#[test]
fn equal_starters_are_known_by_their_tasks() {
    let (a, b, new, starter) =
        ("How long is the wait?", "Count the servers.", "Why do queues form?", "// yours");
    let (base, ours) = (numbered(&[a, starter, b, starter]), numbered(&[a, "let a;", b, "let b;"]));
    for (theirs, expected) in [
        (
            &[new, starter, a, starter, b, starter][..],
            &[new, starter, a, "let a;", b, "let b;"][..],
        ),
        (&[b, starter, a, starter, new, starter], &[b, "let b;", a, "let a;", new, starter]),
        (&[a, "Try it.", starter, b, starter], &[a, "Try it.", "let a;", b, "let b;"]),
        (&[b, starter], &[a, "let a;", b, "let b;"]),
    ] {
        assert_eq!(sources(&merge(&base, &ours, &numbered(theirs)).0), expected);
    }

    // Is the first task reworded or replaced?
    let theirs = numbered(&[new, starter, b, starter]);
    assert_eq!(merge_for(Purpose::Student, [&base, &ours, &theirs]).unwrap_err().0, "let a;");
}

#[test]
fn ids_such_as_answer_2_may_be_renumbered() {
    let sheet = |exercises: &[(&str, &str)]| -> Vec<Value> {
        let cells = (1..).zip(exercises).map(|(number, (task, text))| {
            [prose(&format!("exercise-{number}"), task), answer(&format!("answer-{number}"), text)]
        });
        cells.flatten().collect()
    };
    let (base, ours) = (sheet(&[("Waits.", "0")]), sheet(&[("Waits.", "7")]));
    let merged = merge(&base, &ours, &sheet(&[("Tails.", "0"), ("Waits.", "0")]));
    assert_eq!((sources(&merged.0), merged.1), (vec!["Tails.", "0", "Waits.", "7"], vec![]));
}

#[test]
fn a_new_cell_follows_its_section_or_stays_out_with_it() {
    let cells = |ids: &str| {
        let cell = |id: &str| prose(id, &if id < "a" { format!("## {id}") } else { id.to_owned() });
        Vec::from_iter(ids.split(' ').map(cell))
    };
    let (base, theirs) = (cells("A a b c B d"), cells("A a b c more B d new"));
    for (ours, expected) in
        [("B d A a b c", "B d new A a b c more"), ("A a b B", "A a b more B new")]
    {
        assert_eq!(merge(&base, &cells(ours), &theirs), (cells(expected), vec![]));
    }
    let left_out = vec![(Event::LeftOut, "new".to_owned())];
    assert_eq!(merge(&base, &cells("A a b c"), &theirs), (cells("A a b c more"), left_out));
}

#[test]
fn an_answer_returns_with_its_exercise() {
    let week = |task: &str, text: &str| {
        vec![prose("exercise-1", task), answer("answer-1", text), prose("end", "End")]
    };
    let (first, other) = (week("**Little.**", "0"), week("**Erlang.**", "0"));
    let (aside, _) = merge(&first, &week("**Little.**", "7"), &other);
    let (back, findings) = merge(&other, &aside, &first);
    assert_eq!((ids(&back), sources(&back)), (ids(&first), vec!["**Little.**", "7", "End"]));
    assert_eq!(
        (&back[1]["cell_type"], &back[1]["metadata"]),
        (&json!("code"), &first[1]["metadata"])
    );
    assert_eq!(findings, [(Event::BroughtBack, "answer-1".to_owned())]);
}

#[test]
fn a_solution_is_private_if_the_lecturer_has_changed_its_exercise() {
    let exercise = |number: u8, task: &str| {
        let id = |name: &str| format!("{name}-{number}");
        [
            prose(&id("exercise"), task),
            answer(&id("answer"), "0"),
            prose(&id("worked-answer"), "Solved."),
        ]
    };
    let (first, second) = (exercise(1, "**Little.**"), exercise(2, "**Erlang.**"));
    let (base, theirs) = ([&first[..2], &second[..2]].concat(), [first.clone(), second].concat());
    let (mut edited, mut added_to) = (base.clone(), base.clone());
    edited[0]["source"] = json!("**Little.** For five points.");
    added_to.insert(1, prose("credit", "For five points."));

    for ours in [edited, added_to] {
        let (merged, findings) = merge_for(Purpose::Lecturer, [&base, &ours, &theirs]).unwrap();
        assert_eq!(
            Vec::from_iter(merged.iter().filter(|it| has_tag(it, "private")).map(id)),
            ["worked-answer-1"]
        );
        assert_eq!(findings, [(Event::Withheld, "worked-answer-1".to_owned())]);
        assert_eq!(merge(&base, &ours, &theirs).1, []);
    }
}

const OPENING: &str = "## Queues\n\nA request that finds the server busy has to wait, and waiting takes longer than \
    most people expect, because arrivals come in bursts while service goes on at its own steady pace.";
const MEAN_WAIT: &str = "What is the mean wait when the load is one half?";
const LONGEST_LINE: &str = "Find out how long this line gets during a whole day.";

/// A lecture from a text, in which the first task shares its cell with the opening. nbstripout has numbered the cells.
fn tasks_without_labels(tasks: &[(&str, &str)], is_tagged: bool) -> Vec<Value> {
    let mut cells = vec![];
    for (task, text) in tasks {
        let task = if cells.is_empty() { format!("{OPENING}\n\n{task}") } else { (*task).into() };
        cells.push(prose(&cells.len().to_string(), &task));
        let id = cells.len().to_string();
        cells.push(if is_tagged { answer(&id, text) } else { code(&id, text, "") });
    }
    cells
}

#[test]
fn an_answer_follows_its_task_out_of_a_longer_cell() {
    let corrected = MEAN_WAIT.replace("half", "third");
    for (task, is_tagged) in [(MEAN_WAIT, false), (&corrected, false), (&corrected, true)] {
        let lecture = |tasks: &[_]| tasks_without_labels(tasks, is_tagged);
        let (merged, _) = merge(
            &lecture(&[(MEAN_WAIT, "// here")]),
            &lecture(&[(MEAN_WAIT, "let wait = 1.0;")]),
            &lecture(&[(LONGEST_LINE, "// here"), (task, "// here")]),
        );
        let expected = lecture(&[(LONGEST_LINE, "// here"), (task, "let wait = 1.0;")]);
        assert_eq!(sources(&merged), sources(&expected));
    }
}

#[test]
fn an_answer_does_not_stay_below_a_longer_cell_whose_task_is_another() {
    let merged = |is_tagged| {
        let [base, ours, theirs] =
            [(MEAN_WAIT, "// here"), (MEAN_WAIT, "let wait = 1.0;"), (LONGEST_LINE, "// here")]
                .map(|task| tasks_without_labels(&[task], is_tagged));
        merge_for(Purpose::Student, [&base, &ours, &theirs])
    };
    assert_eq!(merged(true).unwrap().1, [(Event::SetAside, "1".into())]);
    assert!(merged(false).is_err());
}

#[test]
fn the_label_of_a_task_is_no_title() {
    let exercise =
        |task: &str, text: &str| [prose("0", &format!("**Exercise.** {task}")), answer("1", text)];
    let (_, findings) = merge(
        &exercise(MEAN_WAIT, "// here"),
        &exercise(MEAN_WAIT, "let wait = 1.0;"),
        &exercise(LONGEST_LINE, "// here"),
    );
    assert_eq!(findings, [(Event::SetAside, "1".into())]);
}

#[test]
fn tasks_are_not_known_by_a_fold_or_by_a_sentence_that_they_share() {
    let fold = "<details><summary>Hint</summary>\n\nUse a sum.\n\n</details>";
    for ending in [fold, "Type it in and run it."] {
        let lecture = |second: &str, text: &str| {
            let [first, second] = [OPENING, second].map(|task| format!("{task}\n\n{ending}"));
            [prose("0", &first), answer("1", "// here"), prose("2", &second), answer("3", text)]
        };
        let (_, findings) = merge(
            &lecture(MEAN_WAIT, "// here"),
            &lecture(MEAN_WAIT, "let wait = 1.0;"),
            &lecture(LONGEST_LINE, "// here"),
        );
        assert_eq!(findings, [(Event::SetAside, "3".into())], "{ending}");
    }
}

#[test]
fn no_new_exercise_comes_between_an_answer_and_the_prose_that_was_put_above_it() {
    let (task, starter) = (prose("task", MEAN_WAIT), code("answer", "// here", ""));
    let (start, new) =
        (prose("start", OPENING), [prose("new", LONGEST_LINE), code("to-do", "", "")]);
    let (merged, _) = merge(
        &[start.clone(), task.clone(), starter.clone()],
        &[start.clone(), prose("mine", "The wait:"), code("answer", "let wait = 1.0;", "")],
        &[start, new[0].clone(), new[1].clone(), task, starter],
    );
    assert_eq!(ids(&merged), "start new to-do mine answer");
}
