//! Reads the transitive dependencies of a workspace package from the lock file.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

#[derive(Deserialize)]
struct Lock {
    package: Vec<Package>,
}

/// An entry of the lock file.
#[derive(Deserialize)]
struct Package {
    name: String,
    version: String,
    /// Each entry is a name, followed by a version if the lock file has several versions of that package.
    #[serde(default)]
    dependencies: Vec<String>,
}

/// A package's version, and a text with one line of name and version for the package and each of its transitive
/// dependencies. Returns `None` if the lock file does not list the package.
pub fn crates_of(lock: &str, package: &str) -> Option<(String, String)> {
    let mut named: BTreeMap<String, Vec<Package>> = BTreeMap::new();
    for package in toml::from_str::<Lock>(lock).ok()?.package {
        named.entry(package.name.clone()).or_default().push(package);
    }
    let [own] = named.get(package)?.as_slice() else { return None };
    let (mut found, mut next) = (BTreeSet::new(), vec![(package, own)]);
    while let Some((name, package)) = next.pop() {
        if !found.insert((name, &package.version)) {
            continue;
        }
        for dependency in &package.dependencies {
            let mut words = dependency.split(' ');
            let (name, version) = (words.next()?, words.next());
            let is_it = |package: &&Package| version.is_none_or(|it| it == package.version);
            next.extend(named.get(name)?.iter().find(is_it).map(|package| (name, package)));
        }
    }
    let lines = found.iter().map(|(name, version)| format!("{name} {version}\n"));
    Some((own.version.clone(), lines.collect()))
}

#[cfg(test)]
mod tests {
    use super::crates_of;

    fn lock(polars: &str, clap: &str) -> String {
        format!(
            "version = 4
            [[package]]\nname = \"course\"\nversion = \"0.1.0\"\ndependencies = [\n \"polars 1.0.0\",\n]
            [[package]]\nname = \"polars\"\nversion = \"{polars}\"
            [[package]]\nname = \"polars\"\nversion = \"0.9.0\"
            [[package]]\nname = \"clap\"\nversion = \"{clap}\""
        )
    }

    #[test]
    fn crates_that_a_package_does_not_use_make_no_difference() {
        let of = |lock: &str| crates_of(lock, "course");
        let expected = ("0.1.0".to_owned(), "course 0.1.0\npolars 1.0.0\n".to_owned());
        assert_eq!(of(&lock("1.0.0", "4.0.0")), Some(expected));
        assert_eq!(of(&lock("1.0.0", "4.0.0")), of(&lock("1.0.0", "4.1.0")));
        let other = lock("1.0.1", "4.0.0").replace("polars 1.0.0", "polars 1.0.1");
        assert_eq!(of(&other).unwrap().1, "course 0.1.0\npolars 1.0.1\n");
        assert_eq!(of("version = 4\npackage = []"), None);
    }
}
