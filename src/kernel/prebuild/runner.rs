//! Builds the program that runs cells, which only calls `pillars_base::runner::main`. It is built together with the library,
//! because only the same compiler can link against the library.

use std::path::Path;
use std::process::Command;

use crate::error::{LibraryError, file_error};
use crate::goal::{BASE, CRATE};
use crate::system::System;
use crate::toolchain::Toolchain;

/// The crate that makes the library's allocator the global one. It is a dynamic library of its own: an executable would
/// hide the allocator from the standard library, and a crate that uses `pillars` could not have its own.
const START: &str = "pillars_start";

const START_SOURCE: &str = "use pillars_base::allocator::Forwarding;
#[global_allocator] static ALLOCATOR: Forwarding = Forwarding;
#[inline(never)] pub fn run(main: fn()) { main() }
";

/// The program calls both libraries itself. The loader then searches them before the standard library and the C library,
/// whose functions they override.
const RUN: &str = "pillars_start::run(pillars_base::runner::main);";

/// The program must use something of the whole library, or the linker would leave that out, and cells would not find it.
const USE: &str = "std::hint::black_box(pillars::warm::instances as fn() -> _);";

/// The name of the program's file in the library's folder.
pub(crate) const NAME: &str = "pillars-runner";

/// Compiles and links the program into `dir`, where the libraries of these `crates` are. Returns the names of the new files.
pub(crate) fn make(
    dir: &Path,
    toolchain: &Toolchain,
    crates: &[&str],
) -> Result<Vec<String>, LibraryError> {
    let system = toolchain.system();
    let start = system.library_name(START);
    let of_library = ["--crate-name", START, "--crate-type=dylib", "-Copt-level=3"];
    let of_library = [&of_library, system.dynamic_flags()].concat();
    compile(system, dir, toolchain, START_SOURCE, &[BASE], &start, &of_library)?;
    let of_program = ["--crate-name", "pillars_runner", "-Cprefer-dynamic"];
    let uses = if crates.contains(&CRATE) { USE } else { "" };
    let source = format!("fn main() {{ {uses} {RUN} }}\n");
    compile(system, dir, toolchain, &source, &[&[START], crates].concat(), NAME, &of_program)?;
    Ok(vec![start, NAME.to_owned()])
}

/// Compiles `text`, which uses the crates `imports`, to the file `name` in `dir`.
fn compile(
    system: System,
    dir: &Path,
    toolchain: &Toolchain,
    text: &str,
    imports: &[&str],
    name: &str,
    flags: &[&str],
) -> Result<(), LibraryError> {
    let source = dir.join("runner.rs");
    std::fs::write(&source, text).map_err(file_error("write", &source))?;
    // `std_dir` is `lib/rustlib/HOST/lib` in the toolchain. A wheel that bundles the compiler installs the toolchain
    // beside the folder of libraries.
    let std_dir = &toolchain.std_dir;
    let sysroot = std_dir.ancestors().nth(4);
    let inside = sysroot.and_then(|sysroot| std_dir.strip_prefix(sysroot).ok()).unwrap_or(std_dir);
    let import =
        |name: &&str| format!("--extern={name}={}", dir.join(system.library_name(name)).display());
    let output = Command::new(&toolchain.rustc)
        .args(["--edition", "2024", "-o"])
        .arg(dir.join(name))
        .args(flags)
        .arg(format!("-Ldependency={}", dir.display()))
        .args(imports.iter().map(import))
        .args(system.search_flags(&[&Path::new("../../rust").join(inside), std_dir]))
        .arg(&source)
        .output()
        .map_err(|error| {
            LibraryError::NoToolchain(format!("`rustc` cannot be started ({error})"))
        })?;
    std::fs::remove_file(&source).map_err(file_error("remove", &source))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr).trim().to_owned();
        return Err(LibraryError::Runner(said));
    }
    Ok(())
}
