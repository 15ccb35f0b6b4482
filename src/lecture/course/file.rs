//! What may be published of a file other than a notebook or its deck.

use std::path::Path;

use super::Reason;
use crate::files::{ending_of, name_of, readable, real};
use crate::private::{notes, parts, slips, solutions};
use crate::{pair, rust, text};

pub fn is_rust(file: &Path) -> bool {
    ending_of(&real(file)) == "rs"
}

pub fn is_prose(file: &Path) -> bool {
    let real = real(file);
    ending_of(&real) == "txt" || text::is_text(&real) && !is_rust(&real)
}

/// The content of a file without its private notes, unless it has solutions, or notes whose end cannot be told.
pub fn public_content(file: &Path, content: Vec<u8>) -> Result<Vec<u8>, Reason> {
    let (text, real) = (readable(&content), real(file));
    if text::is_text(&real) && pair::notebook_of(&real).map_or(true, |notebook| notebook != real) {
        return Err(Reason::Source);
    }
    if solutions::in_file(&text) {
        return Err(Reason::Solutions);
    }
    let name = name_of(&real).to_lowercase();
    if [".ipynb", ".private.slides.html", ".solutions.pdf"]
        .iter()
        .any(|ending| name.ends_with(ending))
        || has_cell_options(&text)
    {
        return Err(Reason::Private);
    }

    let public = if is_rust(file) {
        let code = without_private_comments(&text);
        slips::in_code(&code, false).is_empty().then_some(code).ok_or(Reason::Solutions)?
    } else if is_prose(file) {
        if text::is_lecture(&real) {
            return Err(if real.with_extension("ipynb").is_file() {
                Reason::Source
            } else {
                Reason::NeverAccepted
            });
        }
        let before_note = &text[..notes::in_prose(&text).unwrap_or(text.len())];
        let public = parts::public_text(&text);
        if before_note.len() == text.len() && !slips::in_prose(&text, false).is_empty()
            || !slips::in_prose(&public, false).is_empty()
        {
            return Err(Reason::Private);
        }
        if public == text { public } else { format!("{public}\n") }
    } else {
        // Data can have millions of lines, so only the short ones with a part of the word are read closely.
        let may_have_marker = |line: &&str| {
            line.len() <= 200
                && ["riv", "RIV", "rvi", "piv", "Piv"].iter().any(|it| line.contains(it))
        };
        if text.lines().filter(may_have_marker).any(|line| notes::in_line(line, true).is_some()) {
            return Err(Reason::Private);
        }
        return Ok(content);
    };
    Ok(if public == text { content } else { public.into_bytes() })
}

/// In the text forms of jupytext, MyST and Quarto, a cell may be private because of its options.
fn has_cell_options(text: &str) -> bool {
    let options = regex!(
        r#"^(?:\W*jupytext:|```\{code-cell\}|(?://|#) ?\| *(?:tags|include|echo|output):|(?:// ?[%+]|```|<!-- ?#|\+\+\+).*\btags"?[=:])"#
    );
    text.lines().any(|line| {
        line.starts_with([' ', '/', '#', '`', '<', '+', 'j'])
            && line.contains([':', '=', '{'])
            && options.is_match(line)
    })
}

/// Removes each note with the comments that follow it. The code stays, because notebooks need all of a shared file.
fn without_private_comments(code: &str) -> String {
    let mut code = code.to_owned();
    while let Some(start) = notes::in_code(&code) {
        let mut end = start;
        for remark in rust::remarks(&code).into_iter().filter(|remark| remark.start >= start) {
            if !code[end.min(remark.start)..remark.start].trim().is_empty() {
                break;
            }
            end = end.max(remark.end);
        }
        code.replace_range(start..end, "");
    }
    code
}
