//! What a course's README and a deck's front matter give to the title slide.

use pillars_lecture::Lecture;
use pillars_lecture::course::Readme;
use pillars_lecture::rendition::{self, Notes};
use serde_json::json;

use super::support::*;

fn course_with(readme: impl AsRef<[u8]>) -> Readme {
    let folder = Folder::new();
    folder.write("pillars-requirements.txt", "");
    folder.write("README.md", readme);
    assert_eq!(Readme::of(&folder.path.join("other.ipynb")), Ok(None));
    Readme::of(&folder.path.join("notebooks/week 1/talk.ipynb")).unwrap().unwrap()
}

fn byline(talk: &Talk, course: Option<&Readme>) -> Vec<String> {
    let public = Lecture::of(&talk.notebook()).public().unwrap();
    let slides = slides_in(rendition::slides(&public, Notes::Speaker, course));
    let text = sources(&slides[0].cells).concat();
    let lines = text.split("<span>").skip(1).map(|rest| rest.split_once("</span>").unwrap().0);
    lines.map(|line| html_escape::decode_html_entities(line).into_owned()).collect()
}

#[test]
fn the_readme_names_the_course_and_the_lecturer() {
    for line in [
        "Lecturer: Zoë Ng",
        "**Lecturer:** Zoë Ng  ",
        "- **Instructor**: Zoë Ng",
        "lecturers: [Zoë Ng](https://example.org)",
    ] {
        let text =
            format!("<!-- Lecturer: Ada -->\n```\n# A comment\n```\n# C# for all\n\n{line}\n");
        let text = text.replace('\n', "\r\n");
        for content in [utf_16(&text), format!("\u{feff}{text}").into_bytes(), text.into_bytes()] {
            let course = course_with(content);
            assert_eq!([course.title, course.lecturer], ["C# for all", "Zoë Ng"]);
        }
    }
}

#[test]
fn a_new_course_names_nobody_and_our_chapters_have_no_course() {
    let text = std::fs::read_to_string(in_checkout("src/cli/commands/course/README.md")).unwrap();
    let course = course_with(format!("# Systems\n\n{text}"));
    assert!(course.lecturer.is_empty() && course.text.trim().starts_with("The lectures are Rust"));
    assert_eq!(Readme::of(&in_checkout("notebooks/05-quorums.ipynb")), Ok(None));
}

#[test]
fn a_private_note_hides_the_rest_of_the_readme() {
    let course = course_with(
        "# Systems\n\nOpen.\n\n## Private notes\n\nLecturer: Zebra\n\n## Exam\n\nZebras.",
    );
    assert_eq!([course.text.trim(), &course.lecturer], ["Open.", ""]);
    assert_has(course.warning.unwrap(), "left out from line 5 on");
}

#[test]
fn front_matter_adds_to_the_course_and_keeps_the_numbers_of_lines() {
    let (course, deck) =
        (course_with("# <b>Systems</b>\nLecturer: Ada"), slide("A", "cell: run", ""));
    let talk = Talk::with(&deck);
    assert_eq!(byline(&talk, Some(&course)), ["<b>Systems</b>", "Ada"]);
    assert_eq!(byline(&talk, None), [""; 0]);

    let front = "---\ntitle: Rush\nauthor:\n  - Grace\n  - 'Alan'\ndate: \"12 April: noon\"\ntheme: dark\n---\n";
    talk.write(format!("{front}{deck}"));
    assert_eq!(byline(&talk, Some(&course)), ["<b>Systems</b>", "Grace, Alan", "12 April: noon"]);
    assert_eq!(source(&talk.rendition().cells[1]), "# Rush");
    assert_eq!(talk.failures(), "");
    assert_has(talk.rendition().warnings.concat(), "ignores theme");

    talk.write(format!("{front}{}", slide("A", "cell: gone", "")));
    assert_has(talk.failures(), "line 9");
}

#[test]
fn a_value_is_plain_text_or_a_list_a_quotation_or_a_block_of_yaml() {
    let plain = ["Week 3: Quorums", "Lecture #3", "[Draft] Queues", "*Rush*", "no", "2027-04-12"];
    let yaml = [
        ("'It''s late'", "It's late"),
        ("[\"Hopper, Grace\", Alan]", "Hopper, Grace, Alan"),
        (">-\n  Two\n  lines", "Two lines"),
    ];
    for (written, shown) in plain.map(|it| (it, it)).into_iter().chain(yaml) {
        let talk =
            Talk::with(format!("---\nsubtitle: {written}\n---\n{}", slide("A", "cell: run", "")));
        assert_eq!(byline(&talk, None), [shown]);
    }
}

#[test]
fn a_rule_before_the_first_slide_is_no_front_matter() {
    let talk = Talk::with(format!("---\n{}---\n## B", slide("A: a", "cell: run", "")));
    assert_eq!(talk.titles(), ["A: a", "B"]);
}

#[test]
fn a_title_slide_of_her_own_gets_only_what_it_lacks() {
    let (course, mut talk) = (course_with("# Systems\nLecturer: Ada"), Talk::new());
    for (text, lines) in [("# Week 1\n\n**Ada**", vec!["Systems"]), ("## A question", vec![])] {
        talk.cells = vec![with(prose("a", text), json!({"slideshow": {"slide_type": "slide"}}))];
        assert_eq!(byline(&talk, Some(&course)), lines);
    }
}

#[test]
fn the_mark_of_a_stale_output_does_not_count_as_an_output() {
    let mut talk = Talk::with(slide("A", "cell: run\noutput: 1", ""));
    let mark = json!({"output_type": "display_data", "data": {"text/plain": "Stale"}, "metadata": {"pillars": {"stale": true}}});
    talk.cells[1]["outputs"].as_array_mut().unwrap().insert(0, mark);
    assert_has(json!(talk.slides()[0].cells), "0.4125");
    assert_has(talk.rendition().warnings.concat(), "run `pillars accept`");
}
