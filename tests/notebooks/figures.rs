//! The numbers of the figures are typed in the text, so they can get out of step.

use super::source;
use crate::common::notebooks::{chapters, read_notebook};

/// The numbers, such as `9.3`, that follow the word "Figure" in a text.
fn figures_named(text: &str) -> Vec<&str> {
    let after_the_word = text.split("Figure ").skip(1);
    let words = after_the_word
        .filter_map(|rest| rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '.').next());
    // A number without a dot belongs to a figure of a paper.
    words.map(|word| word.trim_end_matches('.')).filter(|word| word.contains('.')).collect()
}

#[test]
fn captions_are_numbered_in_order_and_the_text_refers_to_exactly_these() {
    let mut total = 0;
    for path in chapters() {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let number = name.split('-').next().unwrap();
        let number = number.trim_prefix('0');
        let chapter = read_notebook(&path);
        let cells = chapter["cells"].as_array().unwrap();

        let (mut captions, mut prose) = (vec![], String::new());
        for (at, cell) in cells.iter().enumerate().filter(|it| it.1["cell_type"] == "markdown") {
            let (id, text) = (cell["id"].as_str().unwrap(), source(cell));
            if !text.starts_with("**Figure ") {
                prose += &format!("{text}\n");
                continue;
            }
            let expected = format!("{number}.{}", captions.len() + 1);
            assert!(text.starts_with(&format!("**Figure {expected}.** ")), "{name}, cell {id}");
            let above = cells[at - 1]["id"].as_str().unwrap();
            assert_eq!(id, format!("figure-{above}"), "{name}: a caption is not below its figure");
            captions.push(expected);
        }

        let named = figures_named(&prose);
        for figure in &named {
            assert!(captions.iter().any(|it| it == figure), "{name} has no Figure {figure}");
        }
        for figure in &captions {
            assert!(named.contains(&figure.as_str()), "{name} never refers to Figure {figure}");
        }
        total += captions.len();
    }
    assert!(total > 0, "no caption was found");
}
