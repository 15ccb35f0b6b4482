//! The tags by which book tools hide a cell's code or outputs. These tools ignore that a cell is collapsed in Jupyter.

use serde_json::{Value, json};

use pillars_lecture::document::has_tag;

/// The tags that a collapsed cell lacks. MyST folds `hide-input` and `hide-output`; Quarto leaves out `hide-code`
/// and `hide-output`. A cell that already tells a tool what to do needs no tag for that tool.
pub fn missing_tags(cell: &Value) -> Vec<&'static str> {
    let has_any = |tags: &[&str]| tags.iter().any(|tag| has_tag(cell, tag));
    let source = cell["source"].as_str().unwrap_or_default();
    if cell["cell_type"] != "code" || source.trim().is_empty() {
        return vec![];
    }
    if has_any(&["hide-cell", "remove-cell"]) {
        return vec![];
    }
    let (metadata, mut missing) = (&cell["metadata"], vec![]);
    if metadata["jupyter"]["source_hidden"] == true {
        if !has_any(&["hide-input", "remove-input"]) {
            missing.push("hide-input");
        }
        let has_option = ["echo", "code-fold"].iter().any(|name| !metadata[name].is_null());
        if !has_option && !has_any(&["hide-code", "show-code"]) {
            missing.push("hide-code");
        }
    }
    // The classic notebook marks every cell without outputs as collapsed.
    let has_outputs = cell["outputs"].as_array().is_some_and(|outputs| !outputs.is_empty());
    let is_collapsed =
        metadata["jupyter"]["outputs_hidden"] == true || metadata["collapsed"] == true;
    if has_outputs && is_collapsed && !has_any(&["hide-output", "remove-output", "show-output"]) {
        missing.push("hide-output");
    }
    missing
}

/// Adds the missing tags, and returns whether there were any.
pub fn add_tags(cell: &mut Value) -> bool {
    let missing = missing_tags(cell);
    if missing.is_empty() {
        return false;
    }
    let tags = &mut cell["metadata"]["tags"];
    if tags.is_null() {
        *tags = json!([]);
    }
    tags.as_array_mut().map(|tags| tags.extend(missing.into_iter().map(Value::from))).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_cell_that_hides_something_needs_tags() {
        let code = json!({"source_hidden": true});
        for (metadata, outputs, expected) in [
            (json!({}), 1, ""),
            (json!({"jupyter": code}), 0, "hide-input hide-code"),
            (json!({"jupyter": code, "tags": ["remove-input"]}), 0, "hide-code"),
            (json!({"jupyter": code, "code-fold": true}), 0, "hide-input"),
            (json!({"jupyter": code, "collapsed": true, "tags": ["hide-cell"]}), 1, ""),
            (json!({"jupyter": {"outputs_hidden": true}}), 1, "hide-output"),
            (json!({"collapsed": true}), 1, "hide-output"),
            (json!({"collapsed": true}), 0, ""),
            (json!({"collapsed": false, "jupyter": {"source_hidden": false}}), 1, ""),
        ] {
            let outputs = vec![json!({}); outputs];
            let mut cell = json!({"cell_type": "code", "source": "1", "metadata": metadata, "outputs": outputs});
            assert_eq!(missing_tags(&cell).join(" "), expected, "{cell}");
            assert_eq!(add_tags(&mut cell), !expected.is_empty(), "{cell}");
            assert!(missing_tags(&cell).is_empty(), "{cell}");
        }
    }
}
