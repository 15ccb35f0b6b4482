//! The program against bad input: one clear sentence, a status other than 0, never a backtrace.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::common::{home, installed};

const PILLARS: &str = env!("CARGO_BIN_EXE_pillars");

/// A folder of its own for one test; removed at the end.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Self {
        let dir =
            std::env::temp_dir().join(format!("pillars-program-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&dir);
        fs::create_dir_all(&dir).unwrap();
        Self(dir)
    }

    fn file(&self, name: &str, content: &str) -> PathBuf {
        let path = self.0.join(name);
        fs::write(&path, content).unwrap();
        path
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// The program in `dir`, with a backtrace asked for: none may appear.
fn pillars(dir: &Folder, arguments: &[&str]) -> Command {
    let mut command = Command::new(PILLARS);
    command.args(arguments).current_dir(&dir.0).env("RUST_BACKTRACE", "1");
    command.env("HOME", &dir.0).env_remove("XDG_DATA_HOME").env_remove("JUPYTER_DATA_DIR");
    command
}

/// A program of one line, in a folder for PATH.
fn script(bin: &Path, name: &str, line: &str) {
    fs::create_dir_all(bin).unwrap();
    fs::write(bin.join(name), format!("#!/bin/sh\n{line}\n")).unwrap();
    fs::set_permissions(bin.join(name), fs::Permissions::from_mode(0o755)).unwrap();
}

/// Text of an output, after a look that it is fit for people.
fn said(output: &Output) -> String {
    let text = String::from_utf8_lossy(&output.stderr).into_owned();
    for word in ["panicked", "backtrace", "stack backtrace"] {
        assert!(!text.contains(word), "{text}");
    }
    text
}

fn fails(command: &mut Command, fragments: &[&str]) {
    let output = command.output().unwrap();
    let text = said(&output);
    assert!(!output.status.success(), "{command:?} succeeded: {text}");
    assert!(output.status.code().is_some(), "{command:?} was killed: {text}");
    for fragment in fragments {
        assert!(text.contains(fragment), "{command:?} said: {text}\nexpected: {fragment}");
    }
    assert_eq!(text.lines().filter(|line| line.starts_with("pillars: ")).count(), 1, "{text}");
}

fn notebook(kernel: &str, language: &str, source: &str) -> String {
    serde_json::json!({
        "cells": [{"cell_type": "code", "execution_count": null, "id": "one", "metadata": {}, "outputs": [], "source": source}],
        "metadata": {"kernelspec": {"display_name": "x", "language": language, "name": kernel}},
        "nbformat": 4,
        "nbformat_minor": 5,
    })
    .to_string()
}

#[test]
fn notebooks_that_cannot_run() {
    let dir = Folder::new("notebooks");
    dir.file("text.ipynb", "not json");
    dir.file("half.ipynb", "{\"cells\": [");
    dir.file("list.json", "[1, 2]");
    dir.file(
        "three.ipynb",
        "{\"metadata\": {}, \"nbformat\": 3, \"nbformat_minor\": 0, \"worksheets\": []}",
    );
    dir.file(
        "five.ipynb",
        "{\"metadata\": {}, \"nbformat\": 5, \"nbformat_minor\": 0, \"cells\": []}",
    );
    dir.file(
        "form.ipynb",
        "{\"metadata\": {}, \"nbformat\": 4, \"nbformat_minor\": 5, \"cells\": [{}]}",
    );
    dir.file("python.ipynb", &notebook("python3", "python", "1"));
    // Found by fuzz/run: a message that shows the file's own text shows its line feeds.
    dir.file("lines.ipynb", "{\"cells\": [{\"cell_type\": \"c\\no\\u001b[2J\", \"id\": \"a\", \"metadata\": {}, \"source\": \"\"}], \"metadata\": {}, \"nbformat\": 4, \"nbformat_minor\": 5}");
    dir.file("name.ipynb", &notebook("python\n3", "python", "1"));
    fs::create_dir(dir.0.join("empty")).unwrap();
    for (path, fragments) in [
        ("missing.ipynb", ["missing.ipynb", "check the path"]),
        ("text.ipynb", ["text.ipynb is not a valid notebook", "not JSON"]),
        ("half.ipynb", ["half.ipynb is not a valid notebook", "not JSON"]),
        ("list.json", ["list.json", "not a notebook"]),
        ("lines.ipynb", ["lines.ipynb is not a valid notebook", "c\\no\\u{1b}[2J"]),
        ("name.ipynb", ["the kernel `python\\n3`", "choose the kernel Rust"]),
        ("three.ipynb", ["notebook format 3", "nbconvert"]),
        ("five.ipynb", ["notebook format 5", "format 4 is needed"]),
        ("form.ipynb", ["form.ipynb", "not a valid notebook"]),
        ("python.ipynb", ["the kernel `python3`", "Rust (Pillars)"]),
        ("empty", ["no notebook", "empty"]),
    ] {
        let before = fs::read(dir.0.join(path)).ok();
        fails(&mut pillars(&dir, &["run", "--in-place", path]), &fragments);
        assert_eq!(fs::read(dir.0.join(path)).ok(), before, "{path} was touched");
    }
}

#[test]
fn command_lines_that_make_no_sense() {
    let dir = Folder::new("lines");
    for (arguments, fragment) in [
        (vec!["run"], "NOTEBOOK|DIR"),
        (vec!["run", "x.ipynb", "--timeout", "-1"], "--timeout"),
        (vec!["run", "x.ipynb", "--timeout", "0"], "above 0"),
        (vec!["run", "x.ipynb", "--in-place", "--output-dir", "y"], "cannot be used with"),
        (vec!["install", "--name", "a b"], "letters, digits"),
        (vec!["install", "--name", "../x"], "letters, digits"),
        (vec!["install", "--user", "--sys-prefix"], "cannot be used with"),
        (vec!["kernel"], "--connection-file"),
        (vec!["lab", "--port", "70000"], "--port"),
        (vec!["teach"], "teach"),
    ] {
        let output = pillars(&dir, &arguments).output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(said(&output).contains(fragment), "{arguments:?}: {}", said(&output));
    }
}

#[test]
fn connection_files_that_are_none() {
    let dir = Folder::new("connection");
    dir.file("text.json", "not json");
    dir.file("short.json", "{\"ip\": \"127.0.0.1\", \"transport\": \"tcp\", \"key\": \"\", \"signature_scheme\": \"hmac-sha256\", \"shell_port\": 1}");
    for (path, fragment) in
        [("missing.json", "missing.json"), ("text.json", "text.json"), ("short.json", "port")]
    {
        fails(&mut pillars(&dir, &["kernel", "--connection-file", path]), &[fragment]);
    }
}

#[test]
fn a_port_in_use() {
    let dir = Folder::new("port");
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port();
    let free: Vec<_> =
        (0..4).map(|_| std::net::TcpListener::bind("127.0.0.1:0").unwrap()).collect();
    let mut ports = free.iter().map(|listener| listener.local_addr().unwrap().port());
    let mut next = || ports.next().unwrap();
    let connection = serde_json::json!({
        "ip": "127.0.0.1", "transport": "tcp", "key": "k", "signature_scheme": "hmac-sha256",
        "shell_port": port, "iopub_port": next(), "stdin_port": next(), "control_port": next(), "hb_port": next(),
    });
    drop(free);
    dir.file("c.json", &connection.to_string());
    fails(&mut pillars(&dir, &["kernel", "-f", "c.json"]), &[&port.to_string()]);
}

#[test]
fn install_and_uninstall() {
    let dir = Folder::new("install");
    let kernels = dir.0.join("env/share/jupyter/kernels");
    let run = |arguments: &[&str]| pillars(&dir, arguments).output().unwrap();
    let installed = run(&["install", "--prefix", "env", "--name", "Mine", "--no-library"]);
    assert!(installed.status.success(), "{}", said(&installed));
    for name in ["kernel.json", "logo-32x32.png", "logo-64x64.png", "logo-svg.svg"] {
        assert!(fs::metadata(kernels.join("mine").join(name)).unwrap().len() > 100, "{name}");
    }
    let text = fs::read_to_string(kernels.join("mine/kernel.json")).unwrap();
    let spec: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert_eq!(spec["language"], "rust");
    assert!(Path::new(spec["argv"][0].as_str().unwrap()).is_file());

    // The extension goes with the last kernel.
    let extension = kernels.with_file_name("labextensions").join("pillars-notebook/extension.js");
    assert!(
        run(&["install", "--prefix", "env", "--name", "other", "--no-library"]).status.success()
    );
    for (name, is_left) in [("other", true), ("mine", false)] {
        assert!(run(&["uninstall", "--prefix", "env", "--name", name]).status.success());
        assert_eq!((kernels.join(name).exists(), extension.exists()), (false, is_left));
    }
    fails(
        &mut pillars(&dir, &["uninstall", "--prefix", "env", "--name", "mine"]),
        &["there is no kernel in"],
    );

    fs::create_dir_all(kernels.join("python3")).unwrap();
    fs::write(
        kernels.join("python3/kernel.json"),
        "{\"argv\": [\"python\"], \"language\": \"python\"}",
    )
    .unwrap();
    for command in ["install", "uninstall"] {
        fails(
            &mut pillars(&dir, &[command, "--prefix", "env", "--name", "python3"]),
            &["another program", "--name"],
        );
    }
}

#[test]
fn uninstall_all_leaves_the_history() {
    let dir = Folder::new("all");
    let home = dir.0.join("home");
    for made in ["library/1", "cells/1", "deps/1", "output/1", "python/bin"] {
        fs::create_dir_all(home.join(made)).unwrap();
    }
    fs::write(home.join("history.jsonl"), "").unwrap();
    let all = &["uninstall", "--prefix", "env", "--all"];
    let ran = pillars(&dir, all).env("PILLARS_HOME", &home).output().unwrap();
    assert!(ran.status.success(), "{}", said(&ran));
    let left: Vec<_> =
        fs::read_dir(&home).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    assert_eq!(left, ["history.jsonl"]);
    // A kernel that is elsewhere stays, and that is told.
    let text = said(&ran);
    assert!(text.contains("there is no kernel in") && text.contains("--sys-prefix"), "{text}");

    // A folder that is named may hold a thesis.
    for name in ["output/figure.png", "thesis/1"] {
        fs::create_dir_all(home.join(name)).unwrap();
    }
    fails(pillars(&dir, all).env("PILLARS_HOME", &home), &["not from Pillars (thesis)"]);
    assert!(home.join("output/figure.png").exists());
}

/// Kernels start in the folders of their notebooks, and would each look for it there.
#[test]
fn a_home_that_is_no_whole_path() {
    let dir = Folder::new("home");
    dir.file("x.ipynb", &notebook("pillars", "rust", "1"));
    for arguments in [&["uninstall", "--prefix", "env", "--all"][..], &["run", "x.ipynb"]] {
        fails(
            pillars(&dir, arguments).env("PILLARS_HOME", "home"),
            &["set it to an absolute path"],
        );
    }
    let report = pillars(&dir, &["doctor"]).env("PILLARS_HOME", "home").output().unwrap();
    let text = String::from_utf8_lossy(&report.stdout).into_owned();
    assert!(text.contains("problem  cache       PILLARS_HOME is home"), "{text}");
}

#[test]
fn no_compiler_and_no_python() {
    let dir = Folder::new("path");
    let empty = dir.0.join("bin");
    fs::create_dir(&empty).unwrap();
    let bare = |arguments: &[&str]| {
        let mut command = pillars(&dir, arguments);
        command.env("PATH", &empty).env_remove("RUSTC");
        command
    };
    fails(&mut bare(&["install", "--prefix", "env"]), &["no working Rust compiler", "rustup"]);
    fails(&mut bare(&["install", "--sys-prefix"]), &["no Python found", "3.10"]);
    fs::create_dir_all(dir.0.join("checkout/src/library/pillars")).unwrap();
    fails(&mut bare(&["lab"]), &["no Python found", "3.10"]);
    let report = bare(&["doctor"]).output().unwrap();
    let text = String::from_utf8_lossy(&report.stdout).into_owned();
    assert_eq!(report.status.code(), Some(1), "{text}");
    for fragment in ["problem  compiler", "problem  linker", "note     Python", "rustup"] {
        assert!(text.contains(fragment), "{text}");
    }
}

#[test]
fn the_doctor_names_a_cache_that_cannot_be_written() {
    let dir = Folder::new("cache");
    let home = dir.0.join("home");
    fs::create_dir_all(&home).unwrap();
    fs::write(home.join("cells"), "in the way").unwrap();
    let report = pillars(&dir, &["doctor"]).env("PILLARS_HOME", &home).output().unwrap();
    let text = String::from_utf8_lossy(&report.stdout).into_owned();
    for fragment in ["note     cache", "cannot write to", "PILLARS_HOME"] {
        assert!(text.contains(fragment), "{text}");
    }
}

#[test]
fn compiled_cells_are_private_unless_their_folder_is_shared_on_purpose() {
    let dir = Folder::new("private");
    let cells = dir.0.join("home/cells");
    fs::create_dir_all(&cells).unwrap();
    for (shared, mode) in [("home", 0o755), ("other", 0o700)] {
        fs::set_permissions(&cells, fs::Permissions::from_mode(0o755)).unwrap();
        let mut doctor = pillars(&dir, &["doctor"]);
        doctor.env("PILLARS_HOME", dir.0.join("home")).env("PILLARS_SHARED", dir.0.join(shared));
        doctor.output().unwrap();
        assert_eq!(fs::metadata(&cells).unwrap().permissions().mode() & 0o777, mode, "{shared}");
    }
}

#[test]
fn a_python_that_is_too_old_or_has_no_venv() {
    let dir = Folder::new("python");
    let (bin, home) = (dir.0.join("bin"), dir.0.join("home"));
    fs::create_dir_all(home.join("python/thesis")).unwrap();
    for (answer, fragment) in [
        ("3.9.1\\n/usr\\nTrue", "Python 3.9.1 is too old"),
        ("3.12.1\\n/usr\\nFalse", "python3-venv"),
        ("3.12.1\\n/usr\\nTrue", "cannot install JupyterLab"),
    ] {
        script(&bin, "python3", &format!("printf '{answer}\\n'"));
        let mut lab = pillars(&dir, &["lab"]);
        fails(lab.env("PATH", &bin).env("PILLARS_HOME", &home), &[fragment]);
    }
    assert!(home.join("python/thesis").exists());
}

/// It is told before anything else is wrong, here that there is no compiler.
#[test]
fn a_jupyterlab_without_sliders() {
    let dir = Folder::new("sliders");
    let (bin, data) = (dir.0.join("bin"), dir.0.join("data"));
    script(&bin, "jupyter", &format!("echo '    {}'", data.display()));
    let lab = || {
        let ran = pillars(&dir, &["lab"]).env("PATH", &bin).env_remove("RUSTC").output().unwrap();
        let text = said(&ran);
        assert!(text.contains("no working Rust compiler"), "{text}");
        text.contains("jupyterlab_widgets")
    };
    assert!(lab());
    fs::create_dir_all(data.join("labextensions/@jupyter-widgets/jupyterlab-manager")).unwrap();
    assert!(!lab());
}

/// `lab` gets no further than the kernelspec here, because PATH is empty.
#[test]
fn lab_registers_the_kernel_unless_another_one_works() {
    let dir = Folder::new("register");
    let (data, other) = (dir.0.join("data"), dir.file("other", ""));
    let spec = data.join("kernels/pillars/kernel.json");
    let run = |arguments: &[&str]| {
        let mut program = pillars(&dir, arguments);
        program.env("PATH", dir.0.join("bin")).env_remove("RUSTC").env("JUPYTER_DATA_DIR", &data);
        said(&program.env("PILLARS_HOME", dir.0.join("home")).output().unwrap())
    };
    let starting = |program: &Path| {
        serde_json::json!({"argv": [program, "kernel"], "language": "rust"}).to_string()
    };
    for (before, stays, advice) in [
        (None, false, "kernelspec: "),
        (Some(starting(&dir.0.join("gone"))), false, "kernelspec: "),
        (Some(starting(&other)), true, "pillars install` if they should use this one"),
        (Some("{\"argv\": [\"python\"]}".to_owned()), true, "pillars install --name"),
    ] {
        if let Some(text) = &before {
            fs::create_dir_all(spec.parent().unwrap()).unwrap();
            fs::write(&spec, text).unwrap();
        }
        let text = run(&["lab"]);
        assert!(text.contains(advice), "{text}");
        assert_eq!(Some(fs::read_to_string(&spec).unwrap()) == before, stays, "{text}");
        let text = run(&["uninstall", "--all"]);
        assert!(!text.contains("pillars: "), "{text}");
        assert_eq!(fs::read_to_string(&spec).ok(), before.filter(|_| stays), "{text}");
    }
    fs::remove_file(&spec).unwrap();
    run(&["lab"]);
    assert!(spec.exists());
    run(&["uninstall", "--all", "--prefix", "env"]);
    assert!(!spec.exists());
}

/// The program is ENV/bin/pillars, started through a link, and PATH has no Python. Scripts stand for the installers.
#[test]
fn lab_uses_the_python_beside_the_program() {
    let dir = Folder(Path::new(env!("CARGO_TARGET_TMPDIR")).join("beside"));
    let _ = fs::remove_dir_all(&dir.0);
    let (env, bin, log) = (dir.0.join("env/bin"), dir.0.join("bin"), dir.0.join("log"));
    fs::create_dir_all(&env).unwrap();
    fs::create_dir_all(&bin).unwrap();
    fs::hard_link(PILLARS, env.join("pillars")).unwrap();
    std::os::unix::fs::symlink(env.join("pillars"), bin.join("pillars")).unwrap();
    let lab = |lacks_jupyterlab: u8, has_ensurepip: &str| {
        let answers = format!(
            "case \"$2 $3\" in *jupyterlab*) exit {lacks_jupyterlab};; import*) printf '3.12.1\\n/usr\\n{has_ensurepip}\\n';; *) echo python \"$@\" >> \"$LOG\";; esac"
        );
        script(&env, "python3", &answers);
        fs::write(&log, "").unwrap();
        let mut lab = Command::new(bin.join("pillars"));
        lab.arg("lab").env_clear().env("PATH", &bin).env("HOME", &dir.0).env("LOG", &log);
        let ran = lab.env("PILLARS_SOURCE", env!("CARGO_MANIFEST_DIR")).output().unwrap();
        said(&ran) + &fs::read_to_string(&log).unwrap()
    };
    let text = lab(0, "False");
    assert!(text.contains("python -m jupyter --paths") && !text.contains("venv"), "{text}");
    let text = lab(1, "False");
    assert!(
        text.contains("env/bin/python3) cannot create") && text.contains("uv on PATH"),
        "{text}"
    );
    let text = lab(1, "True");
    assert!(text.contains("python -m venv"), "{text}");

    script(
        &bin,
        "uv",
        "echo uv \"$@\" >> \"$LOG\"; [ $1 = --version ] || { echo offline >&2; exit 2; }",
    );
    let beside = format!("--python {}", env.canonicalize().unwrap().join("python3").display());
    let text = lab(1, "False");
    assert!(text.contains(&beside) && text.contains("offline") && !text.contains("pip,"), "{text}");
    let text = lab(1, "True");
    assert!(text.contains("trying pip") && text.contains("python -m venv"), "{text}");
}

#[test]
fn a_checkout_that_is_gone() {
    let dir = Folder::new("gone");
    let mut command = pillars(&dir, &["install", "--prefix", "env"]);
    fails(command.env("PILLARS_SOURCE", dir.0.join("nowhere")), &["nowhere", "PILLARS_SOURCE"]);
}

/// Crates that are not here and cannot be fetched: an empty cargo home, and no network.
#[test]
fn no_network_while_crates_are_missing() {
    let dir = Folder::new("network");
    let mut command = pillars(&dir, &["install", "--prefix", "env"]);
    command.env("CARGO_HOME", dir.0.join("cargo")).env("CARGO_NET_OFFLINE", "true");
    command.env("PILLARS_HOME", dir.0.join("pillars"));
    fails(
        &mut command,
        &["cannot be downloaded", "check the network connection", "pillars install"],
    );
}

/// A Rust that rustup did not install ignores `rust-toolchain.toml`.
#[test]
fn an_old_rust_is_named_before_the_library_is_compiled() {
    let dir = Folder::new("other-rust");
    let rustc = dir.0.join("rustc");
    let script = "#!/bin/sh\nif [ $1 = -vV ]; then echo 'rustc 1.94.0 (x)'; else pwd; pwd; fi";
    fs::write(&rustc, script).unwrap();
    fs::set_permissions(&rustc, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    let mut command = pillars(&dir, &["install", "--prefix", "env"]);
    command.env("RUSTC", rustc).env("PILLARS_HOME", dir.0.join("pillars"));
    fails(&mut command, &["is Rust 1.94.0", "with rustup", "PILLARS_ANY_RUST=1"]);
}

/// A limit on the length of files stands for a full disk: the write fails half-way.
#[test]
fn a_disk_that_fills_up() {
    let dir = Folder::new("disk");
    let limited = |arguments: &str| {
        let mut shell = Command::new("sh");
        // Without the trap the signal of the limit would end the program before it can say anything.
        shell.args(["-c", &format!("trap '' XFSZ; ulimit -f 0; exec \"$0\" {arguments}"), PILLARS]);
        shell.current_dir(&dir.0).env("HOME", &dir.0).env("RUST_BACKTRACE", "1");
        shell
    };
    fails(&mut limited("install --prefix env --no-library"), &["cannot write", "disk space"]);
    let left: Vec<_> =
        fs::read_dir(dir.0.join("env/share/jupyter/kernels/pillars")).unwrap().collect();
    assert!(left.is_empty(), "{left:?}");
}

/// The same for a notebook: it runs, cannot be written, and is as it was before, with nothing beside it.
#[test]
fn a_notebook_that_does_not_fit() {
    let dir = Folder::new("full");
    let prose = "Too long for what is left. ".repeat(400);
    let text = serde_json::json!({
        "cells": [{"cell_type": "markdown", "id": "one", "metadata": {}, "source": prose}],
        "metadata": {"kernelspec": {"display_name": "x", "language": "rust", "name": "pillars"}},
        "nbformat": 4,
        "nbformat_minor": 5,
    })
    .to_string();
    let path = dir.file("long.ipynb", &text);
    let script = "trap '' XFSZ; ulimit -f 4; exec \"$0\" run --in-place long.ipynb";
    let mut shell = Command::new("sh");
    shell.args(["-c", script, PILLARS]).current_dir(&dir.0).env("RUST_BACKTRACE", "1");
    shell.env("PILLARS_HOME", home());
    // The library is there or is built with all the room it needs.
    installed();
    fails(&mut shell, &["cannot write long.ipynb", "disk space", "unchanged"]);
    assert_eq!(fs::read_to_string(&path).unwrap(), text);
    assert_eq!(fs::read_dir(&dir.0).unwrap().count(), 1);
}

/// One character that XML does not have makes all of a report unreadable; here the notebook names it as its compiler.
#[test]
fn a_report_has_only_characters_of_xml() {
    let dir = Folder::new("report");
    let text = serde_json::json!({
        "cells": [],
        "metadata": {"pillars": {"rustc": "\u{ffff}", "library": "", "crates": ""}},
        "nbformat": 4,
        "nbformat_minor": 5,
    });
    dir.file("x.ipynb", &text.to_string());
    let mut check = crate::common::pillars();
    check.args(["check", "x.ipynb", "--junit", "report.xml"]).current_dir(&dir.0);
    let ran = check.output().unwrap();
    let report = fs::read_to_string(dir.0.join("report.xml")).unwrap_or_default();
    assert!(report.contains("rustc has changed from \u{fffd} to"), "{report}{}", said(&ran));
}
