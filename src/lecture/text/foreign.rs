//! Finds what a text's prose has beyond GitHub's Markdown and our own forms, and says what to write instead.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex_lite::Regex;

use crate::cell::Cell;
use crate::document::tame;
use crate::markdown::portable::{ALERTS, footnotes};
use crate::markdown::{Zones, blanked, fences};
use crate::{Concern, Fault};

/// Each notation, with what it is and what to write instead. The patterns see neither code nor formulas.
const NOTATIONS: [(&str, &str); 12] = [
    (
        r"(?m)^[>\s]*(:::+ *\S.*)",
        "begins a block of Quarto or MyST; write an alert such as `> [!NOTE]`, or a paragraph that begins like **Theorem.**",
    ),
    (
        r#"(\{ *[#.][A-Za-z][^{}\n]*\}|\{ *[\w-]+=[^{}\n]*\})|(?m:^#.*(\{-\}))"#,
        "is an attribute; remove it, and use HTML such as <img width=\"300\"> for a size",
    ),
    (r"(\{[a-z][\w:-]*\})\x01", "is a role of MyST; write a link, or plain text"),
    (r"(\{\{[<%].*?[>%]\}\})", "is a shortcode; write out what it stands for"),
    (
        r"(?:^|[^\w\\/])(@(?:Fig|(?i:sec|eq|tbl|lst|thm|lem|cor|prp|cnj|def|exm|exr))-[\w-]+|\[-?@[^\]\n]*\](?:[^(]|$))",
        "is a reference that Pillars cannot resolve; write @fig-NAME for a figure from code, a footnote for a source, and otherwise a link",
    ),
    (r"(?m)^(\([\w:.-]+\)=)\s*$", "is a label of MyST; remove it, and link to the heading itself"),
    (r"(?:\A|\n\n)(%.*)", "is a comment only in MyST; write <!-- and --> around it"),
    (
        r"(?m)^((?:Table)?: +\S.*)",
        "is a caption or a definition in Pandoc's notation; write it as an ordinary paragraph",
    ),
    (r"(\^\[[^\]]*\])(?:[^(]|$)", "is an inline note; write a footnote such as [^name]"),
    (r"(?m)^(\. \. \.)\s*$", "is a pause of Quarto; remove it"),
    (
        r"(\\(?:eqref|ref|cite)\{[^}]*\})",
        "is a reference of LaTeX; name the formula or the source in words",
    ),
    (
        r"(?m)^(---[ \t]*)\n[\w-]+:.*\n(?:.+\n)*?(?:---|\.\.\.)[ \t]*$",
        "begins front matter; move it to the very top of the file",
    ),
];

static PATTERNS: LazyLock<Vec<Regex>> = LazyLock::new(|| {
    NOTATIONS
        .iter()
        .map(|(pattern, _)| Regex::new(pattern).expect("the pattern is valid"))
        .collect()
});

pub fn in_cell(cell: &Cell) -> Vec<Fault> {
    let text = cell.markdown();
    let zones = Zones::of(text);
    let prose = zones.prose_of(text);
    let mut faults = vec![];
    let mut refuse = |concern, place: std::ops::Range<usize>, what: &str| {
        let typed = tame(text[place.clone()].lines().next().unwrap_or_default().trim());
        faults.push(Fault::at(concern, cell, place.start, format!("`{typed}` {what}")));
    };

    // Our own `{{mean wait: #}}` has braces too.
    let ties =
        Vec::from_iter(crate::numbers::Placeholder::all(&prose).into_iter().map(|it| it.range));
    let prose = blanked(&prose, &ties, 'x');
    for (pattern, (_, what)) in PATTERNS.iter().zip(NOTATIONS) {
        for found in
            pattern.captures_iter(&prose).filter_map(|it| it.iter().skip(1).flatten().next())
        {
            refuse(Concern::Quarto, found.range(), what);
        }
    }

    for alert in
        regex!(r"(?m)^(.*?)(\[!(\w+)\])(.*)").captures_iter(&prose).filter(|it| it[1].contains('>'))
    {
        let is_known = ALERTS.iter().any(|name| name.eq_ignore_ascii_case(&alert[3]));
        if !(is_known
            && alert[1].trim() == ">"
            && alert[1].len() <= 5
            && alert[4].trim().is_empty())
        {
            let what = "is no alert of GitHub's; write `> [!NOTE]`, TIP, IMPORTANT, WARNING or CAUTION on a line of its own";
            refuse(Concern::Prose, alert.get(2).map_or(0..0, |it| it.range()), what);
        }
    }

    // The book numbers no formulas, so a number would differ between the page and the slides.
    for formula in zones.formulas.iter().map(|it| (it.start, &text[it.clone()])) {
        if let Some(found) = regex!(
            r"\\(label|eqref|ref)\{[^}]*\}|\\begin\{(equation|align|gather|multline|eqnarray)\}"
        )
        .find(formula.1)
        {
            let what = "numbers a formula; write the formula between $$, with `aligned` for several lines, and \\tag{1} for a number";
            refuse(Concern::Quarto, formula.0 + found.start()..formula.0 + found.end(), what);
        }
    }

    for tag in zones.markup.iter().filter(|_| !text.contains("\\newcommand")) {
        if regex!(r"(?i)^<.*(display: *none|visibility: *hidden|\shidden[\s>=])")
            .is_match(&text[tag.clone()])
        {
            refuse(
                Concern::Privacy,
                tag.clone(),
                "leaves its content in the page's source; put that below `### Private notes`",
            );
        }
    }
    for tag in regex!(r"(?i)<\w+\s+hidden\b[^>]*>").find_iter(&prose) {
        refuse(
            Concern::Privacy,
            tag.range(),
            "leaves its content in the page's source; put that below `### Private notes`",
        );
    }

    in_code(text, &zones, &mut refuse);
    faults
}

