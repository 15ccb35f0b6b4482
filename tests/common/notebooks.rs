//! Finds, reads and makes notebooks.

use std::path::{Path, PathBuf};

pub fn read_notebook(path: &Path) -> serde_json::Value {
    serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap()
}

pub fn chapters() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks");
    let files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
    let mut chapters: Vec<_> = files
        .filter(|path| path.extension().is_some_and(|extension| extension == "ipynb"))
        .collect();
    chapters.sort();
    assert!(!chapters.is_empty());
    chapters
}

pub fn notebook_of(cells: &[&str]) -> String {
    let cells: Vec<_> = cells
        .iter()
        .enumerate()
        .map(|(at, source)| {
            serde_json::json!({
                "cell_type": "code", "id": format!("cell-{at}"), "metadata": {}, "source": source,
                "outputs": [], "execution_count": null,
            })
        })
        .collect();
    let kernelspec = serde_json::json!({
        "name": "pillars", "display_name": "Rust (Pillars)", "language": "rust",
    });
    serde_json::json!({
        "cells": cells, "metadata": { "kernelspec": kernelspec }, "nbformat": 4, "nbformat_minor": 5,
    })
    .to_string()
}

/// A saved PNG may lack the palette of a new one. `pillars check` compares their pixels.
pub fn without_pngs(indented_json: &str) -> String {
    let lines = indented_json.split_inclusive('\n');
    lines.map(|line| line.split("\"image/png\": \"").next().unwrap()).collect()
}
