//! Compiles a set of crates with cargo, and copies the libraries to a separate folder.

use crate::aliases;
use crate::cargo::{INTERRUPTED, Patience, Resolved, cargo, resolve, run};
use crate::native::{NO_UNDEFINED, Native};
use crate::refusal::{no_feature, no_library, other_dashes, refusal, wrong_feature};
use crate::set::{Import, SET_PREFIX, Set};
use crate::sources::{self, Stamp};
use crate::spec::{self, Specs};
use crate::write::write_if_changed;
use pillars_jupyter::{CellIo, Media};
use pillars_prebuild::{Library, data_dir};
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

const MANIFEST: &str = "Cargo.toml";

/// The extensions of the files that the compiler and the loader need; imports prefer the first.
const LIBRARIES: [&str; 4] = ["rlib", "rmeta", "so", "dylib"];

/// Compiles the crates `specs`, of which those in `added` are new, and links them with the sets `before`.
///
/// # Errors
/// A message that says why the crates cannot be added.
pub fn compile(
    specs: &Specs,
    added: &[String],
    before: &[Set],
    library: &Library,
    patience: &Patience,
    io: &dyn CellIo,
) -> Result<Set, String> {
    let lines = spec::lines(specs);
    let (base, earlier) = before.last().map_or(("", ""), |set| (&set.name, &set.lock));
    let lock = if earlier.is_empty() { digits(&[&lines]) } else { digits(&[&lines, earlier]) };
    let id = digits(&[&library.manifest().fingerprint, &lock, base]);
    let root = data_dir().map_err(|error| error.to_string())?.join("deps");
    let record = root.join(&id).join("set.json");
    let mut output = Output { io, id: format!("dep {id}"), shown: false };
    if let Some(set) = Set::read(&record) {
        output.say(&set.told(added, before.last()));
        return Ok(set);
    }
    let names = added.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
    let cannot = |error: std::io::Error| {
        let root = root.display();
        format!(
            "{names} cannot be added: {root} cannot be written ({error}); free some disk space, or set PILLARS_HOME to a writable folder"
        )
    };

    let versions = versions(&root, &lock, earlier).map_err(cannot)?;
    let folder = project(&root, &id, &lines, &versions).map_err(cannot)?;
    let resolved = match resolve(&folder, library, patience, &mut |line| output.hear(line))? {
        Ok(metadata) => Resolved::of(&metadata),
        Err(said) => {
            if let Some((said, meant)) = other_dashes(&said) {
                let specs = spec::of_package(specs, said, meant);
                return compile(&specs, added, before, library, patience, io);
            }
            output.say(&format!("not added: {names}"));
            let Some((package, feature)) = wrong_feature(&said) else {
                return Err(refusal(&names, &said));
            };
            let plain = spec::lines(&spec::without_features(specs));
            let plain = project(&root, &digits(&[&plain]), &plain, &versions).map_err(cannot)?;
            let metadata = resolve(&plain, library, patience, &mut |_| ())?.unwrap_or_default();
            return Err(no_feature(package, feature, &metadata));
        }
    };
    for (name, spec) in specs {
        let package = spec::package(name, spec);
        if !resolved.versions.contains_key(&*package) {
            return Err(no_library(&package));
        }
    }

    // The user's own crates get a new identity whenever their sources have changed.
    let local: BTreeMap<PathBuf, String> =
        resolved.local.keys().map(|folder| (folder.clone(), sources::hash(folder))).collect();
    let identities = identities(&resolved.local, &local);
    let stamps = stamps(specs, &resolved.local);
    let id = match local.is_empty() {
        true => id,
        false => digits(&[&id, &identities.values().cloned().collect::<String>()]),
    };
    let _ = fs::copy(folder.join("Cargo.lock"), &versions);
    let folder = project(&root, &id, &lines, &versions).map_err(cannot)?;
    let mut text: String =
        before.last().iter().map(|set| format!("extern crate {} as _;\n", set.name)).collect();
    text.extend(resolved.names.iter().map(|(name, _)| format!("pub extern crate {name};\n")));
    let wrapper = folder.join("rustc");
    if !identities.is_empty() {
        write_if_changed(&wrapper, wrapper_of(&identities).as_bytes()).map_err(cannot)?;
        pillars_unix::make_executable(&wrapper).map_err(cannot)?;
    }
    let mut build = |exports: &str, flags: &[String]| {
        let text = format!("{text}{exports}");
        write_if_changed(&folder.join("lib.rs"), text.as_bytes()).map_err(cannot)?;
        let mut command = cargo(&folder, library);
        if !identities.is_empty() {
            command.env("RUSTC_WRAPPER", &wrapper);
        }
        command.args(["rustc", "--release", "--lib", "--crate-type", "dylib"]);
        command.arg("--message-format=json-render-diagnostics");
        command.arg("--target-dir").arg(root.join("target")).args(["--", "-Cprefer-dynamic"]);
        command.args(flags);
        if let Some(set) = before.last() {
            command.arg(format!("--extern={}={}", set.name, set.library.display()));
        }
        for set in before {
            command.arg(format!("-Ldependency={}", set.folder.display()));
        }
        run(command, patience, &mut |line| output.hear(line))?.ok_or_else(|| {
            output.say(&format!(
                "not added yet: {names}. Cargo continues in the background; run this cell again to wait for it"
            ));
            INTERRUPTED.to_owned()
        })
    };
    let mut ran = build("", &[])?;
    let native = Native::of(&ran.made, |artifact| {
        let is_stored = |name: &str| before.iter().any(|set| set.folder.join(name).is_file());
        libraries(artifact, &identities).iter().any(|(_, name)| is_stored(name))
    });
    let flags = native.flags();
    if ran.is_success && !flags.is_empty() {
        let exports = native.exports(&folder);
        let checked =
            [&flags[..], &[NO_UNDEFINED.to_owned(), format!("-Lnative={}", folder.display())]]
                .concat();
        // If a link fails, the next offers less. After the last, cells can use the C code that the crates call themselves.
        for (exports, flags) in [(&*exports, &checked[..]), ("", &flags), ("", &[])] {
            ran = build(exports, flags)?;
            if ran.is_success {
                break;
            }
        }
    }
    if !ran.is_success {
        output.say(&format!("not added: {names}"));
        return Err(refusal(&names, &ran.said));
    }

    let name = crate_name(&id);
    let place = root.join("sets").join(&id);
    let files = gather(&ran.made, &place, &identities).map_err(cannot)?;
    // Procedural macros read the names of the added crates from the manifest.
    fs::copy(folder.join(MANIFEST), place.join(MANIFEST)).map_err(cannot)?;
    let no_library = || format!("{names} cannot be added: cargo built no library from it");
    let of = |is_meant: &dyn Fn(&Value) -> bool| {
        let made = files.iter().filter(|(artifact, _)| is_meant(artifact));
        let rank = |file: &Path| {
            LIBRARIES.iter().position(|ending| file.extension().is_some_and(|it| it == *ending))
        };
        made.map(|(_, file)| file).min_by_key(|file| rank(file)).cloned().ok_or_else(no_library)
    };
    let import = |(name, package): &(String, String)| {
        let file = of(&|artifact| artifact["package_id"] == **package)?;
        Ok(Import { name: name.clone(), file })
    };
    let version = |(name, spec): (&String, &String)| {
        Some((name.clone(), resolved.versions.get(&*spec::package(name, spec))?.clone()))
    };
    let mut imports: Vec<Import> =
        resolved.names.iter().map(import).collect::<Result<_, String>>()?;
    imports.extend(files.iter().filter_map(|(artifact, file)| {
        let name = artifact["target"]["name"].as_str()?.replace('-', "_");
        file.extension().is_some_and(|it| it == "rlib").then(|| aliases::of(&name, file))
    }));
    let own: Vec<&Path> = local.keys().chain([&root]).map(PathBuf::as_path).collect();
    let set = Set {
        shared: native.shared_in(&own),
        stamps,
        library: of(&|artifact| artifact["target"]["name"] == name)?,
        imports,
        versions: specs.iter().filter_map(version).collect(),
        name,
        folder: place,
        local,
        lock,
    };
    let text = serde_json::to_string(&set).map_err(|error| error.to_string())?;
    write_if_changed(&record, text.as_bytes()).map_err(cannot)?;
    // The final message is the same when the crates are already compiled, so that outputs do not change.
    output.say(&set.told(added, before.last()));
    Ok(set)
}

