//! Finds a Python, and makes Python environments: for `pillars lab`, and for the tools of lecturers.

use std::env;
use std::fs;
use std::io::{BufRead as _, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail};
use pillars_lecture::similarity::hash;
use pillars_prebuild::data_dir;

use crate::files::{hint, write_whole};
use crate::setup::progress::{Task, say};

/// The pinned packages of `pillars lab`.
pub const REQUIREMENTS: &str = include_str!("lab-requirements.txt");

/// JupyterLab's settings in our own environment: JupyterLab then neither asks about news nor downloads it.
const SETTINGS: &str = r#"{
  "@jupyterlab/apputils-extension:notification": { "fetchNews": "false", "checkForUpdates": false }
}
"#;

/// A Python environment that Pillars makes.
pub struct Environment {
    /// Its name beside the progress bar.
    pub title: &'static str,
    /// All its packages, with their versions.
    pub requirements: &'static str,
    /// The oldest Python that they run on.
    pub oldest: (u32, u32),
    /// What the user is told if they cannot be installed.
    pub failure: &'static str,
}

const LAB: Environment = Environment {
    title: "Python environment with JupyterLab",
    requirements: REQUIREMENTS,
    oldest: (3, 10),
    failure: "cannot install JupyterLab: check the network connection and run `pillars lab` again",
};

pub const TEACHING: Environment = Environment {
    title: "Python environment with nbconvert, nbgrader and Sphinx",
    requirements: include_str!("teaching-requirements.txt"),
    oldest: (3, 11),
    failure: "cannot install nbconvert, nbgrader and Sphinx: check the network connection and repeat the command",
};

const JUPYTERLAB: &str = "jupyterlab";

/// The file that marks a complete environment: the list of its packages.
const FINISHED: &str = "requirements.txt";

/// The name of that list while its packages are being installed.
const UNFINISHED: &str = "requirements.new";

const MONTH: Duration = Duration::from_secs(30 * 24 * 60 * 60);

/// How many of an installer's last lines an error shows.
const LAST_LINES: usize = 6;

/// A Python that is new enough.
pub struct Python {
    /// The command that starts it.
    pub program: PathBuf,
    /// Such as `3.11.2`.
    pub version: String,
    prefix: PathBuf,
    makes_environments: bool,
}

/// The path of this program. Installers start it through a symbolic link, which macOS does not resolve.
pub fn program() -> Result<PathBuf> {
    env::current_exe().and_then(fs::canonicalize).context("cannot find the path of this program")
}

/// The Python environment in which this program is installed, as `ENV/bin/pillars`. It need not be active.
pub fn around() -> Option<PathBuf> {
    let folder = program().ok()?.parent()?.parent()?.to_owned();
    folder.join("bin/python3").exists().then_some(folder)
}

/// The environment in which this program is installed, if it has JupyterLab.
pub fn around_with_jupyterlab() -> Option<PathBuf> {
    around().filter(|dir| has_module(dir, JUPYTERLAB))
}

/// The Python beside this program, or else the one on PATH.
pub fn find() -> Result<Python> {
    find_where(LAB.oldest, |_| true)
}

/// The first Python that is `preferred`, or else the first of all.
fn find_where(oldest: (u32, u32), preferred: impl Fn(&Python) -> bool) -> Result<Python> {
    const ASK: &str = "import sys, importlib.util as u
print('.'.join(map(str, sys.version_info[:3]))); print(sys.prefix); print(all(map(u.find_spec, ('venv', 'ensurepip'))))";
    let (mut first, mut refused) = (None, None);
    let beside = around().map(|dir| dir.join("bin/python3"));
    for program in beside.into_iter().chain(["python3", "python"].map(PathBuf::from)) {
        let Ok(output) = Command::new(&program).args(["-c", ASK]).stderr(Stdio::null()).output()
        else {
            continue;
        };
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        let mut lines = text.lines();
        let (Some(version), Some(prefix), Some(makes)) = (lines.next(), lines.next(), lines.next())
        else {
            continue;
        };
        let python = Python {
            program,
            version: version.to_owned(),
            prefix: PathBuf::from(prefix),
            makes_environments: makes == "True",
        };
        if !python.is_at_least(oldest) {
            refused.get_or_insert(python.version);
        } else if preferred(&python) {
            return Ok(python);
        } else {
            first.get_or_insert(python);
        }
    }
    if let Some(python) = first {
        return Ok(python);
    }
    let (major, minor) = oldest;
    match refused {
        Some(version) => bail!(
            "Python {version} is too old: install Python {major}.{minor} or newer and make sure that `python3` on PATH starts it"
        ),
        None => bail!(
            "no Python found: install Python {major}.{minor} or newer and make sure that `python3` is on PATH"
        ),
    }
}

