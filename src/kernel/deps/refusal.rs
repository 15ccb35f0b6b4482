//! Error messages for crates that cannot be added.

use serde_json::Value;

/// How many features of a crate a message lists, the most similar first.
const FEATURES: usize = 6;

/// How many of a build script's last lines a message shows.
const SCRIPT_LINES: usize = 30;

/// Phrases in cargo's output that mean that it cannot reach the registry. Cargo has no exit code for this.
const OFFLINE: [&str; 5] = [
    "Could not resolve host",
    "Couldn't resolve host",
    "Could not connect to server",
    "Couldn't connect to server",
    "Timeout was reached",
];

/// Cargo is missing. Cells run without it; only `:dep` needs it.
pub fn no_cargo(error: &std::io::Error) -> String {
    format!(
        "`:dep` compiles crates with cargo, which cannot be started ({error}); install Rust with rustup \
         (https://rustup.rs) and start Jupyter in a new terminal"
    )
}

/// The package has no library.
pub fn no_library(package: &str) -> String {
    format!(
        "`{package}` cannot be added: it contains only programs and no library; install the programs with \
         `!cargo install {package}`"
    )
}

/// If cargo missed a package only because `-` and `_` were confused, the missing name and the correct one. Users write
/// `num_bigint`, as in code, for the package `num-bigint`.
pub fn other_dashes(said: &[String]) -> Option<(&str, &str)> {
    let behind = |words| said.iter().find_map(|line| Some(line.split_once(words)?.1.trim()));
    let missing = behind("searched package name:")?.trim_matches('`');
    let mut proposed = behind("perhaps you meant:")?.split([' ', ',']);
    let meant = proposed.find(|name| name.replace('-', "_") == missing.replace('-', "_"))?;
    (meant != missing).then_some((missing, meant))
}

/// From cargo's output, the crate and the feature that it does not have.
pub fn wrong_feature(said: &[String]) -> Option<(&str, &str)> {
    let line = said.iter().find(|line| line.contains("does not have that feature"))?;
    let (_, rest) = line.split_once("depends on `")?;
    let (package, rest) = rest.split_once('`')?;
    Some((package, rest.split('`').nth(1)?))
}

/// The error message for an unknown feature. `metadata` is the output of `cargo metadata` for the same
/// crates without features.
pub fn no_feature(package: &str, feature: &str, metadata: &Value) -> String {
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let found =
        packages.filter(|it| it["name"] == package).find_map(|it| it["features"].as_object());
    let mut features: Vec<&String> = found.into_iter().flat_map(|all| all.keys()).collect();
    let likeness = |name: &String| (-1000.0 * strsim::jaro_winkler(name, feature)) as i32;
    features.sort_by_key(|name| likeness(name));
    let more = if features.len() > FEATURES { ", …" } else { "" };
    let first: Vec<&str> = features.iter().take(FEATURES).map(|name| name.as_str()).collect();
    let others = match first[..] {
        [] => "it has no features".to_owned(),
        _ => format!("its features include {}{more}", first.join(", ")),
    };
    format!("`{package}` has no feature `{feature}`; {others}")
}

/// What a failed build script has said. That is where a crate names a library that the system lacks.
fn build_script(said: &[String]) -> Option<String> {
    let failed = |line| str::split_once(line, "failed to run custom build command for `");
    let package = said.iter().find_map(|line| failed(line)?.1.split([' ', '`']).next())?;
    let lines = said.iter().map(|line| line.trim()).skip_while(|line| !line.starts_with("--- std"));
    let noise =
        ["--- std", "cargo:rerun", "cargo::rerun", "note: run with", "warning: build failed"];
    let lines: Vec<&str> = lines
        .filter(|line| !line.is_empty() && !noise.iter().any(|it| line.starts_with(it)))
        .collect();
    let last = lines[lines.len().saturating_sub(SCRIPT_LINES)..].join("\n");
    (!last.is_empty())
        .then(|| format!("the build script of `{package}` has failed, and said:\n{last}"))
}