fn digits(parts: &[&str]) -> String {
    hex::encode(&Sha256::digest(parts.join("\n"))[..6])
}

fn crate_name(id: &str) -> String {
    format!("{SET_PREFIX}{id}")
}

/// The path of the lock file named `lock`. It is reused with every build of the library, so a set of crates keeps its
/// versions. A new lock file starts as a copy of `earlier`, the previous set's, so that shared dependencies keep their
/// versions too: a graph from `daggy` then has the type from the `petgraph` that was added before.
fn versions(root: &Path, lock: &str, earlier: &str) -> std::io::Result<PathBuf> {
    let file = |name: &str| root.join(format!("{name}.lock"));
    if !file(lock).exists() && file(earlier).exists() {
        fs::copy(file(earlier), file(lock))?;
    }
    Ok(file(lock))
}

/// Creates the cargo project for the crate that depends on all added crates, with the lock file `versions`. The folder
/// is named after a hash of its content, so notebooks can share it.
fn project(root: &Path, id: &str, lines: &str, versions: &Path) -> std::io::Result<PathBuf> {
    let folder = root.join(id);
    fs::create_dir_all(&folder)?;
    let name = crate_name(id);
    let manifest = format!(
        "[package]\nname = \"{name}\"\nversion = \"0.0.0\"\nedition = \"2024\"\n\n[lib]\npath = \"lib.rs\"\n\n\
         [dependencies]\n{lines}\n[profile.release]\nopt-level = 2\ndebug = false\nstrip = \"none\"\n\n[workspace]\n"
    );
    write_if_changed(&folder.join(MANIFEST), manifest.as_bytes())?;
    if !folder.join("lib.rs").exists() {
        write_if_changed(&folder.join("lib.rs"), b"")?;
    }
    if let Ok(versions) = fs::read(versions) {
        write_if_changed(&folder.join("Cargo.lock"), &versions)?;
    }
    Ok(folder)
}