/// The folder of the environment in which this program is installed, or else of the one of `python3` on PATH.
pub fn sys_prefix() -> Result<PathBuf> {
    around().map_or_else(|| Ok(find()?.prefix), Ok)
}

/// The folder of the environment of `pillars lab`, whether it exists or not.
pub fn environment_dir() -> Result<PathBuf> {
    folder_of(&LAB)
}

/// Each list of packages has its own folder, so that an update does not remove the files of a JupyterLab that is running.
pub fn folder_of(wanted: &Environment) -> Result<PathBuf> {
    Ok(data_dir()?.join(format!("python/{:016x}", hash(wanted.requirements))))
}

/// Whether the environment is complete and its Python still exists: an update of the system may have removed it.
pub fn environment_is_ready(dir: &Path) -> bool {
    dir.join(FINISHED).exists() && has_module(dir, JUPYTERLAB)
}

fn has_module(dir: &Path, module: &str) -> bool {
    const ASK: &str = "import sys, importlib.util as u; sys.exit(not u.find_spec(sys.argv[1]))";
    let mut python = Command::new(dir.join("bin/python3"));
    // In the user's folder, Python would take a subfolder of that name for the module.
    without_outer(python.args(["-c", ASK, module])).current_dir(dir);
    python.stdout(Stdio::null()).stderr(Stdio::null()).status().is_ok_and(|status| status.success())
}

/// Marks the environment as used, and removes those of other versions that have not been used for a month.
pub fn tidy_environments(dir: &Path) {
    let current = [&LAB, &TEACHING].map(|it| folder_of(it).unwrap_or_default());
    let now = std::time::SystemTime::now();
    let finished = fs::File::options().append(true).open(dir.join(FINISHED));
    let _ = finished.and_then(|file| file.set_modified(now));
    let all =
        dir.parent().and_then(|above| fs::read_dir(above).ok()).into_iter().flatten().flatten();
    for entry in all {
        let (name, path) = (entry.file_name().to_string_lossy().into_owned(), entry.path());
        // If PILLARS_HOME is set, other programs may use the parent folder too.
        let is_ours = name.len() == 16
            && name.chars().all(|c| c.is_ascii_hexdigit())
            && path.join("pyvenv.cfg").exists();
        let started = fs::metadata(path.join(FINISHED)).and_then(|data| data.modified());
        let age = started.ok().and_then(|then| now.duration_since(then).ok());
        if is_ours && !current.contains(&path) && age.is_some_and(|age| age > MONTH) {
            let _ = fs::remove_dir_all(path);
        }
    }
}

/// Creates the environment of `pillars lab`.
pub fn set_up_environment(dir: &Path) -> Result<()> {
    set_up(&LAB, dir)
}

/// Creates an environment, or completes it. If another process is doing that, this function waits for it.
pub fn set_up(wanted: &Environment, dir: &Path) -> Result<()> {
    let _lock = alone(dir)?;
    if environment_is_ready(dir) {
        return Ok(());
    }
    let has_uv = finish(Command::new("uv").arg("--version"), &mut |_| {}).is_ok();
    let for_pip = if has_uv { None } else { Some(with_pip(wanted)?) };
    let mut task = Task::new(wanted.title);
    task.at(0.0, "creating");
    if let Some(python) = for_pip {
        install_with_pip(wanted, &python, dir, &mut task)?;
    } else if let Err(error) = install_with_uv(wanted, dir, &mut task) {
        // Pip may know a mirror or a certificate, and uv does not read pip's settings.
        let Ok(python) = with_pip(wanted) else { return Err(error) };
        say("trying pip, because uv has failed");
        install_with_pip(wanted, &python, dir, &mut task)?;
    }
    let settings = dir.join("share/jupyter/lab/settings");
    fs::create_dir_all(&settings)
        .and_then(|()| write_whole(&settings.join("overrides.json"), SETTINGS.as_bytes()))
        .with_context(|| format!("cannot write JupyterLab's settings in {}", settings.display()))?;
    fs::rename(dir.join(UNFINISHED), dir.join(FINISHED))
        .context("cannot complete the Python environment")?;
    task.done("ready");
    Ok(())
}