/// Cargo's error as one sentence.
pub fn refusal(added: &str, said: &[String]) -> String {
    if said.iter().any(|line| line.contains("linker `cc` not found")) {
        let install = match cfg!(target_os = "macos") {
            true => "run `xcode-select --install`",
            false => "install one (on Debian and Ubuntu `apt install gcc libc6-dev`)",
        };
        return format!(
            "{added} cannot be added: cargo needs a C compiler to link crates, and there is no `cc` on PATH; {install}"
        );
    }
    if said.iter().any(|line| OFFLINE.iter().any(|words| line.contains(words))) {
        return format!(
            "{added} cannot be added: cargo cannot reach the crate registry; check the network connection and run the cell again"
        );
    }
    if said.iter().any(|line| pillars_prebuild::reports_full_disk(line)) {
        return format!(
            "{added} cannot be added: the disk is full; free some space and run the cell again"
        );
    }
    if let Some((package, rust)) =
        said.iter().find_map(|line| line.trim().split_once(" requires rustc "))
    {
        return format!(
            "{added} cannot be added: {package} needs Rust {rust}, which is later than the kernel's; ask for an older version of the crate, or install Pillars from source with that Rust"
        );
    }
    if let Some(failure) = build_script(said) {
        return format!("{added} cannot be added: {failure}");
    }
    let errors = said.iter().map(|line| line.trim());
    let errors: Vec<&str> = errors
        .filter(|line| {
            !line.is_empty() && !line.starts_with("Compiling") && !line.starts_with("Updating")
        })
        .collect();
    let first = errors.iter().position(|line| line.starts_with("error")).unwrap_or(0);
    let told =
        errors[first.min(errors.len())..].iter().take(4).copied().collect::<Vec<_>>().join(" ");
    let told = told.trim_prefix("error: ");
    // Drop the rest, which names internal folders of Pillars.
    let told = told.split(" location searched:").next().unwrap_or(told);
    format!("{added} cannot be added. Cargo said: {told}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_crate_for_a_later_rust_has_a_remedy() {
        let said = [
            "error: rustc 1.95.0 is not supported by the following package:",
            "  new@2.0.0 requires rustc 1.99",
        ];
        let told = refusal("`new`", &said.map(str::to_owned));
        assert!(told.contains("new@2.0.0 needs Rust 1.99") && told.contains("an older version"));
    }

    #[test]
    fn a_package_is_known_by_the_name_that_code_gives_it() {
        let said = |meant: &str| {
            let told = format!("searched package name: `num_big`\nperhaps you meant:      {meant}");
            told.lines().map(str::to_owned).collect::<Vec<_>>()
        };
        assert_eq!(other_dashes(&said("num-big")), Some(("num_big", "num-big")));
        assert_eq!(other_dashes(&said("num, num-big or nim")), Some(("num_big", "num-big")));
        assert_eq!(other_dashes(&said("num-bag")), None);
    }

    #[test]
    fn a_wrong_feature_is_answered_with_the_nearest() {
        let said = "error: failed to select a version for `serde`.\n\
                    versions that meet the requirements `^1` are: 1.0.230, 1.0.229\n\n\
                    package `deps` depends on `serde` with feature `dervie` but `serde` does not have that feature.";
        let said: Vec<String> = said.lines().map(str::to_owned).collect();
        assert_eq!(wrong_feature(&said), Some(("serde", "dervie")));
        let metadata =
            |features| json!({ "packages": [{ "name": "serde", "features": features }] });
        for (features, expected) in [
            (json!({ "std": [], "alloc": [], "derive": [] }), "its features include derive, "),
            (json!({}), "it has no features"),
        ] {
            let told = no_feature("serde", "dervie", &metadata(features));
            assert!(
                told.starts_with("`serde` has no feature `dervie`; ") && told.contains(expected),
                "{told}"
            );
        }
    }

    #[test]
    fn a_failed_build_script_speaks_for_itself() {
        let said = "error: failed to run custom build command for `tables v0.1.0 (/a/tables)`\n\nCaused by:\n  \
                    process didn't exit successfully: `/internal/build` (exit status: 101)\n  --- stdout\n  \
                    cargo:rerun-if-changed=build.rs\n\n  --- stderr\n  install libtables-dev";
        let told = refusal("`wood`", &said.lines().map(str::to_owned).collect::<Vec<_>>());
        assert!(told.ends_with("`tables` has failed, and said:\ninstall libtables-dev"), "{told}");
    }

    #[test]
    fn a_full_disk_is_named() {
        let said =
            ["error: failed to write `itoa.rmeta`: No space left on device (os error 28)"
                .to_owned()];
        assert!(refusal("`itoa`", &said).contains("the disk is full; free some space"));
    }

    #[test]
    fn cargo_without_a_network_is_no_wall_of_text() {
        let said = "error: failed to get `itoa` as a dependency of package `deps`\n\nCaused by:\n  download of config.json \
                    failed\n\nCaused by:\n  [7] Could not connect to server (Failed to connect to 127.0.0.1 port 9)";
        let told = refusal("`itoa`", &said.lines().map(str::to_owned).collect::<Vec<_>>());
        assert!(told.contains("check the network connection") && told.len() < 200, "{told}");
    }
}
