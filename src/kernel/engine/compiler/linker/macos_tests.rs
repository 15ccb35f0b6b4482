//! Builds the library for Apple silicon on Linux, and links cells against it with Apple's open-source linker. Nothing is run.
//! `macos_rust` in `.ci/toolchains` provides the tools.

use crate::ahead::assume_success;
use crate::compiler::{Compiler, FAST, QUICK};
use crate::library::{Library, Toolchain};
use crate::loading::with_loaded;
use crate::prepare::prepare;
use crate::read::read;
use crate::session::SessionState;
use object::read::macho::{LoadCommandVariant, MachOFile64};
use pillars_jupyter::{Cell, CellError, CellNumber};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Each of these cells uses a thread-local variable of another library.
const WITH_THREAD_LOCALS: [&str; 3] = [
    "let mut seen = HashMap::new(); seen.insert(1, 2);",
    "let (sender, receiver) = std::sync::mpsc::channel(); sender.send(1)?; receiver.recv()?",
    "comm_target(\"echo\", |comm, _| comm.on_message(|_, _| println!(\"heard\")));",
];

fn tool(name: &str) -> PathBuf {
    let folder =
        std::env::var_os("PILLARS_MACOS_RUST").expect("`.ci/full platforms` sets this variable");
    Path::new(&folder).join(name)
}

fn checkout() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."))
}

/// The compiler of a kernel on a Mac.
fn compiler() -> Compiler {
    let ask = |question| {
        let answer = Command::new(tool("rustc")).arg(question).output().unwrap();
        String::from_utf8(answer.stdout).unwrap()
    };
    let (std_dir, version) = (ask("--print=target-libdir").trim().into(), ask("-vV"));
    let toolchain = Toolchain { rustc: tool("rustc"), cargo: tool("cargo"), std_dir, version };

    let library = Library::build_for(toolchain, &mut |_| {}).unwrap_or_else(|it| panic!("{it}"));
    let mut compiler = Compiler::new(library).unwrap();
    compiler.linker.program = tool("cc");
    compiler
}

/// Compiles and links the cells of a session, as if each of them ran. Returns the libraries that the session would load.
fn link(
    cells: &[impl AsRef<str>],
    level: u8,
    compiler: &Compiler,
) -> Result<Vec<PathBuf>, CellError> {
    let (mut session, mut number) =
        (SessionState { level, ..SessionState::default() }, CellNumber::default());
    let mut libraries = vec![];
    for code in cells {
        number = number.next_stored();
        let (parts, cell) = read(&Cell { code: code.as_ref().to_owned(), number }, &session);
        let writes_items = |name: &str| session.definitions.macro_writes_items(name);
        let (parts, cell, _) =
            with_loaded(parts, cell, &checkout().join("notebooks"), &writes_items);

        // A cell that settles a type is compiled again after its first program.
        let mut is_linked = false;
        while !is_linked {
            let prepared =
                prepare(&parts, &cell, &session, compiler).map_err(|it| it.refusal.error)?;
            (session, is_linked) = (prepared.session, !prepared.plan.is_preliminary);
            if let Some(program) = prepared.plan.program {
                assume_success(&mut session, &program);
                libraries.extend(program.needs.into_iter().chain([program.library]));
            }
        }
    }
    Ok(libraries)
}

/// The install names of the libraries that a file needs, without those of the system, and its search paths.
fn needs(file: &Path) -> (Vec<String>, Vec<String>) {
    let bytes = std::fs::read(file).unwrap();
    let file: MachOFile64 = MachOFile64::parse(&*bytes).unwrap();
    let (mut names, mut paths) = (vec![], vec![]);
    let mut commands = file.macho_load_commands().unwrap();
    while let Some(command) = commands.next().unwrap() {
        let (list, text) = match command.variant().unwrap() {
            LoadCommandVariant::Dylib(it) => (&mut names, it.dylib.name),
            LoadCommandVariant::Rpath(it) => (&mut paths, it.path),
            _ => continue,
        };
        list.push(
            String::from_utf8_lossy(command.string(file.endian(), text).unwrap()).into_owned(),
        );
    }
    names.retain(|name| !name.starts_with("/usr/lib/"));
    (names, paths)
}

/// Checks that each library which a cell names is one that the process has loaded before the cell.
fn assert_loadable(libraries: &[PathBuf], compiler: &Compiler) {
    assert!(!libraries.is_empty());
    let (mut loaded, _) = needs(&compiler.library().runner());
    for library in libraries {
        let (names, _) = needs(library);
        assert!(names.iter().all(|name| loaded.contains(name)), "{names:?} after {loaded:?}");
        loaded.push(format!("@rpath/{}", library.file_name().unwrap().display()));
    }
}

#[tier::full(platforms)]
fn the_runner_finds_its_libraries_in_their_final_folder() {
    let compiler = compiler();
    let (folder, runner) = (compiler.library().dir(), compiler.library().runner());
    assert!(needs(&runner).0.iter().any(|name| name.contains("pillars_start")));

    for file in [runner, folder.join("libpillars_start.dylib")] {
        let (names, paths) = needs(&file);
        assert!(names.iter().any(|name| name.contains("libstd")), "{file:?} needs {names:?}");
        for name in names {
            let has_it = |path: &String| {
                let path = path.replace("@loader_path", folder.to_str().unwrap());
                Path::new(&name.replace("@rpath", &path)).exists()
            };
            assert!(paths.iter().any(has_it), "{file:?} needs {name}, and searches {paths:?}");
        }
    }
}

#[tier::full(platforms)]
fn a_cell_with_a_thread_local_links_only_if_its_library_is_named() {
    let (sound, mut bare) = (compiler(), compiler());
    bare.linker.libraries.clear();
    for cell in WITH_THREAD_LOCALS {
        // The name of the temporary folder keeps each cell from being found in the cache.
        let fresh = |compiler: &Compiler| [format!("_ = {:?}; {cell}", compiler.folder())];
        for level in [QUICK, FAST] {
            assert_loadable(&link(&fresh(&sound), level, &sound).unwrap(), &sound);
        }

        // Without optimisation, a cell may reach the variable through generic code that the library has compiled.
        let refusal = link(&fresh(&bare), FAST, &bare).unwrap_err().evalue;
        assert!(refusal.contains("thread local"), "{cell}: {refusal}");
    }
}

#[tier::full(platforms)]
fn the_cells_for_other_platforms_and_a_chapter_link() {
    let compiler = compiler();
    let text = |path: &str| std::fs::read_to_string(checkout().join(path)).unwrap();
    let cells = text("tests/platforms/cells.txt").split("\n---\n").map(str::to_owned).collect();

    let chapter: serde_json::Value =
        serde_json::from_str(&text("notebooks/05-quorums.ipynb")).unwrap();
    let code = chapter["cells"].as_array().unwrap().iter().filter(|it| it["cell_type"] == "code");
    let lines = code.map(|cell| cell["source"].as_array().unwrap());
    let chapter =
        lines.map(|lines| lines.iter().map(|it| it.as_str().unwrap()).collect()).collect();

    for session in [cells, chapter] as [Vec<String>; 2] {
        assert_loadable(&link(&session, QUICK, &compiler).unwrap(), &compiler);
    }
}
