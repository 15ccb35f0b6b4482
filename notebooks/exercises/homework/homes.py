"""Copies each student's file from this archive to the folder `homework` in the student's home. Replaces nothing."""

# `outbox.py` packs this file as the `__main__.py` of an archive, which root runs on the hub's machine. That machine
# must not have the solvers, so the file needs nothing but Python.

import argparse
import grp
import itertools
import json
import os
import pwd
import stat
import sys
import tempfile
import zipfile
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


class Undelivered(Exception):
    """Why a student gets no file."""


@contextmanager
def acting_as(user: pwd.struct_passwd) -> Iterator[None]:
    """The student owns what is written, and no link in a home can lead to a place that only root may change."""
    if os.geteuid() == user.pw_uid:
        yield
        return
    if os.geteuid() != 0:
        raise Undelivered("only root can write to another user's home: repeat the command with sudo")
    group, groups = os.getegid(), os.getgroups()
    try:
        os.setgroups([])
        os.setegid(user.pw_gid)
        os.seteuid(user.pw_uid)
        yield
    finally:
        os.seteuid(0)
        os.setegid(group)
        os.setgroups(groups)


def student_account(login: str, group: grp.struct_group) -> pwd.struct_passwd:
    """A username from a class list may by chance be that of a colleague or of a service."""
    try:
        user = pwd.getpwnam(login)
    except (KeyError, ValueError):
        raise Undelivered("there is no such account: create it, or correct the class list") from None
    if user.pw_uid == 0 or not (user.pw_gid == group.gr_gid or user.pw_name in group.gr_mem):
        raise Undelivered(f"the account is not that of a student in the group {group.gr_name}")
    return user


def has_content(path: Path, content: bytes) -> bool:
    """Reads neither through a link nor from a pipe, which would wait for ever."""
    if not stat.S_ISREG(path.lstat().st_mode):
        return False
    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        return file.read(len(content) + 1) == content


def place(home: Path, name: str, content: bytes) -> str:
    """A notebook that is there may have the student's answers, so it stays. Newer feedback gets a number."""
    if not home.is_dir():
        raise Undelivered(f"{home} does not exist yet: repeat the command after the student has logged in")
    folder = home / "homework"
    if folder.is_symlink() or (folder.exists() and not folder.is_dir()):
        raise Undelivered(f"{folder} is a link or a file: ask the student to rename it")
    folder.mkdir(0o700, exist_ok=True)

    path, numbers = folder / name, itertools.count(2)
    while os.path.lexists(path):
        if path.suffix == ".ipynb" or has_content(path, content):
            return "there already"
        path = folder / f"{Path(name).stem}-{next(numbers)}{path.suffix}"

    # Unlike a rename, a hard link fails if the student has just saved a file of that name.
    with tempfile.NamedTemporaryFile(dir=folder, prefix=".") as unfinished:
        unfinished.write(content)
        unfinished.flush()
        os.link(unfinished.name, path)
    return "copied"


def deliver(archive: zipfile.ZipFile, group: grp.struct_group) -> Counter[str]:
    tally = Counter[str]()
    for member, login in json.loads(archive.read("logins.json")).items():
        try:
            user, content = student_account(login, group), archive.read(member)
            with acting_as(user):
                tally[place(Path(user.pw_dir), Path(member).name, content)] += 1
        except (Undelivered, OSError) as why:
            print(f"{login!r}: {why}")
            tally["not delivered"] += 1
    return tally


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--group", default="students", help="the group of the students' accounts (default: students)")
    name = parser.parse_args().group
    try:
        group = grp.getgrnam(name)
    except KeyError:
        sys.exit(f"This machine has no group {name!r}: run this on the hub, or name the students' group with --group.")

    with zipfile.ZipFile(Path(__file__).parent) as archive:
        tally = deliver(archive, group)
    print(f"Files for the students' folders ~/homework: {', '.join(f'{n} {what}' for what, n in tally.items())}.")
    sys.exit(1 if tally["not delivered"] else 0)


if __name__ == "__main__":
    main()
