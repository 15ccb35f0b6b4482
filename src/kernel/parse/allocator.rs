//! Turns `#[global_allocator]` into a statement that installs the allocator. The attribute itself would have no effect on a
//! process that is already running; `src/library/base/runtime/allocator.rs` has the other half.

use super::{Kind, Split, split};
use ra_ap_syntax::ast::{self, AstNode, HasAttrs, HasName};
use ra_ap_syntax::{Edition, SourceFile};

const ATTRIBUTE: &str = "#[global_allocator]";

/// An attribute of the same length that does no harm.
const HARMLESS: &str = "#[allow(dead_code)]";

/// Removes the attribute from a cell. Returns a cell to run before it, which has the same definitions and installs the
/// allocator; `None` if there is no allocator.
///
/// # Errors
/// The allocator is inside another definition, where a statement cannot name it.
pub fn installing(parts: &mut Split) -> Result<Option<Split>, String> {
    let mut calls = String::new();
    for item in parts.items.iter_mut().filter(|item| item.piece.text.contains(ATTRIBUTE)) {
        let file = SourceFile::parse(&item.piece.text, Edition::Edition2024).tree();
        let mut statics = file.syntax().descendants().filter_map(ast::Static::cast);
        let Some(found) = statics.find(|it| it.attrs().any(|it| it.to_string() == ATTRIBUTE))
        else {
            continue;
        };
        let name = found.name().map(|name| name.to_string()).unwrap_or_default();
        if item.kind != Kind::Static {
            return Err(format!(
                "the global allocator `{name}` is inside a module or a function; move its `static` to the top level of a cell"
            ));
        }
        let attributes = found.attrs().map(|it| it.to_string().replace('\n', " "));
        let conditions: String = attributes.filter(|it| it.starts_with("#[cfg(")).collect();
        calls.push_str(&format!("{conditions}::pillars::allocator::install(&{name});"));
        for text in [&mut item.piece.text, &mut item.piece.ready] {
            *text = text.replacen(ATTRIBUTE, HARMLESS, 1);
        }
    }
    Ok((!calls.is_empty()).then(|| Split {
        items: parts.items.clone(),
        in_items: parts.in_items.clone(),
        attributes: parts.attributes.clone(),
        has_statics: true,
        ..split(&calls)
    }))
}
