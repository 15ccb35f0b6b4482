"""What a submission and the machine's other users can see, and which of the lecturer's files the commands keep."""

import json
import os
import shutil
import socket
from pathlib import Path

import nbformat
from nbformat.v4 import new_code_cell
from programs import ROOT
from test_configuration import graded
from test_homework_fairness import homework
from test_homework_files import zipped
from test_homework_outbox import worksheet
from test_nbgrader import WALLED, Course, errors

NAME = "hw-quorums"
# What a cell learns about its own kernel's sockets.
CONNECTION = """let words = std::fs::read_to_string(format!("/proc/{}/cmdline", std::os::unix::process::parent_id()));
let file = std::path::PathBuf::from(words.unwrap().split('\\0').nth(3).unwrap());
let folder = std::fs::metadata(file.parent().unwrap()).unwrap();
let mode = std::os::unix::fs::MetadataExt::mode(&folder) & 0o777;
let connection = std::fs::read_to_string(&file).unwrap();
assert!(mode == 0o700 && connection.contains("\\"ipc\\""), "{mode:o} {connection}");
print!("{}", file.parent().unwrap().display());"""


def reading(paths: list[Path]) -> str:
    """A cell that prints those of the files that it can read."""
    literals = ", ".join(f'r"{it}"' for it in paths)
    return f'for it in [{literals}] {{ if std::fs::read(it).is_ok_and(|it| !it.is_empty()) {{ println!("{{it}}"); }} }}'


def printed(cell) -> list[str]:
    assert errors(cell) == []
    return "".join(it.text for it in cell.outputs).splitlines()


def planted(path: Path, text: str = "secret") -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def at_home(course: Course, home: Path) -> None:
    """The lecturer has a home of her own, with the program in it as `cargo install` leaves it."""
    rustup = os.environ.get("RUSTUP_HOME") or str(Path.home() / ".rustup")
    program = shutil.copy(os.environ["PILLARS_PROGRAM"], planted(home / ".cargo/bin/pillars", ""))
    program.chmod(0o755)
    (home / "bin").symlink_to(".cargo/bin")
    (home / "bin/linked").symlink_to("pillars")
    spec = json.loads((ROOT / "kernel-spec/kernel.json").read_text())
    spec["argv"][0] = "linked"
    planted(home / "jupyter/kernels/pillars/kernel.json", json.dumps(spec))

    library = Path(os.environ["PILLARS_HOME"], "library")
    planted(home / ".local/share/pillars/kernel.log").with_name("library").symlink_to(library)
    for name in ("PILLARS_HOME", "PILLARS_SHARED", "CARGO_HOME", "XDG_DATA_HOME"):
        course.environment.pop(name, None)
    course.environment |= {"HOME": str(home), "RUSTUP_HOME": rustup, "JUPYTER_PATH": str(home / "jupyter")}
    course.environment["PATH"] += f":{home / 'bin'}"


@WALLED
def test_the_home_folder_shows_only_what_the_kernel_needs_and_its_length_does_not_matter(tmp_path):
    course, home = Course(tmp_path), tmp_path / "disk" / ("a long, odd: name " * 8).strip()
    at_home(course, home)
    (home / "tmp").mkdir()
    course.environment["TMPDIR"] = str(home / "tmp")
    # `disk` stands for a folder that is not hidden as a whole, as /tmp is.
    planted(course.folder / "visible.txt", f"{tmp_path / 'disk'}\n~/data")

    names = ["Downloads/all.zip", ".ssh/id", ".cargo/credentials.toml", ".cargo/git/db/pillars", "tmp/a"]
    secrets = [*(planted(home / it) for it in names), home / ".local/share/pillars/kernel.log", planted(tmp_path / "a")]
    public = [planted(tmp_path / "disk/public"), planted(home / "data/trace.csv")]
    read, connection = graded(course, [reading([*secrets, ROOT / "README.md", *public]), CONNECTION])
    assert printed(read) == list(map(str, public))
    (sockets,) = printed(connection)
    assert len(sockets) < 30 and not os.path.exists(sockets)