/// A Python that can create an environment with pip.
fn with_pip(wanted: &Environment) -> Result<Python> {
    let python = find_where(wanted.oldest, |python| python.makes_environments)?;
    if !python.makes_environments {
        bail!(
            "Python {} ({}) cannot create virtual environments, because its modules venv and ensurepip are missing: install them (on Debian and Ubuntu with `apt install python3-venv`), or put uv on PATH",
            python.version,
            python.program.display()
        );
    }
    Ok(python)
}

/// Runs the command that creates an empty environment in `dir`, and returns the path of its list of packages.
fn create(wanted: &Environment, command: &mut Command, dir: &Path) -> Result<PathBuf> {
    finish(without_outer(command), &mut |_| {})
        .with_context(|| format!("cannot create a Python environment in {}", dir.display()))?;
    let list = dir.join(UNFINISHED);
    write_whole(&list, wanted.requirements.as_bytes())
        .with_context(|| format!("cannot write {}", list.display()))?;
    Ok(list)
}

fn install_with_uv(wanted: &Environment, dir: &Path, task: &mut Task) -> Result<()> {
    let uv = |arguments: &[&str]| {
        let mut uv = Command::new("uv");
        // Uv would read the settings of a project in the user's folder.
        uv.args(arguments).args(["--color", "never"]).current_dir(dir.with_file_name(""));
        uv
    };
    // Uv can also find or download a Python.
    let any = |_| format!(">={}.{}", wanted.oldest.0, wanted.oldest.1).into();
    let python = find_where(wanted.oldest, |_| true).map_or_else(any, |python| python.program);
    // An interrupted start has left a part of the environment. Its downloads are in uv's cache.
    let _ = fs::remove_dir_all(dir);
    let list = create(wanted, uv(&["venv"]).arg("--python").arg(python).arg(dir), dir)?;
    task.at(0.1, "looking up packages");
    let mut install = uv(&["pip", "install"]);
    install.arg("--python").arg(dir.join("bin/python")).arg("-r").arg(list);
    finish(without_outer(&mut install), &mut |line| match line.split(' ').next() {
        Some("Resolved") => task.at(0.3, "downloading"),
        Some("Prepared") => task.at(0.9, "installing"),
        _ => {}
    })
    .map_err(|said| failed(wanted.failure, &said, dir))
}

fn install_with_pip(
    wanted: &Environment,
    python: &Python,
    dir: &Path,
    task: &mut Task,
) -> Result<()> {
    let list = create(
        wanted,
        Command::new(&python.program).args(["-m", "venv", "--clear"]).arg(dir),
        dir,
    )?;
    let mut pip = Command::new(dir.join("bin/python"));
    pip.args([
        "-m",
        "pip",
        "install",
        "--no-input",
        "--disable-pip-version-check",
        // JupyterLab compiles what it imports when it first starts; pip would compile everything.
        "--no-compile",
        // The list is complete, so there is nothing to resolve.
        "--no-deps",
        "--progress-bar",
        "off",
        "-r",
    ]);
    let (mut packages, all) = (0.0, wanted.requirements.lines().count() as f64);
    finish(without_outer(pip.arg(&list)), &mut |line| {
        let Some((verb, rest)) = line.trim_start().split_once(' ') else { return };
        match verb {
            "Collecting" => packages += 1.0,
            "Installing" => packages = all,
            _ => return,
        }
        let what = rest.split([' ', '=', '<', '>', '!', '~', '[']).next().unwrap_or_default();
        let words = if verb == "Collecting" {
            format!("downloading {what}")
        } else {
            "installing".to_owned()
        };
        task.at(0.9 * f64::min(packages / all, 1.0), &words);
    })
    .map_err(|said| failed(wanted.failure, &said, dir))
}

