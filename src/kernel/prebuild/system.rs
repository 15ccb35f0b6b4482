//! How dynamic libraries are named, built and found on each operating system.

use std::path::Path;

/// An operating system. It is a value, so that tests on Linux can link for macOS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum System {
    /// Linux, whose libraries are in ELF.
    Linux,
    /// macOS, whose libraries are in Mach-O.
    MacOs,
}

impl System {
    pub(crate) const HOST: Self = if cfg!(target_os = "macos") { Self::MacOs } else { Self::Linux };

    /// The file name of a crate's dynamic library. Rustc requires the system's extension.
    pub(crate) fn library_name(self, crate_name: &str) -> String {
        match self {
            Self::Linux => format!("lib{crate_name}.so"),
            Self::MacOs => format!("lib{crate_name}.dylib"),
        }
    }

    /// Rustc's flags for a file that looks for libraries beside itself, and then in the `other` folders. A relative one starts
    /// at the file.
    pub(crate) fn search_flags(self, other: &[&Path]) -> Vec<String> {
        let (origin, first) = match self {
            // This search path comes before `LD_LIBRARY_PATH`, on which `cargo run` puts a folder with another build.
            Self::Linux => ("$ORIGIN", Some("--disable-new-dtags".to_owned())),
            Self::MacOs => ("@loader_path", None),
        };
        let folders = other.iter().map(|folder| Path::new(origin).join(folder));
        let folders = [origin.into()].into_iter().chain(folders);
        let flags = first.into_iter().chain(folders.map(|it| format!("-rpath,{}", it.display())));
        flags.map(|flag| format!("-Clink-arg=-Wl,{flag}")).collect()
    }

    /// Rustc's flags for a dynamic library that is moved after it has been built.
    pub(crate) fn dynamic_flags(self) -> &'static [&'static str] {
        match self {
            Self::Linux => &["-Cprefer-dynamic"],
            // Without `-Crpath`, the library's install name is its build path, and the loader looks for it only there.
            // Stripping can misalign a library, which macOS then refuses. Of several such flags, the last one counts.
            Self::MacOs => &["-Cprefer-dynamic", "-Crpath", "-Cstrip=none"],
        }
    }
}