@WALLED
def test_a_second_mount_of_the_disk_shows_no_more_than_the_first(tmp_path):
    disk, again = tmp_path / "disk", tmp_path / "again"
    course = Course(disk)
    again.mkdir()
    planted(disk / "public")
    planted(course.folder / "visible.txt", str(tmp_path))
    course.does("generate_assignment", "queues")
    notebook = course.notebook("release", "queues")
    notebook.cells.append(new_code_cell(reading([again / "course/gradebook.db", again / "public"])))
    course.hands_in("ada", "queues", notebook)

    mounts = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind "$0" "$1" && shift && exec "$@"']
    status, said = course.tries("autograde", "queues", wrapper=[*mounts, disk, again])
    assert status == 0, said
    assert printed(course.notebook("autograded", "queues", "ada").cells[-1]) == [str(again / "public")]


@WALLED
def test_every_file_that_was_given_to_a_command_is_hidden(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    course, class_list = tmp_path / "course", planted(tmp_path / "class list ", "Name,Email\nAda,a@x.org\nBen,b@x.org")
    homework("new", "course", class_list.name)
    homework("assign", "course", NAME)
    # The test's folder stands for one outside the home, such as a shared drive.
    planted(course / "visible.txt", str(tmp_path))

    sheet = worksheet(tmp_path, [(1, "Ada", "a@x.org")])
    homework("hand-out", "course", NAME, sheet.name)
    refused = planted(tmp_path / "damaged.zip")
    homework("grade", "course", refused.name, status=1)
    homework("nbgrader", "course", "export", "--to=../exported.csv")
    folder = shutil.copytree(course / "handouts/ada", tmp_path / "earlier/ada")
    homework("grade", "course", "course/../earlier")
    (course / "archive").symlink_to(planted(tmp_path / "disk/old.csv").parent)

    download, public = tmp_path / "all.zip", planted(tmp_path / "public")
    secrets = [class_list, sheet, refused, tmp_path / "exported.csv", folder / NAME / f"{NAME}.ipynb", download]
    secrets += [tmp_path / "link.zip", tmp_path / "disk/old.csv"]
    notebook = nbformat.read(course / f"handouts/ben/{NAME}/{NAME}.ipynb", 4)
    notebook.cells.append(new_code_cell(reading([*secrets, public])))
    download.write_bytes(zipped({"Ben_2_assignsubmission_file/a.ipynb": json.dumps(notebook).encode()}))
    (tmp_path / "link.zip").symlink_to(download.name)
    homework("grade", "course", "link.zip")

    assert all(it.read_bytes() for it in secrets)
    assert printed(nbformat.read(course / f"autograded/ben/{NAME}/{NAME}.ipynb", 4).cells[-1]) == [str(public)]


def test_kernels_without_walls_have_private_sockets_too(tmp_path):
    course = Course(tmp_path)
    course.environment["PILLARS_NO_WALLS"] = "1"
    course.folder.chmod(0o755)
    source = course.notebook("source", "queues")
    source.cells.append(new_code_cell(CONNECTION))
    nbformat.write(source, course.folder / "source/queues/queues.ipynb")

    (connection,) = graded(course, [CONNECTION])
    course.does("generate_solution", "queues")
    assert printed(connection) != printed(course.notebook("solution", "queues").cells[-1])
    assert course.folder.stat().st_mode & 0o077 == 0


def test_nothing_is_graded_if_the_isolation_is_missing(tmp_path):
    course = Course(tmp_path)
    shutil.rmtree(course.folder / "pillars_isolation")
    status, said = course.tries("autograde", "queues")
    assert status == 1 and "pillars homework upgrade" in said
    homework("upgrade", course.folder)
    course.does("generate_assignment", "queues")


def test_a_course_is_private_in_any_folder_that_can_be(tmp_path):
    course, shared, class_list = tmp_path / "course", tmp_path / "shared", planted(tmp_path / "class.txt", "Ada")
    for folder, mode in ((course, 0o755), (shared, 0o1777)):
        folder.mkdir()
        folder.chmod(mode)
    assert "all users share" in homework("new", shared, class_list, status=1)
    assert (shared.stat().st_mode & 0o7777, list(shared.iterdir())) == (0o1777, [])

    for words in (["new", course, class_list], ["assign", course, NAME], ["solve", course]):
        course.chmod(0o755)
        homework(*words)
        assert course.stat().st_mode & 0o077 == 0


def test_no_command_replaces_a_file_of_the_lecturer(tmp_path):
    course, class_list = tmp_path / "course", planted(tmp_path / "class.csv", "Name,Username\nAda,ada")
    taken = planted(course / "class-list.json", "{}")
    assert "is in the way" in homework("new", course, class_list, status=1) and list(course.iterdir()) == [taken]
    taken.unlink()
    homework("new", course, class_list)

    names = ["needs-a-look.txt", "upload.csv", "grades.csv", f"outbox/{NAME}-handouts-jupyterhub.zip"]
    staying = [f"feedback/ada/{NAME}/remarks.pdf", f"release/{NAME}/data.csv", "upload-1.csv"]
    for name in names + staying:
        planted(course / name, f"my {name}")
    homework("assign", course, NAME)
    homework("grade", course, course / "handouts/ada")
    for command in ("hand-out", "hand-out", "hand-back"):
        homework(command, course, NAME, "--hub")

    assert [(course / it).read_text() for it in staying] == [f"my {it}" for it in staying]
    kept = [*course.rglob("old-*"), course / "grades-1.csv"]
    assert sorted(it.read_text() for it in kept) == sorted(f"my {it}" for it in names)


@WALLED
def test_a_submission_gets_only_the_variables_and_the_network_that_its_assignment_needs(tmp_path):
    course = Course(tmp_path)
    course.environment |= {"PLATFORM_API_TOKEN": "secret", "DATA_SET": "spring"}
    planted(course.folder / "needs.txt", "quorums: network, PLATFORM_API_TOKEN\r\nqueues: DATA_SET\r\n")
    variables = 'for it in ["PLATFORM_API_TOKEN", "DATA_SET"] { println!("{:?}", std::env::var(it).ok()); }'
    loopback = """let own = std::net::TcpListener::bind("127.0.0.1:0")?;
    std::net::TcpStream::connect(own.local_addr()?)?;"""
    with socket.create_server(("127.0.0.1", 0)) as service:
        port = service.getsockname()[1]
        reaches = f'println!("{{}}", std::net::TcpStream::connect("127.0.0.1:{port}").is_ok());'
        cells = graded(course, [variables, reaches, loopback])
        assert list(map(printed, cells)) == [["None", 'Some("spring")'], ["false"], []]

        planted(course.folder / "needs.txt", "queues: network")
        course.does("autograde", "queues", "--force")
        assert printed(course.notebook("autograded", "queues", "ada").cells[-2]) == ["true"]


@WALLED
def test_a_submission_that_fails_for_want_of_the_network_is_named_and_not_graded(tmp_path):
    course = Course(tmp_path)
    # The registry is a port of the submission's own loopback, on which nobody listens.
    registry = '[source.crates-io]\nreplace-with = "own"\n[source.own]\nregistry = "sparse+http://127.0.0.1:9/"'
    course.environment["CARGO_HOME"] = str(planted(tmp_path / "cargo/config.toml", registry).parent)
    course.does("generate_assignment", "queues")
    notebook = course.notebook("release", "queues")
    notebook.cells.append(new_code_cell(":dep itoa"))
    course.hands_in("ada", "queues", notebook)

    status, said = course.tries("autograde", "queues")
    assert status == 1 and "'ada'" in said and "`queues: network`" in said, said
    assert not list((course.folder / "autograded").rglob("*.ipynb"))
    assert all(points is None for points, _ in course.grades("ada", "queues").values())