/// One sentence for an installer's failure. Its own messages go to a file in `dir`.
pub fn failed(sentence: &str, said: &anyhow::Error, dir: &Path) -> anyhow::Error {
    let log = dir.join("install.log");
    match fs::write(&log, format!("{said:#}\n")) {
        Ok(()) => anyhow!("{sentence} (details are in {})", log.display()),
        Err(error) => anyhow!("cannot write in {}: {error}{}", dir.display(), hint(&error)),
    }
}

/// Creates `dir`, and locks its parent folder until the returned file is dropped.
pub fn alone(dir: &Path) -> Result<fs::File> {
    let lock = || {
        fs::create_dir_all(dir)?;
        let file = fs::File::create(dir.with_file_name("lock"))?;
        if file.try_lock().is_err() {
            say("waiting for another `pillars`, which is installing its tools");
            file.lock()?;
        }
        Ok(file)
    };
    lock().map_err(|error| anyhow!("cannot create {}: {error}{}", dir.display(), hint(&error)))
}

impl Python {
    pub fn is_at_least(&self, oldest: (u32, u32)) -> bool {
        let mut parts = self.version.split('.').map(|part| part.parse().unwrap_or(0));
        (parts.next().unwrap_or(0), parts.next().unwrap_or(0)) >= oldest
    }
}

/// Removes variables of an active environment, which would change what this Python imports.
pub fn without_outer(command: &mut Command) -> &mut Command {
    command.env_remove("PYTHONHOME").env_remove("PYTHONPATH").env_remove("VIRTUAL_ENV")
}

/// Runs `command`, calls `line` for each line that it prints, and puts its last lines into the error if it fails.
pub fn finish(command: &mut Command, line: &mut dyn FnMut(&str)) -> Result<()> {
    let mut child =
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let (sender, lines) = mpsc::channel();
    let forward = |stream: Box<dyn Read + Send>, is_complaint: bool| {
        let sender = sender.clone();
        std::thread::spawn(move || {
            let mut lines = BufReader::new(stream).lines().map_while(Result::ok);
            lines.try_for_each(|text| sender.send((text, is_complaint)))
        });
    };
    if let (Some(stdout), Some(stderr)) = (child.stdout.take(), child.stderr.take()) {
        forward(Box::new(stdout), false);
        forward(Box::new(stderr), true);
    }
    drop(sender);
    let (mut said, mut complaints) = (Vec::new(), Vec::new());
    for (text, is_complaint) in lines.iter().filter(|(text, _)| !text.trim().is_empty()) {
        line(&text);
        if is_complaint { complaints.push(text) } else { said.push(text) }
    }
    let status = child.wait()?;
    if status.success() {
        return Ok(());
    }
    let words = if complaints.is_empty() { said } else { complaints };
    bail!("{}", words[words.len().saturating_sub(LAST_LINES)..].join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_environments_that_nobody_uses_are_removed() {
        let above = env::temp_dir().join(format!("pillars-python-{}", std::process::id()));
        fs::create_dir(&above).unwrap();
        let names = ["0123456789abcdef", "1123456789abcdef", "2123456789abcdef", "thesis"];
        let folders = names.map(|name| above.join(name));
        for (folder, days) in folders.iter().zip([99, 2, 99, 99]) {
            fs::create_dir(folder).unwrap();
            fs::write(folder.join("pyvenv.cfg"), "").unwrap();
            let file = fs::File::create(folder.join(FINISHED)).unwrap();
            let age = Duration::from_secs(days * 24 * 60 * 60);
            file.set_modified(std::time::SystemTime::now() - age).unwrap();
        }
        tidy_environments(&folders[0]);
        assert_eq!(folders.map(|folder| folder.exists()), [true, true, false, true]);
        fs::remove_dir_all(above).unwrap();
    }
}
