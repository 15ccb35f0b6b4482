//! The build goals: which package cargo builds for cells, with which options, and which of its crates are slow.

use crate::system::System;
use std::path::Path;

/// The name of the crate that cells import. The library's file is named after it.
pub const CRATE: &str = "pillars";

/// The name of the crate that cells import while the rest of the library is being compiled.
pub const BASE: &str = "pillars_base";

/// The name of the crate that cells import if they use polars.
pub const POLARS: &str = "pillars_polars";

/// A package of the workspace, and how cargo builds it.
pub(crate) struct Goal {
    pub(crate) package: &'static str,
    /// The name of the library's file, or of the program.
    pub(crate) file: String,
    pub(crate) profile: &'static str,
    /// Cargo's subcommand and its arguments, except for the package and the profile.
    pub(crate) arguments: &'static [&'static str],
    /// The arguments for rustc.
    pub(crate) flags: Vec<String>,
    /// The text of a script that cargo uses as `RUSTC_WRAPPER`.
    pub(crate) wrapper: Option<&'static str>,
    /// The compile times of slow crates, as multiples of an average crate's. Crates that are not listed count as 1. The
    /// times were measured on two cores, and only serve to estimate the remaining time.
    pub(crate) weights: &'static [(&'static str, f64)],
}

/// The file with the library's changes to the profile `dev`, from the root of the sources.
pub(crate) const SETTINGS: &str = "src/kernel/prebuild/library.toml";

/// The library for cells replaces functions of the C library, to fix the keys of hash maps and to watch effects.
const FEATURES: &str = "--features=notebook,pillars-unix/stand-ins";

/// The weights of the library's crates.
const WEIGHTS: &[(&str, f64)] = &[
    ("pillars-protocol", 30.0),
    ("pillars-stores", 20.0),
    ("pillars-work", 16.0),
    ("pillars-models", 15.0),
    ("pillars-course", 14.0),
    ("pillars-data", 14.0),
    ("pillars-history", 10.0),
    ("pillars-state", 10.0),
    ("pillars-base", 9.0),
    ("pillars-truth", 8.0),
    ("pillars-charts", 6.0),
    ("pillars-control", 5.0),
    ("pillars-core", 5.0),
    ("pillars-intelligence", 5.0),
];

impl Goal {
    /// The base of the library for cells.
    pub(crate) fn base(system: System) -> Self {
        Self {
            package: "pillars-base",
            file: system.library_name(BASE),
            profile: "dev",
            arguments: &["rustc", "--lib", "--crate-type", "dylib", "--config", SETTINGS, FEATURES],
            flags: dynamic_flags(system).chain(["--cfg=pillars_kernel".to_owned()]).collect(),
            wrapper: None,
            weights: WEIGHTS,
        }
    }

    /// The library for cells. It is linked against the base in this folder, and looks for the base's file beside itself.
    pub(crate) fn library(system: System, base: &Path) -> Self {
        let Self { mut flags, .. } = Self::base(system);
        flags.push(format!("--extern={BASE}={}", base.join(system.library_name(BASE)).display()));
        flags.push(format!("-Ldependency={}", base.display()));
        flags.extend(system.search_flags(&[]));
        Self {
            package: "pillars-course",
            file: system.library_name(CRATE),
            arguments: &[
                "rustc",
                "--lib",
                "--crate-type",
                "dylib",
                "--config",
                SETTINGS,
                FEATURES,
                "--no-default-features",
            ],
            flags,
            ..Self::base(system)
        }
    }

    /// The library for cells that use polars. It is linked against the main library. Its profile has a folder of its own, so
    /// that cargo's lock on that folder keeps no other build waiting.
    pub(crate) fn polars(library_flags: Vec<String>) -> Self {
        Self {
            package: "pillars-polars",
            file: System::HOST.library_name(POLARS),
            profile: "cells",
            arguments: &["rustc", "--lib", "--crate-type", "dylib", "--no-default-features"],
            // The crate has optimisation level 0, so that cells share its instances of generics, but LLVM still optimises it.
            flags: ["-Cpasses=default<O2>", "-Ccodegen-units=1"]
                .map(str::to_owned)
                .into_iter()
                .chain(dynamic_flags(System::HOST))
                .chain(library_flags)
                .collect(),
            wrapper: Some(include_str!("light.sh")),
            weights: &[
                ("polars-core", 100.0),
                ("polars-compute", 74.0),
                ("polars-expr", 51.0),
                ("polars-arrow", 40.0),
                ("polars-ops", 38.0),
                ("polars-parquet", 34.0),
                ("polars-plan", 29.0),
                ("polars-mem-engine", 23.0),
                ("tokio", 11.0),
                ("polars-row", 10.0),
                ("polars-io", 7.0),
            ],
        }
    }

    /// The converter for Parquet.
    pub(crate) fn converter() -> Self {
        Self {
            package: "pillars-parquet",
            file: "converter".to_owned(),
            profile: "dev",
            arguments: &["rustc", "--bin", "converter"],
            flags: vec!["-Cstrip=symbols".to_owned()],
            wrapper: None,
            weights: &[],
        }
    }

    /// The same goal without optimisation, which builds faster. Tests use it.
    pub(crate) fn quick(self) -> Self {
        Self { profile: "quick", wrapper: None, ..self }
    }

    /// The compile time of a package, as a multiple of an average package's.
    pub(crate) fn weight(&self, package: &str) -> f64 {
        let name = package.split(' ').next().unwrap_or_default();
        self.weights.iter().find(|(heavy, _)| *heavy == name).map_or(1.0, |(_, weight)| *weight)
    }
}

/// The symbol table of a library is never read, and would be a third of its file.
fn dynamic_flags(system: System) -> impl Iterator<Item = String> {
    ["-Cstrip=symbols"].iter().chain(system.dynamic_flags()).map(|flag| (*flag).to_owned())
}