/// Directives, inline expressions, and blocks of Rust that Markdown does not take for blocks.
fn in_code(
    text: &str,
    zones: &Zones,
    refuse: &mut impl FnMut(Concern, std::ops::Range<usize>, &str),
) {
    let uncommented = blanked(text, &zones.comments, ' ');
    let blocks = fences(&uncommented);
    for fence in blocks
        .iter()
        .filter(|it| it.info.starts_with('{') && !["rust", "code-cell"].contains(&&*it.language()))
    {
        let what = "is a directive of Quarto or MyST; write ```mermaid or ```math, an alert such as `> [!NOTE]`, or a plain listing";
        refuse(Concern::Quarto, fence.range.clone(), what);
    }

    let outside = blanked(&uncommented, blocks.iter().map(|fence| &fence.range), ' ');
    for found in regex!(r"(?im)^[ \t]*((?:```+|~~~+) *\{?(?:rust|rs|code-cell)\b[^`\n]*)$")
        .captures_iter(&outside)
    {
        if let Some(line) = found.get(1).filter(|line| !line.as_str().contains(".noeval")) {
            let what = "would not run, because it is indented or directly follows HTML; remove the indentation, and leave a blank line above it";
            refuse(Concern::Code, line.range(), what);
        }
    }
    for span in zones
        .code
        .iter()
        .filter(|span| regex!(r"^`\{(rust|r|python)\} ").is_match(&outside[(*span).clone()]))
    {
        refuse(
            Concern::Quarto,
            span.clone(),
            "is an inline expression; print the value in a cell, and write {{its words: #}} here",
        );
    }
}

/// Each footnote that the public text cites must be defined there, and the reverse.
pub fn in_footnotes(public: &[&Cell]) -> Vec<Fault> {
    let marks = Vec::from_iter(
        public
            .iter()
            .flat_map(|cell| footnotes(cell.markdown()).into_iter().map(|mark| (*cell, mark))),
    );
    let cited =
        BTreeSet::from_iter(marks.iter().filter(|it| !it.1.is_definition).map(|it| &it.1.name));
    let all_defined =
        BTreeSet::from_iter(marks.iter().filter(|it| it.1.is_definition).map(|it| &it.1.name));

    let (mut faults, mut defined) = (vec![], BTreeSet::new());
    for (cell, mark) in &marks {
        let name = tame(&mark.name);
        let sentence = match mark.is_definition {
            true if !defined.insert(&mark.name) => {
                format!("the footnote [^{name}] is defined twice; rename one")
            }
            true if !cited.contains(&mark.name) => {
                format!("no public text cites the footnote [^{name}]; cite it, or remove it")
            }
            false if !all_defined.contains(&mark.name) => format!(
                "the footnote [^{name}] has no public text; outside any private note, add a paragraph that begins with [^{name}]:"
            ),
            _ => continue,
        };
        faults.push(Fault::at(Concern::Prose, cell, mark.range.start, sentence));
    }
    faults
}
