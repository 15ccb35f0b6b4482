use std::io::{Cursor, Write as _};

use serde_json::{Value, json};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::*;

fn read(source: &Path) -> Result<Files> {
    Ok(super::read(source)?.files)
}

fn read_within(source: &Path, limits: Limits) -> Result<Files> {
    Ok(super::read_within(source, limits)?.files)
}

type Files = BTreeMap<String, Vec<u8>>;

const COURSE: [(&str, &str); 2] = [("01-größe.ipynb", "a lecture"), ("shared/ring.rs", "code")];

fn files(texts: &[(&str, &str)]) -> Files {
    texts.iter().map(|(name, text)| (name.to_string(), text.as_bytes().to_vec())).collect()
}

fn with_manifest(mut files: Files) -> Files {
    let hashes: BTreeMap<_, _> =
        files.iter().map(|(name, content)| (name, manifest::hash(content))).collect();
    let manifest = json!({ "version": 1, "files": hashes }).to_string();
    files.insert(manifest::NAME.to_owned(), manifest.into_bytes());
    files
}

/// The archive of `COURSE`, in which somebody has then added or replaced these files.
fn altered(others: &[(&str, &str)]) -> Files {
    with_manifest(files(&COURSE)).into_iter().chain(files(others)).collect()
}

fn writer(files: &Files) -> ZipWriter<Cursor<Vec<u8>>> {
    let mut writer = ZipWriter::new(Cursor::new(vec![]));
    for (name, content) in files {
        writer.start_file(name, SimpleFileOptions::default()).unwrap();
        writer.write_all(content).unwrap();
    }
    writer
}

fn zipped(files: &Files) -> Vec<u8> {
    writer(files).finish().unwrap().into_inner()
}

fn read_zip(bytes: &[u8], limits: Limits) -> Result<Files> {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, bytes).unwrap();
    read_within(file.path(), limits)
}

fn folder_with(files: &Files) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }
    folder
}

fn replaced(mut bytes: Vec<u8>, old: &[u8], new: &[u8]) -> Vec<u8> {
    while let Some(at) = bytes.windows(old.len()).position(|window| window == old) {
        bytes[at..at + old.len()].copy_from_slice(new);
    }
    bytes
}

#[track_caller]
fn assert_refused(result: Result<Files>, words: &str) {
    let said = result.unwrap_err().to_string();
    assert!(said.contains(words) && !said.contains('\n'), "{said}");
}

#[test]
fn an_archive_reads_the_same_packed_unpacked_and_zipped_again() {
    let archive = altered(&[]);
    let in_folder = archive.iter().map(|(name, it)| (format!("course 2/{name}"), it.clone()));
    let litter = [("__MACOSX/course 2/._pillars-course.json", ""), ("course 2/.DS_Store", "")];
    let again: Files = in_folder.chain(files(&litter)).collect();

    for form in [&archive, &again] {
        assert_eq!(read_zip(&zipped(form), LIMITS).unwrap(), files(&COURSE));
        assert_eq!(read(folder_with(form).path()).unwrap(), files(&COURSE));
    }
}

#[test]
fn a_dangerous_path_is_refused_whether_or_not_the_manifest_lists_it() {
    for (path, words) in [
        ("/tmp/a.rs", "is absolute"),
        ("C:/a.rs", "is absolute"),
        ("../a.rs", "`..`"),
        ("shared/../../a.rs", "`..`"),
        ("shared\\a.rs", "backslash"),
        (".git/config", "is hidden"),
        (".pillars-origin.json", "is hidden"),
        ("data/.jupyter/a.py", "is hidden"),
        ("Jupyter_Server_Config.py", "configure Jupyter"),
        ("data//a.csv", "not a valid name"),
        ("a\nb", "not a valid name"),
        (&"a".repeat(201), "too long"),
    ] {
        let listed = with_manifest(files(&[(path, "")]));
        assert_refused(read_zip(&zipped(&listed), LIMITS), words);
        assert_refused(read_zip(&zipped(&altered(&[(path, "")])), LIMITS), words);

        let only_manifest = listed.into_iter().filter(|(name, _)| name == manifest::NAME).collect();
        assert_refused(read(folder_with(&only_manifest).path()), words);
    }
}

#[test]
fn names_that_collide_are_refused() {
    for names in [["a.rs", "A.rs"], ["data", "data/a"], ["Data/a", "data/b"], ["Ä/a", "ä"]] {
        let archive = with_manifest(files(&names.map(|name| (name, ""))));
        assert_refused(read_zip(&zipped(&archive), LIMITS), "collide");
    }
    let twice = zipped(&altered(&[("shared/rinG.rs", "code")]));
    assert_refused(read_zip(&replaced(twice, b"rinG.rs", b"ring.rs"), LIMITS), "two files named");
}

#[test]
fn links_are_refused() {
    let mut archive = writer(&altered(&[]));
    archive.add_symlink("data", "..", SimpleFileOptions::default()).unwrap();
    assert_refused(read_zip(&archive.finish().unwrap().into_inner(), LIMITS), "is a link");

    let folder = folder_with(&altered(&[]));
    let [shared, moved] = ["shared", "moved"].map(|name| folder.path().join(name));
    fs::rename(&shared, &moved).unwrap();
    pillars_unix::link(&moved, &shared).unwrap();
    assert_refused(read(folder.path()), "through a link");
}

