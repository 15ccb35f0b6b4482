//! Joins a loaded text and the files of its `mod name;` declarations into one text, and keeps the origin of each line.
//! The joined text is then treated like a cell: its loops check for interrupts, and an edit to any file changes it.

use super::files::included;
use super::include::replacement;
use super::nesting;
use super::origin::{LoadedText, Origin};
use super::source::{BEFORE, parse};
use super::{FOR_TESTS, Split, has_attribute, split_with, without_commands};
use ra_ap_syntax::ast::{self, AstNode, AstToken, HasAttrs, HasName};
use ra_ap_syntax::{Edition, SyntaxNode, TextRange};
use std::io::ErrorKind;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Why a text cannot be loaded.
#[derive(Debug)]
pub enum Unloadable {
    /// The parser's first error in a file. The compiler has a better message.
    Syntax(Origin, String),
    /// A sentence for the user.
    Other(String),
}

/// A text with its modules written out.
#[derive(Debug, Default)]
pub struct Joined {
    /// The text.
    pub text: String,
    /// The origin of each line.
    origins: Vec<Origin>,
}

impl Joined {
    /// Joins a Rust file, which is treated as the root of a crate.
    ///
    /// # Errors
    /// A file cannot be read or has a syntax error, or a module contains itself.
    pub fn of_file(path: &Path) -> Result<Self, Unloadable> {
        let mut joined = Self::default();
        joined.add(&read(path)?, path, folder_of(path), &[])?;
        Ok(joined)
    }

    /// Joins the code of a notebook's cell, which messages call `name`.
    ///
    /// # Errors
    /// As for [`Self::of_file`], in the cell's modules.
    pub fn of_cell(code: &str, name: String, notebook: &Path) -> Result<Self, Unloadable> {
        let cell = Arc::new(LoadedText { name, path: None, text: code.replace("\r\n", "\n") });
        let mut joined = Self::default();
        joined.add(&cell, notebook, folder_of(notebook), &[])?;
        Ok(joined)
    }

    /// The text, with the modules written out.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Takes the text apart. Each definition knows the origin of its lines.
    pub fn split(&self, writes_items: &dyn Fn(&str) -> Option<bool>) -> Split {
        let mut split = split_with(&self.text, writes_items);
        for piece in split.items.iter_mut().chain(&mut split.tests).map(|item| &mut item.piece) {
            let lines = self.origins.iter().skip(piece.line).take(piece.text.lines().count());
            piece.origins = lines.cloned().collect();
        }
        split
    }

    /// Appends a text that was read from `path`. The files of its modules are in `folder`, and `open` has the files that
    /// contain it.
    fn add(
        &mut self,
        loaded: &Arc<LoadedText>,
        path: &Path,
        folder: &Path,
        open: &[&PathBuf],
    ) -> Result<(), Unloadable> {
        let open: Vec<&PathBuf> = open.iter().copied().chain(&loaded.path).collect();
        let text = &without_commands(&loaded.text);
        let origin = |at: usize| origin_at(loaded, at);
        let mut done = 0;
        for (range, change) in changes(text, path, folder) {
            self.push(&text[done..range.start], origin(done));
            done = range.end;
            let blanks = |text: &str| text.replace(|sign| sign != '\n', " ");
            let at = origin(range.start);
            match change {
                Change::Blank => self.push(&blanks(&text[range]), at),
                Change::Text(new) => self.push(&new, at),
                Change::Module(module) => {
                    self.push("{\n", at.clone());
                    let (length, lines) = (self.text.len(), self.origins.len());
                    match self.add_module(&module, &at, &open) {
                        // Only `:test` compiles this module, and then reports what is wrong with it.
                        Err(why) if module.is_for_tests => {
                            self.text.truncate(length);
                            self.origins.truncate(lines);
                            let why = match why {
                                Unloadable::Syntax(at, said) => format!("{at}: {said}"),
                                Unloadable::Other(why) => why,
                            };
                            self.push(&format!("compile_error!({why:?});\n"), at.clone());
                        }
                        added => added?,
                    }
                    // The closing bracket takes the column of the `;`, so that the rest of the line keeps its columns.
                    let before = text[..range.start].rsplit('\n').next().unwrap_or_default();
                    self.push(&format!("{}}}", blanks(before)), at);
                }
            }
        }
        let rest = &text[done..];
        self.push(&format!("{}\n", rest.trim_suffix('\n')), origin(done));
        Ok(())
    }

    /// Appends the file of a module that is declared at `at`.
    fn add_module(
        &mut self,
        module: &Declared,
        at: &Origin,
        open: &[&PathBuf],
    ) -> Result<(), Unloadable> {
        let (file, folder) = module.file(at)?;
        let inner = read(&file)?;
        if open.iter().any(|outer| inner.path.as_ref() == Some(outer)) {
            return Err(Unloadable::Other(format!(
                "{at}: `mod {};` would make `{}` a module of itself; remove that line, and write `use super::*;` to use the names of the outer file",
                module.name, inner.name
            )));
        }
        self.add(&inner, &file, &folder, open)
    }

    /// Appends text whose first line comes from `first`.
    fn push(&mut self, text: &str, first: Origin) {
        for (at, line) in text.split_inclusive('\n').enumerate() {
            if self.text.is_empty() || self.text.ends_with('\n') {
                self.origins.push(Origin { of: first.of.clone(), line: first.line + at });
            }
            self.text.push_str(line);
        }
    }
}

/// What replaces a part of a text.
enum Change {
    Blank,
    Text(String),
    /// The `;` of a declaration, which becomes the module's file in braces.
    Module(Declared),
}

