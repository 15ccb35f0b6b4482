//! `pillars rendition`: gives the Python code of the exporters and of the book all that it may publish.
//!
//! It reads one request as JSON, and prints the response as JSON. `src/python/pillars_kernel/lectures/program.py` is the other end.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, Result, bail, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use clap::Args;
use pillars_jupyter::non_finite;
use pillars_lecture::course::{self, NOTEBOOKS, Readme, Selection};
use pillars_lecture::document::Document;
use pillars_lecture::rendition::{self, Notes, Solutions};
use pillars_lecture::{Lecture, pair};
use serde_json::{Value, json};

use crate::course_archive;
use crate::notebook::storage;

#[derive(Args)]
pub struct Rendition;

impl Rendition {
    pub fn run(self) -> Result<ExitCode> {
        let request: Value = serde_json::from_str(&io::read_to_string(io::stdin())?)?;
        let response = match request["form"].as_str() {
            Some("list") => list(&request)?,
            Some("site") => site(&request)?,
            Some("file") => {
                let content =
                    course::public_file(&path(&request["path"])?, &path(&request["root"])?);
                json!(content.map(|content| BASE64_STANDARD.encode(content)))
            }
            _ => export(&request)?,
        };
        io::stdout().write_all(non_finite::restored(response.to_string()).as_bytes())?;
        Ok(ExitCode::SUCCESS)
    }
}

fn path(field: &Value) -> Result<PathBuf> {
    field.as_str().map(PathBuf::from).context("the request lacks a path")
}

fn paths(field: &Value) -> Result<Vec<PathBuf>> {
    field.as_array().into_iter().flatten().map(path).collect()
}

fn text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

/// The cells of a page, of slides or of a handout. The request has the notebook itself, since nbconvert may have executed it.
fn export(request: &Value) -> Result<Value> {
    let file = path(&request["path"])?;
    let notebook =
        Document::parse_for_any_kernel(&file, request["notebook"].as_str().unwrap_or_default())?;
    if let Some(saved) =
        Document::open_for_any_kernel(&file).ok().filter(|saved| pair::text_of(saved).is_some())
    {
        pair::require_agreement(&saved)?;
    }

    let made = match request["form"].as_str() {
        Some("page") => rendition::page(&Lecture::of(&notebook).public()?),
        Some("slides") => slides(request, &Lecture::of(&notebook))?,
        Some("handout") => match request["solutions"].as_str().unwrap_or_default() {
            "omit" => rendition::handout(&notebook, Solutions::Omit)?,
            "end" => rendition::handout(&notebook, Solutions::End)?,
            "all" => rendition::handout(&notebook, Solutions::All)?,
            other => bail!("--Handout.solutions cannot be `{other}`: write `end`, `all` or `omit`"),
        },
        _ => bail!(
            "this program and the Python code of Pillars are of different versions: install Pillars again"
        ),
    };
    Ok(json!({"cells": made.cells, "warnings": made.warnings, "has_mistakes": made.has_mistakes}))
}

fn slides(request: &Value, lecture: &Lecture) -> Result<rendition::Rendition> {
    let mut warnings = vec![];
    let course = match request["course"].as_str() {
        Some(folder) => Readme::read(Path::new(folder)).map(Some),
        None => Readme::of(&lecture.path),
    };
    let course = course.unwrap_or_else(|why| {
        warnings.push(format!("the title slide does not name the course, because {why}"));
        None
    });

    let mut made = if request["is_private"] == true {
        rendition::private_slides(lecture, course.as_ref())
    } else {
        let mut public = lecture.public()?;
        if request["published"].is_array()
            && let Some(deck) =
                public.restrict_deck(&BTreeSet::from_iter(paths(&request["published"])?))
        {
            warnings.push(format!(
                "its deck {} is withheld, so the slides are made without it",
                deck.display()
            ));
        }
        let notes = if request["is_for_site"] == true { Notes::Published } else { Notes::Speaker };
        rendition::slides(&public, notes, course.as_ref())
    };
    made.warnings.splice(..0, warnings);
    Ok(made)
}

/// Which of the chosen notebooks a book would have. They need not have been accepted since their last change.
fn list(request: &Value) -> Result<Value> {
    let selection = Selection::of(&paths(&request["paths"])?)?;
    let (public, withheld): (Vec<_>, Vec<_>) =
        selection.notebooks.iter().partition(|chosen| chosen.reason.is_none());
    let left_out = withheld
        .iter()
        .filter_map(|it| Some(format!("{} is left out: {}", it.given.display(), it.reason?)));
    let left_out = Vec::from_iter(left_out.chain(selection.passed_over.iter().cloned()));
    ensure!(
        !public.is_empty(),
        "no notebook can be published, and {}",
        left_out.first().map_or("none is named", |it| it)
    );

    let course =
        public.iter().find_map(|chosen| Readme::of(&chosen.path).transpose()).transpose()?;
    // A course's script checks only the notebooks on this list, so a lecture without one must not go unnoticed.
    if let Some(course) = course.as_ref().filter(|_| request["is_complete"] == true) {
        let missing = storage::never_accepted(&[course.folder.join(NOTEBOOKS)])?;
        ensure!(missing.is_empty(), "{}", missing.join("\n"));
    }

    let course = course.map(|Readme { folder, title, lecturer, text: markdown, warning }| {
        json!({"folder": text(&folder), "title": title, "lecturer": lecturer, "text": markdown, "warning": warning})
    });
    let notebooks =
        Vec::from_iter(public.iter().map(|chosen| [text(&chosen.given), text(&chosen.path)]));
    Ok(json!({"notebooks": notebooks, "left_out": left_out, "course": course}))
}

/// Writes the public files below a folder, each with the whole path of its original, and describes the pages of the book.
fn site(request: &Value) -> Result<Value> {
    let folder = path(&request["folder"])?;
    let mut site = json!({"pages": {}, "reasons": {}, "remarks": []});
    let (mut sources, mut warnings) = (vec![], vec![]);

    for course in Selection::of(&paths(&request["paths"])?)?.courses()? {
        for (file, content) in &course.files {
            let copy = folder.join(file.strip_prefix("/")?);
            copy.parent().map_or(Ok(()), fs::create_dir_all)?;
            fs::write(copy, content)?;
        }
        for public in &course.lectures {
            site["pages"][text(&public.path)] = rendition::book_page(public);
        }
        for (file, reason) in &course.reasons {
            site["reasons"][text(file)] = reason.to_string().into();
        }
        sources.extend(course.sources().iter().map(|file| text(file)));
        warnings.extend(course.warnings());

        if request["archive_of"] == text(course.root()) {
            fs::write(path(&request["archive"])?, course_archive::archive(&course)?)?;
            site["remarks"] = course.remarks()?.into();
        }
    }
    (site["sources"], site["warnings"]) = (sources.into(), warnings.into());
    Ok(site)
}
