"""The command line of `pillars homework`."""

import argparse
import fcntl
import importlib.util
import io
import os
import shlex
import sys
import textwrap
from contextlib import suppress
from pathlib import Path
from typing import Any, NoReturn

COMMANDS = {
    "new": "make a course with a private seed from a class list, or add the list's new students to a course",
    "assign": "write each student's notebooks to COURSE/handouts",
    "hand-out": "pack a set's handouts into one archive for Moodle, Canvas or a JupyterHub",
    "grade": "grade downloaded archives and COURSE/submitted; write the feedback, grades.csv and upload.csv",
    "hand-back": "pack a set's feedback into one archive for Moodle, Canvas or a JupyterHub",
    "solve": "write each student's notebooks with the right answers to COURSE/solutions, for your own use",
    "upgrade": "renew a course's isolation; show which grades this version's markers would change, and use them",
    "formgrader": "open nbgrader's Formgrader in the browser, to mark written answers beside their marking guide",
    "nbgrader": "run a command of nbgrader in the course, for the assignments that are the same for all students",
}
DELIVERIES = ("hand-out", "hand-back")
NO_UPLOAD = (
    "This course has earlier markers. `pillars homework upgrade COURSE` shows what new ones would change.\n"
    "Warning: until then there is no upload.csv. grades.csv has 0 for missing work, so importing it would overwrite "
    "excusals and grades that were entered by hand."
)


def arguments() -> argparse.Namespace:
    texts = importlib.import_module("help_texts")  # from beside this file
    layout = argparse.RawDescriptionHelpFormatter
    parser = argparse.ArgumentParser(
        prog="pillars homework",
        description="Individual homework: each student gets different data, and nbgrader grades it.",
        epilog=texts.OVERVIEW,
        formatter_class=layout,
    )
    commands = parser.add_subparsers(dest="command", required=True)
    many: dict[str, Any] = {"action": "append", "default": []}
    for name, purpose in COMMANDS.items():
        summary, details = textwrap.fill(purpose, 79), texts.DETAILS.get(name)
        command = commands.add_parser(name, help=purpose, description=summary, epilog=details, formatter_class=layout)
        add = command.add_argument
        add("course", metavar="COURSE", type=Path, help="the folder of the course")
        if name == "new":
            add("list", metavar="LIST", type=Path, help="a CSV file with headings, or a name on each line")
            add("--encoding", help="the list's encoding, such as cp1250 (default: Unicode, or else cp1252)")
            add("--same", metavar="KEY=FOLDER", help="this is a returning student; `all` accepts all matches", **many)
            add("--different", metavar="KEY", help="this is a new student", **many)
        elif name in DELIVERIES:
            add("set", metavar="SET", help="such as hw-queues")
            add("file", metavar="FILE", type=Path, nargs="?", help="Moodle's grading worksheet, or Canvas's download")
            add("--hub", action="store_true", help="pack for the students' home folders on a JupyterHub")
        elif name == "formgrader":
            add("--no-browser", action="store_true", help="print the address instead of opening a browser")
            add("--port", metavar="N", type=int, help="the port to listen on")
        elif name == "nbgrader":
            add("words", metavar="ARGUMENT", nargs=argparse.REMAINDER, help="such as `autograde queues`")
        elif name == "upgrade":
            add("--yes", action="store_true", help="do not ask after the preview")
        elif name == "grade":
            add("sets", metavar="SET|ARCHIVE", nargs="*", default=[], help="sets (default: all), and downloads")
            add("--count", metavar="CODE[=STUDENT]", help="the file with this code is the one to grade", **many)
            add("--ignore", metavar="CODE", help="set the file with this code aside", **many)
            add("--column", metavar="SET=HEADING", help="the column of the class list for a set's grades", **many)
            add("--overwrite", metavar="SET=STUDENT", help="replace the grade or excusal on the platform", **many)
            add("--repeat", metavar="SET", help="write again the set's grades that the class list lacks", **many)
            add("--again", action="store_true", help="also run the submissions that have not changed")
        else:
            add("sets", metavar="SET", nargs="*", default=[], help="such as hw-queues (default: all)")

    # argparse takes no sets after an option.
    asked, rest = parser.parse_known_args()
    if asked.command != "grade" or any(it.startswith("-") for it in rest):
        return parser.parse_args()
    asked.sets += rest
    return asked