/// The folder of a local crate, and those of the local crates that it depends on, directly or not.
fn with_dependencies<'a>(
    folder: &'a PathBuf,
    depends: &'a BTreeMap<PathBuf, BTreeSet<PathBuf>>,
) -> BTreeSet<&'a PathBuf> {
    let (mut seen, mut open) = (BTreeSet::from([folder]), vec![folder]);
    while let Some(each) = open.pop() {
        open.extend(depends[each].iter().filter(|below| seen.insert(below)));
    }
    seen
}

/// The source files of each added crate that is a folder on this machine.
fn stamps(
    specs: &Specs,
    depends: &BTreeMap<PathBuf, BTreeSet<PathBuf>>,
) -> BTreeMap<String, Vec<Stamp>> {
    let of_crate = |(name, spec): (&String, &String)| {
        let folder = spec::folder(spec)?;
        let own = depends.keys().find(|it| it.canonicalize().is_ok_and(|it| it == folder))?;
        let files = with_dependencies(own, depends).into_iter().flat_map(|it| Stamp::all_in(it));
        Some((name.clone(), files.collect()))
    };
    specs.iter().filter_map(of_crate).collect()
}

/// A hash for each of the user's local crates, over its own sources and those of its local dependencies.
fn identities(
    depends: &BTreeMap<PathBuf, BTreeSet<PathBuf>>,
    sources: &BTreeMap<PathBuf, String>,
) -> BTreeMap<PathBuf, String> {
    let identity = |folder: &PathBuf| {
        let seen = with_dependencies(folder, depends);
        let mut hashes: Vec<&str> = seen.iter().map(|folder| sources[*folder].as_str()).collect();
        hashes.sort_unstable();
        digits(&hashes)
    };
    depends.keys().map(|folder| (folder.clone(), identity(folder))).collect()
}

/// A rustc wrapper script that passes these hashes as `-Cmetadata`. The old and the new version of a crate can then be
/// loaded together, and their types are never confused.
fn wrapper_of(identities: &BTreeMap<PathBuf, String>) -> String {
    let case = |(folder, identity): (&PathBuf, &String)| {
        let folder = folder.to_string_lossy().replace('\'', r"'\''");
        format!("'{folder}') set -- \"$@\" -Cmetadata={identity} ;;\n")
    };
    let cases: String = identities.iter().map(case).collect();
    format!("#!/bin/sh\ncase \"$CARGO_MANIFEST_DIR\" in\n{cases}esac\nexec \"$@\"\n")
}

