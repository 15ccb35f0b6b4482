//! Links object files into a shared library. The linker is called directly, because the C compiler's driver would take ten
//! times as long.

use crate::library::{Library, System, Toolchain};
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// A linker that is available on this machine.
pub struct Linker {
    system: System,
    program: PathBuf,
    arguments: Vec<String>,
    /// The libraries that are named for each cell, after its own.
    libraries: Vec<PathBuf>,
}

/// The linkers to try, beginning with the fastest for a small object file.
const PROGRAMS: [&str; 4] = ["ld.bfd", "ld", "ld.gold", "ld.lld"];

impl Linker {
    /// Finds a linker for the cells of this library.
    ///
    /// # Errors
    /// There is no linker; the message says how to install one.
    pub fn find(library: &Library) -> Result<Self, String> {
        match library.toolchain().system() {
            System::MacOs => Self::for_macos(library),
            _ => Self::for_linux(library.toolchain()),
        }
    }

    /// A linker on `PATH`, or else the toolchain's `rust-lld`.
    fn for_linux(toolchain: &Toolchain) -> Result<Self, String> {
        // Without `--eh-frame-hdr`, a panic could not unwind and would abort the process. The last two flags put
        // all addresses of functions where an optimised build can replace them.
        let bare = ["-shared", "--eh-frame-hdr", "--hash-style=gnu", "-zrelro", "-znow"]
            .map(str::to_owned)
            .to_vec();
        let (system, libraries) = (System::Linux, Vec::from_iter(builtins(toolchain)));
        for program in PROGRAMS {
            if answers(Path::new(program)) {
                return Ok(Self { system, program: program.into(), arguments: bare, libraries });
            }
        }
        let own = toolchain.std_dir.parent().map(|folder| folder.join("bin/rust-lld"));
        if let Some(program) = own.filter(|program| program.is_file()) {
            let flavor = ["-flavor", "gnu"].map(str::to_owned);
            let arguments = flavor.into_iter().chain(bare).collect();
            return Ok(Self { system, program, arguments, libraries });
        }
        Err("no linker found: install a C compiler (on Debian and Ubuntu `apt install gcc`) and restart the kernel".to_owned())
    }

    /// The C compiler, which knows where the system's libraries are.
    fn for_macos(library: &Library) -> Result<Self, String> {
        if !answers(Path::new("cc")) {
            return Err(
                "no linker found: run `xcode-select --install` and restart the kernel".to_owned()
            );
        }
        let arguments = ["-dynamiclib", "-undefined", "dynamic_lookup"].map(str::to_owned).to_vec();

        // The linker can leave a function for the loader to find, but not a thread-local variable, such as the keys of a
        // `HashMap`. So it must see the libraries that define such variables.
        let standard = standard_file(library.toolchain(), "libstd-", ".dylib");
        let libraries = library.files().into_iter().chain(standard).collect();
        Ok(Self { system: System::MacOs, program: "cc".into(), arguments, libraries })
    }

    /// Links `objects` into the shared library `library`, which can use the symbols of the libraries in `needed` and of the
    /// program that loads it. `native` has the arguments for C libraries. Returns the files that it has written.
    ///
    /// # Errors
    /// The linker cannot start or has failed; the message says why.
    pub fn link(
        &self,
        objects: &[PathBuf],
        library: &Path,
        needed: &[&Path],
        native: &[OsString],
    ) -> Result<Vec<PathBuf>, String> {
        let native = native.iter().map(OsString::as_os_str);
        let needed: &[&OsStr] =
            &needed.iter().map(|it| it.as_os_str()).chain(native).collect::<Vec<_>>();
        let mut failure = self.run(objects, library, needed)?;
        if failure.as_ref().is_some_and(|stderr| stderr.contains("hidden symbol"))
            && objects.iter().filter(|object| unhide(object)).count() > 0
        {
            failure = self.run(objects, library, needed)?;
        }
        let Some(stderr) = failure else {
            let tables = (self.system == System::MacOs).then(|| line_tables(library)).flatten();
            return Ok([library.to_owned()].into_iter().chain(tables).collect());
        };
        // The linker's first line may only name the function, so a line about an undefined symbol is preferred.
        let lines = || stderr.lines().filter(|line| !line.trim().is_empty());
        let reason = lines().find(|line| line.contains("undefined")).or_else(|| lines().next());
        let stderr = reason.unwrap_or("it gave no reason");
        Err(format!("the linker {} failed: {stderr}", self.program.display()))
    }

    /// Runs the linker; returns its message if it failed.
    fn run(
        &self,
        objects: &[PathBuf],
        library: &Path,
        needed: &[&OsStr],
    ) -> Result<Option<String>, String> {
        let mut command = Command::new(&self.program);
        command.args(&self.arguments).arg("-o").arg(library);
        // The dynamic loader finds this library by its name when another library depends on it.
        let name = library.file_name().unwrap_or_default();
        match self.system == System::MacOs {
            true => command.arg("-install_name").arg(Path::new("@rpath").join(name)),
            false => command.arg("-soname").arg(name),
        };
        let output =
            command.args(objects).args(needed).args(&self.libraries).stdin(Stdio::null()).output();
        let output = output.map_err(|error| {
            format!(
                "the linker {} cannot be started: {error}; install a C compiler again and restart the kernel",
                self.program.display()
            )
        })?;
        let stderr = || String::from_utf8_lossy(&output.stderr).into_owned();
        Ok((!output.status.success()).then(stderr))
    }
}