def lock(folder: Path) -> None:
    """Keeps other commands out of the course until this one ends, if its file system has locks."""
    with suppress(OSError):
        try:
            fcntl.flock(os.open(folder, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit(f"pillars: another `pillars homework` is working in {folder}: wait until it has ended")


def show_next(command: str, folder: Path, names: list[str]) -> None:
    """Names the command that sends what has just been written. The course's own program may not know of it."""
    names = names or [it.name for it in folder.glob("instances/*/")]
    start = f"pillars homework {command} {shlex.quote(str(folder))} {names[0] if len(names) == 1 else 'SET'}"
    if command == "hand-out":
        print(f"To pack the handouts into one archive:\n  for Moodle:        {start} WORKSHEET.csv")
        print(f"  for a JupyterHub:  {start} --hub")
        print("Canvas has no bulk upload before students have handed in a file; `hand-out --help` has a workaround.")
    elif any(folder.glob("feedback/*/*/*.html")):
        print(f"To pack the feedback into one archive: {start} (add --hub for a JupyterHub)")


def deliver(folder: Path, asked: argparse.Namespace) -> None:
    from homework import Refusal, outbox

    if asked.file and asked.hub:
        raise Refusal("--hub takes the usernames from the class list: leave out the file, or give it to `new`")
    pack = outbox.hand_out if asked.command == "hand-out" else outbox.hand_back
    pack(folder, asked.set, asked.file and asked.file.resolve(), asked.hub)


def grade(folder: Path, asked: argparse.Namespace) -> None:
    from homework import Refusal, commands
    from homework.sets import SETS

    paths = [it for it in asked.sets if it not in SETS and (Path(it).exists() or "." in it or "/" in it)]
    names = [it for it in asked.sets if it not in paths]
    for path in (it for it in paths if not Path(it).exists()):
        raise Refusal(f"there is no file {path}: check the name of the download")
    downloads = [Path(it).resolve() for it in paths]
    options = downloads, asked.count, asked.ignore, asked.column, asked.again, asked.overwrite, asked.repeat

    if hasattr(commands, "Options"):
        commands.grade(folder, names, commands.Options(*options))
        show_next("hand-back", folder, names)
        return
    if any(options):
        raise Refusal(f"the program of {folder} is too old for this: run `pillars homework upgrade COURSE` first")

    # The warning comes last, so that it does not scroll away.
    try:
        commands.grade(folder, names)
        show_next("hand-back", folder, names)
    finally:
        print(NO_UPLOAD)


def given_paths(asked: argparse.Namespace) -> list[Path]:
    paths = [vars(asked).get("list"), vars(asked).get("file"), *(asked.sets if asked.command == "grade" else [])]
    return [Path(it).resolve() for it in paths if it and os.path.exists(it)]


def start_nbgrader(folder: Path, asked: argparse.Namespace) -> NoReturn:
    """Replaces this process. That ends its lock, so `grade` can run while the Formgrader is open."""
    if asked.command == "nbgrader":
        words = ["-m", "nbgrader", *asked.words]
    else:
        words = [str(Path(__file__).resolve().with_name("formgrader.py"))]
        words += [f"--ServerApp.root_dir={folder}", "--LabApp.default_url=/formgrader/gradebook"]
        words += ["--no-browser"] if asked.no_browser else []
        words += [f"--port={asked.port}"] if asked.port is not None else []
        # As in `pillars lab`, for containers and for a browser on Windows.
        words += ["--allow-root"] if os.geteuid() == 0 else []
        words += ["--ServerApp.use_redirect_file=False"] if os.environ.get("WSL_DISTRO_NAME") else []
    os.chdir(folder)
    os.execv(sys.executable, [sys.executable, "-P", *words])


def main() -> None:
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(errors="backslashreplace")  # for names that the terminal cannot show
    asked = arguments()
    folder = asked.course.resolve()
    if sys.hexversion < 0x030B0000:
        sys.exit(f"pillars: homework needs Python 3.11 or newer, and {sys.executable} is older: activate another")
    if not importlib.util.find_spec("nbgrader"):
        sys.exit(f"pillars: {sys.executable} has no nbgrader: activate its environment, or pip install nbgrader==0.9.6")
    is_nbgrader = asked.command in ("formgrader", "nbgrader")
    has_homework = all((folder / it).exists() for it in ("homework/commands.py", "students.json"))
    has_config = (folder / "nbgrader_config.py").exists()
    if asked.command != "new" and not (has_config and (has_homework or is_nbgrader or asked.command == "upgrade")):
        sys.exit(f"pillars: {folder} is not a course with students: run `pillars homework new COURSE LIST` first")
    lock(folder)

    hidden, markers = map(importlib.import_module, ("hidden", "markers"))  # from beside this file
    sys.path[0] = str(Path(__file__).resolve().parents[1])
    # nbgrader calls alembic by its name.
    os.environ["PATH"] = os.pathsep.join([str(Path(sys.executable).parent), *os.get_exec_path()])

    from pillars_isolation.renewal import is_ours, renew

    # These come first, so that the files are hidden even if the command refuses them.
    given = [*given_paths(asked), *hidden.of_arguments(folder, vars(asked).get("words", []))]
    if has_config and (has_homework or asked.command != "new"):
        renew(folder)
        hidden.record(folder, given)
    if asked.command in ("assign", "solve", "grade"):
        markers.use_those_of(folder)
    if is_nbgrader:
        start_nbgrader(folder, asked)

    from homework import Refusal, commands

    try:
        if asked.command == "new":
            same = {key or name: name for key, _, name in (it.rpartition("=") for it in asked.same)}
            commands.new(folder, asked.list, asked.encoding, same | dict.fromkeys(asked.different, ""))
            hidden.record(folder, given)
        elif asked.command == "upgrade" and not has_homework:
            if not is_ours(folder):
                raise Refusal(
                    f"the nbgrader_config.py of {folder} is not from Pillars, so it has no isolation to renew"
                )
            print(f"{folder} has this version's isolation, and no individual homework to upgrade.")
        elif asked.command == "upgrade":
            from homework.upgrade import upgrade

            upgrade(folder, asked.yes)
        elif asked.command == "grade":
            grade(folder, asked)
        elif asked.command in DELIVERIES:
            deliver(folder, asked)
        elif asked.command == "assign":
            commands.assign(folder, asked.sets)
            show_next("hand-out", folder, asked.sets)
        else:
            commands.solve(folder, asked.sets)
    except Refusal as error:
        sys.exit(f"pillars: {error}")
    except KeyboardInterrupt:
        sys.exit("pillars: interrupted; repeat the command to continue")


if __name__ == "__main__":
    try:
        main()
    except OSError as error:
        sys.exit(f"pillars: {error}")