#[test]
fn each_limit_allows_its_value_and_no_more() {
    let archive = altered(&[]);
    let (bytes, folder) = (zipped(&archive), folder_with(&archive));
    let exact = Limits { files: 2, packed: bytes.len() as u64, unpacked: 13 };
    assert_eq!(read_zip(&bytes, exact).unwrap(), files(&COURSE));

    assert_refused(read_zip(&bytes, Limits { packed: exact.packed - 1, ..exact }), "is larger");
    for (limits, words) in [
        (Limits { files: 1, ..exact }, "more than 1 files"),
        (Limits { unpacked: 12, ..exact }, "MB together"),
    ] {
        assert_refused(read_zip(&bytes, limits), words);
        assert_refused(read_within(folder.path(), limits), words);
    }
}

#[test]
fn a_false_size_does_not_get_past_the_limit() {
    let size = 123_456_u32;
    let honest = zipped(&with_manifest(files(&[("a.csv", &"0".repeat(size as usize))])));
    let lying = replaced(honest.clone(), &size.to_le_bytes(), &10_u32.to_le_bytes());
    assert_ne!(honest, lying);
    assert_refused(
        read_zip(&lying, Limits { unpacked: 1_000, ..LIMITS }),
        "larger than its declared",
    );
}

#[test]
fn another_zip_a_newer_format_and_an_altered_archive_are_told_apart() {
    let mut incomplete = altered(&[]);
    incomplete.remove("shared/ring.rs");
    for (archive, words) in [
        (files(&[("course-main/.gitignore", ""), ("course-main/a.ipynb", "")]), "not a course"),
        (altered(&[(manifest::NAME, r#"{"version": 2}"#), (".new", "")]), "a newer Pillars"),
        (altered(&[(manifest::NAME, "[]")]), "is damaged"),
        (altered(&[("shared/ring.rs", "my answer")]), "has changed"),
        (altered(&[("more.rs", "")]), "added later"),
        (incomplete, "is missing"),
    ] {
        assert_refused(read_zip(&zipped(&archive), LIMITS), words);
    }
    assert_refused(read_zip(b"<html>Please log in", LIMITS), "not a zip file");
    let worked_in = folder_with(&altered(&[("shared/ring.rs", "my answer")]));
    assert_refused(read(worked_in.path()), "has changed");
}

#[test]
fn damage_never_gives_other_files() {
    let whole = zipped(&altered(&[]));
    assert_refused(read_zip(&whole[..whole.len() / 2], LIMITS), "damaged or incomplete");
    for at in 0..whole.len() {
        let mut damaged = whole.clone();
        damaged[at] ^= 0x55;
        if let Ok(found) = read_zip(&damaged, LIMITS) {
            assert_eq!(found, files(&COURSE), "byte {at}");
        }
    }
}

#[test]
fn a_course_reads_the_same_from_its_root_its_notebooks_and_its_archive() {
    let text = "Welcome.\n\n### Private notes\n\nThe exam asks this.";
    let cell = json!({ "cell_type": "markdown", "id": "a", "metadata": {}, "source": text });
    let notebook = json!({ "cells": [cell], "metadata": {}, "nbformat": 4, "nbformat_minor": 5 });
    let course = folder_with(&files(&[("notebooks/first.ipynb", &notebook.to_string())]));

    let found = read(course.path()).unwrap();
    let copy: Value = serde_json::from_slice(&found["first.ipynb"]).unwrap();
    assert_eq!(copy["cells"][0]["source"], json!(["Welcome."]));
    assert_eq!(read(&course.path().join("notebooks")).unwrap(), found);

    let public = PublicCourse::whole(&course.path().canonicalize().unwrap()).unwrap();
    fs::write(course.path().join("course.zip"), archive(&public).unwrap()).unwrap();
    assert_eq!(read(&course.path().join("course.zip")).unwrap(), found);

    assert_refused(read(folder_with(&Files::new()).path()), "no folder `notebooks`");
}

const EMPTY: &str = r#"{"cells": [], "metadata": {}, "nbformat": 4, "nbformat_minor": 5}"#;

fn archive_of(texts: &[(&str, &str)], limits: Limits) -> Result<Vec<u8>> {
    let folder = folder_with(&files(texts));
    writing::archive_within(&PublicCourse::whole(&folder.path().canonicalize()?)?, limits)
}

#[test]
fn the_same_files_give_the_same_archive() {
    let written = archive_of(&[("notebooks/a.ipynb", EMPTY)], LIMITS).unwrap();
    assert_eq!(archive_of(&[("notebooks/a.ipynb", EMPTY)], LIMITS).unwrap(), written);

    let mut zip = zip::ZipArchive::new(Cursor::new(written)).unwrap();
    let entry = zip.by_name("a.ipynb").unwrap();
    assert_eq!(entry.last_modified(), Some(zip::DateTime::default()));
}

#[test]
fn a_course_that_students_could_not_use_is_not_written() {
    let refused = |texts: &[(&str, &str)], limits, words: &str| {
        let said = archive_of(texts, limits).unwrap_err().to_string();
        assert!(said.contains(words), "{said}");
    };
    let lecture = ("notebooks/a/one.ipynb", EMPTY);
    refused(&[lecture, ("notebooks/A/two.ipynb", EMPTY)], LIMITS, "the same name");
    refused(&[lecture, (".pillarsignore", "*.ipynb")], LIMITS, "no notebook for students");
    refused(&[lecture, ("notebooks/b.ipynb", "<<<<<<< HEAD")], LIMITS, "b.ipynb");
    for limits in [
        Limits { files: 0, ..LIMITS },
        Limits { packed: 0, ..LIMITS },
        Limits { unpacked: 0, ..LIMITS },
    ] {
        refused(&[lecture], limits, "hand it out separately");
    }
}