/// On Arm Linux, atomic operations call helpers that no shared library exports. Elsewhere the process has all helpers, and
/// reading the archive would only slow each cell down.
fn builtins(toolchain: &Toolchain) -> Option<PathBuf> {
    toolchain.version.contains("host: aarch64-").then_some(())?;
    standard_file(toolchain, "libcompiler_builtins-", ".rlib")
}

/// A file of the standard library. Its name has a hash between this prefix and this ending.
fn standard_file(toolchain: &Toolchain, prefix: &str, ending: &str) -> Option<PathBuf> {
    let files = std::fs::read_dir(&toolchain.std_dir).ok()?.flatten();
    let is_it = |name: &str| name.starts_with(prefix) && name.ends_with(ending);
    files
        .map(|file| file.path())
        .find(|path| path.file_name().and_then(OsStr::to_str).is_some_and(is_it))
}

/// On macOS, copies the line tables of a library to a file of their own, because the linker leaves them in the object file.
fn line_tables(library: &Path) -> Option<PathBuf> {
    let file = crate::process::backtrace::separate_tables(library);
    let mut dsymutil = Command::new("dsymutil");
    dsymutil.arg("--flat").arg("-o").arg(&file).arg(library).stdin(Stdio::null());
    dsymutil.output().ok()?.status.success().then_some(file)
}

/// Makes the undefined, hidden symbols of an ELF object visible, and returns whether there were any. This works around rustc
/// 1.95 and 1.96, which hide an imported `#[track_caller]` function if its address is taken.
fn unhide(object: &Path) -> bool {
    let Ok(mut bytes) = std::fs::read(object) else { return false };
    let Some(places) = hidden(&bytes) else { return false };
    for place in &places {
        bytes[*place] &= !VISIBILITY;
    }
    !places.is_empty() && std::fs::write(object, bytes).is_ok()
}

/// The mask for a symbol's visibility, and the value for hidden symbols (System V ABI, Symbol Table).
const VISIBILITY: u8 = 3;
const HIDDEN: u8 = 2;

/// The offsets of the visibility bytes of all undefined, hidden symbols in a 64-bit little-endian ELF object.
fn hidden(bytes: &[u8]) -> Option<Vec<usize>> {
    let number = |at: usize, size: usize| {
        let field = bytes.get(at..at.checked_add(size)?)?;
        Some(field.iter().rev().fold(0, |number, byte| number << 8 | usize::from(*byte)))
    };
    if !bytes.starts_with(b"\x7fELF\x02\x01") {
        return None;
    }
    let (headers, size, count) = (number(0x28, 8)?, number(0x3a, 2)?, number(0x3c, 2)?);
    let mut found = vec![];
    for header in (0..count).map(|nth| headers + nth * size) {
        let is_symbols = number(header + 4, 4)? == 2;
        let (from, length) = (number(header + 24, 8)?, number(header + 32, 8)?);
        for symbol in (0..length / 24 * usize::from(is_symbols)).map(|nth| from + 24 * nth) {
            let is_undefined = number(symbol + 6, 2)? == 0;
            if is_undefined && bytes[symbol + 5] & VISIBILITY == HIDDEN {
                found.push(symbol + 5);
            }
        }
    }
    Some(found)
}

fn answers(program: &Path) -> bool {
    let mut ask = Command::new(program);
    ask.arg("--version").stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    ask.status().is_ok_and(|status| status.success())
}

#[cfg(test)]
mod macos_tests;

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn what_rustc_hides_by_mistake_is_found_in_the_library_all_the_same() {
        let folder = tempfile::tempdir().unwrap();
        let (source, object) = (folder.path().join("a.c"), folder.path().join("a.o"));
        let code = "extern int f(void) __attribute__((visibility(\"hidden\")));\
                    int g(void) { return f(); }";
        std::fs::write(&source, code).unwrap();
        let mut cc = Command::new("cc");
        let compiled = cc.args(["-fPIC", "-c", "-o"]).arg(&object).arg(&source).status();
        assert!(compiled.unwrap().success());
        let linker = Linker {
            system: System::Linux,
            program: "ld".into(),
            arguments: vec!["-shared".to_owned()],
            libraries: vec![],
        };
        let library = folder.path().join("liba.so");
        let objects = [object.clone()];
        assert!(linker.run(&objects, &library, &[]).unwrap().unwrap().contains("hidden symbol"));
        linker.link(&objects, &library, &[], &[]).unwrap();
        // A truncated object file is not read beyond its end.
        let bytes = std::fs::read(&object).unwrap();
        assert!(
            (0..bytes.len()).all(|length| hidden(&bytes[..length]).is_none_or(|it| it.is_empty()))
        );
    }
}