/// The libraries in one of cargo's messages, each with its name in a set's folder. Cargo reuses the file name when a local
/// crate changes, so such a file gets the crate's hash in its name.
fn libraries<'a>(
    artifact: &'a Value,
    identities: &BTreeMap<PathBuf, String>,
) -> Vec<(&'a Path, String)> {
    let kinds = artifact["target"]["kind"].as_array().into_iter().flatten();
    let mut kinds = kinds.filter_map(Value::as_str);
    if !kinds.any(|kind| kind.contains("lib") || kind == "proc-macro") {
        return vec![];
    }
    let manifest = artifact["manifest_path"].as_str().map(Path::new);
    let identity = manifest.and_then(Path::parent).and_then(|folder| identities.get(folder));
    let identity = identity.map(|hash| format!("-{hash}")).unwrap_or_default();
    let named = |file: &'a Path| {
        let (stem, ending) = (file.file_stem()?.display(), file.extension()?.to_str()?);
        LIBRARIES.contains(&ending).then(|| (file, format!("{stem}{identity}.{ending}")))
    };
    let files = artifact["filenames"].as_array().into_iter().flatten();
    files.filter_map(Value::as_str).map(Path::new).filter_map(named).collect()
}

/// Links or copies all libraries that cargo built into the folder `place`, and returns each with cargo's message.
fn gather(
    made: &[Value],
    place: &Path,
    identities: &BTreeMap<PathBuf, String>,
) -> std::io::Result<Vec<(Value, PathBuf)>> {
    fs::create_dir_all(place)?;
    let mut all = vec![];
    for artifact in made.iter().filter(|each| each["reason"] == "compiler-artifact") {
        for (file, name) in libraries(artifact, identities) {
            let target = place.join(name);
            if !target.exists() {
                let part = target.with_extension(format!("{}.part", std::process::id()));
                fs::hard_link(file, &part).or_else(|_| fs::copy(file, &part).map(|_| ()))?;
                fs::rename(&part, &target)?;
            }
            all.push((artifact.clone(), target));
        }
    }
    Ok(all)
}

/// An output that shows the progress.
struct Output<'a> {
    io: &'a dyn CellIo,
    id: String,
    shown: bool,
}

impl Output<'_> {
    fn say(&mut self, text: &str) {
        match std::mem::replace(&mut self.shown, true) {
            false => self.io.display(Media::plain(text), Some(&self.id)),
            true => self.io.update(Media::plain(text), &self.id),
        }
    }

    /// Updates the progress text from a line of cargo's output.
    fn hear(&mut self, line: &str) {
        let line = line.trim();
        if line.starts_with("Blocking waiting for file lock") {
            self.say("waiting until cargo has compiled other crates, for this notebook or another");
        } else if let Some(what) = line.strip_prefix("Compiling ")
            // Do not show the generated crate that depends on all others.
            && !what.starts_with(&crate_name(""))
        {
            self.say(&format!(
                "compiling {}",
                what.split(' ').take(2).collect::<Vec<_>>().join(" ")
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crates_begin_with_the_versions_of_those_before_them() {
        let root = tempfile::tempdir().unwrap();
        let read = |path: PathBuf| fs::read_to_string(path).ok();
        let of = |lock, earlier| read(versions(root.path(), lock, earlier).unwrap());
        assert_eq!(of("first", ""), None);
        fs::write(root.path().join("first.lock"), "petgraph 0.5").unwrap();
        assert_eq!(of("second", "first").as_deref(), Some("petgraph 0.5"));
        fs::write(root.path().join("first.lock"), "petgraph 0.8").unwrap();
        assert_eq!(of("second", "first").as_deref(), Some("petgraph 0.5"));
    }

    #[test]
    fn a_crate_is_another_when_one_that_it_depends_on_has_changed() {
        let path = PathBuf::from;
        let depends = BTreeMap::from([
            (path("/base"), BTreeSet::new()),
            (path("/dice"), BTreeSet::from([path("/base")])),
            (path("/other"), BTreeSet::new()),
        ]);
        let of = |base: &str| {
            let sources = [("/base", base), ("/dice", "d"), ("/other", "o")];
            let sources = sources.map(|(folder, hash)| (path(folder), hash.to_owned()));
            identities(&depends, &BTreeMap::from(sources))
        };
        let (before, after) = (of("1"), of("2"));
        let changed: Vec<&PathBuf> =
            before.keys().filter(|folder| before[*folder] != after[*folder]).collect();
        assert_eq!(changed, [&path("/base"), &path("/dice")]);
    }
}