/// A declaration such as `mod raft;`.
struct Declared {
    name: String,
    /// The files that may have the module, each with the folder of that module's own modules.
    files: Vec<(PathBuf, PathBuf)>,
    /// Whether it is marked with `#[cfg(test)]`, or is inside an item that is.
    is_for_tests: bool,
}

impl Declared {
    fn file(&self, at: &Origin) -> Result<(PathBuf, PathBuf), Unloadable> {
        let found = self.files.iter().find(|(file, _)| file.is_file());
        found.cloned().ok_or_else(|| {
            let (name, file) = (&self.name, self.files[0].0.display());
            Unloadable::Other(format!(
                "{at}: `mod {name};` needs the file `{file}`; create that file, or remove the line"
            ))
        })
    }
}

/// The changes to the text of the file `path`, in order. The files of its modules are in `folder`.
fn changes(text: &str, path: &Path, folder: &Path) -> Vec<(Range<usize>, Change)> {
    let (_, parse) = parse(text);
    if !parse.errors().is_empty() {
        return vec![];
    }
    let beside = std::path::absolute(folder_of(path).join(".")).unwrap_or_default();
    let mut changes: Vec<(TextRange, Change)> = vec![];
    for node in parse.tree().syntax().descendants() {
        let written_out = replacement(&node, &beside, &[]);
        if let Some((range, text)) = written_out.or_else(|| included(&node, &beside)) {
            changes.push((range, Change::Text(text)));
        } else {
            changes.extend(declared(&node, folder_of(path), folder).unwrap_or_default());
        }
    }
    // The parser puts a function around the text, and may complete an import that lacks its `;`.
    let own = |(range, change): (TextRange, Change)| {
        let range = Range::<usize>::from(range);
        let own = range.start - BEFORE.len()..range.end - BEFORE.len();
        (text.get(own.clone()) == parse.tree().to_string().get(range)).then_some((own, change))
    };
    changes.into_iter().filter_map(own).collect()
}

/// The changes for a declaration of a module, in a file that is in the folder `beside`.
fn declared(node: &SyntaxNode, beside: &Path, folder: &Path) -> Option<Vec<(TextRange, Change)>> {
    let module = ast::Module::cast(node.clone())?;
    let (end, name) = (module.semicolon_token()?.text_range(), module.name()?.to_string());
    let is_for_tests =
        node.ancestors().filter_map(ast::Item::cast).any(|it| has_attribute(&it, FOR_TESTS));
    let plain = |name: &str| name.trim_start_matches("r#").to_owned();
    // As in a crate, the file of `b` in `mod a { mod b; }` is in the folder `a`.
    let outer = node.ancestors().skip(1).filter_map(|it| ast::Module::cast(it)?.name());
    let outer: Vec<String> = outer.map(|name| plain(&name.to_string())).collect();
    let folder = outer.iter().rev().fold(folder.to_owned(), |folder, name| folder.join(name));
    let Some(own) = module.attrs().find(|it| it.to_string().starts_with("#[path")) else {
        let below = folder.join(plain(&name));
        let files = [below.with_extension("rs"), below.join("mod.rs")];
        let files = files.map(|file| (file, below.clone())).into();
        return Some(vec![(end, Change::Module(Declared { name, files, is_for_tests }))]);
    };
    let tokens = own.syntax().descendants_with_tokens();
    let path = tokens.filter_map(|part| ast::String::cast(part.into_token()?)).next()?;
    let file = if outer.is_empty() { beside } else { &folder }.join(path.value().ok()?.as_ref());
    let files = vec![(file.clone(), folder_of(&file).to_owned())];
    let module = Change::Module(Declared { name, files, is_for_tests });
    Some(vec![(own.syntax().text_range(), Change::Blank), (end, module)])
}

/// Reads a Rust file and checks its syntax.
fn read(path: &Path) -> Result<Arc<LoadedText>, Unloadable> {
    let name = path.display().to_string();
    let text = crate::utf8::read(path).map_err(|error| {
        Unloadable::Other(match error.kind() {
            ErrorKind::NotFound => format!("there is no file `{name}`"),
            ErrorKind::InvalidData => format!("`{name}` is not text in UTF-8; save it as UTF-8"),
            _ => format!("`{name}` cannot be read: {error}"),
        })
    })?;
    let text = text.replace("\r\n", "\n");
    let path = Some(path.canonicalize().unwrap_or_else(|_| path.to_owned()));
    let file = Arc::new(LoadedText { name, path, text });
    if let Some(deep) = nesting::in_file(&file.text, Edition::Edition2024) {
        return Err(Unloadable::Other(format!("{}: {deep}", Origin { of: file, line: deep.line })));
    }
    let error = |edition| nesting::parse_file(&file.text, edition).errors().into_iter().next();
    // Until 2024, `gen` was an ordinary name.
    match error(Edition::Edition2024).filter(|_| error(Edition::Edition2021).is_some()) {
        Some(error) => {
            let at = origin_at(&file, error.range().start().into());
            Err(Unloadable::Syntax(at, error.to_string()))
        }
        None => Ok(file),
    }
}

/// The line that has the byte with this offset.
fn origin_at(loaded: &Arc<LoadedText>, offset: usize) -> Origin {
    let before = loaded.text.bytes().take(offset);
    Origin { of: loaded.clone(), line: before.filter(|byte| *byte == b'\n').count() + 1 }
}

fn folder_of(file: &Path) -> &Path {
    file.parent().unwrap_or(Path::new(""))
}
