//! Links the runner for Apple silicon on any machine, against a small stand-in for the library. Nothing is run.

use super::*;
use object::read::macho::{LoadCommandVariant, MachOFile64};
use std::fs;
use std::path::PathBuf;

const LIBRARY: &str = "pub mod allocator { pub use std::alloc::System as Forwarding; }
pub mod runner { #[inline(never)] pub fn main() { println!() } }
";

/// A library of the system without any symbols.
const STUB: &str = "--- !tapi-tbd
tbd-version: 4
targets: [ arm64-macos ]
install-name: '/usr/lib/libSystem.B.dylib'
...
";

/// A toolchain whose rustc compiles for macOS. LLVM's linker stands in for Apple's, and `cc` would split the `-Wl,` flags.
fn cross_toolchain(rustc: &str, folder: &Path) -> Toolchain {
    let system = folder.join("sdk/usr/lib");
    fs::create_dir_all(&system).unwrap();
    for name in ["System", "c", "m", "iconv"] {
        fs::write(system.join(format!("lib{name}.tbd")), STUB).unwrap();
    }
    let script = format!(
        r#"#!/usr/bin/env bash
words=()
for word; do
    case $word in
    -Clink-arg=-Wl,-rpath,*) words+=(-Clink-arg=-rpath "-Clink-arg=${{word#*-rpath,}}") ;;
    *) words+=("$word") ;;
    esac
done
SDKROOT='{}/sdk' exec '{rustc}' --target aarch64-apple-darwin -Clinker=rust-lld \
    -Clink-arg=-undefined -Clink-arg=dynamic_lookup "${{words[@]}}"
"#,
        folder.display()
    );
    let rustc = folder.join("rustc");
    fs::write(&rustc, script).unwrap();
    pillars_unix::make_executable(&rustc).unwrap();
    let printed = Command::new(&rustc).arg("--print=target-libdir").output().unwrap().stdout;
    let std_dir = PathBuf::from(String::from_utf8(printed).unwrap().trim());
    Toolchain { rustc, cargo: PathBuf::new(), std_dir, version: String::new() }
}

/// The install names of the libraries that a file needs, and its search paths.
fn needs(file: &Path) -> (Vec<String>, Vec<String>) {
    let bytes = fs::read(file).unwrap();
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
    (names, paths)
}

#[test]
#[ignore = "macos: needs the standard library for macOS"]
fn on_macos_the_runner_finds_its_libraries_after_their_folder_is_renamed() {
    let rustc = std::env::var("PILLARS_MACOS_RUSTC").expect("`.ci/full macos` sets this variable");
    let folder = tempfile::tempdir().unwrap();
    let (system, toolchain) = (System::MacOs, cross_toolchain(&rustc, folder.path()));
    let (building, done) = (folder.path().join(".new"), folder.path().join("done"));
    fs::create_dir(&building).unwrap();
    let flags = [&["--crate-name", CRATE, "--crate-type=dylib"], system.dynamic_flags()].concat();
    let name = system.library_name(CRATE);
    compile(system, &building, &toolchain, LIBRARY, &[], &name, &flags).unwrap();
    let made = make_for(system, &building, &toolchain).unwrap();
    fs::rename(building, &done).unwrap();

    for file in made {
        let (mut names, paths) = needs(&done.join(&file));
        names.retain(|name| !name.starts_with("/usr/lib/"));
        assert!(names.iter().any(|name| name.contains("libstd")), "{file} needs {names:?}");
        assert!(file != NAME || names.iter().any(|name| name.contains(START)), "{names:?}");
        let folders = paths.iter().map(|it| it.replace("@loader_path", done.to_str().unwrap()));
        let folders: Vec<String> = folders.collect();
        for name in names {
            let is_in = |folder: &String| Path::new(&name.replace("@rpath", folder)).exists();
            assert!(folders.iter().any(is_in), "{file} needs {name}, and searches {paths:?}");
        }
    }
}
