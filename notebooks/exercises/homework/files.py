"""Lists all files in `submitted`, also those in zip archives. An archive is read in memory, and is never unpacked."""

import filecmp
import io
import os
import shutil
import stat
import zipfile
import zlib
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path

from . import Refusal

MB = 1_000_000
LARGEST_FILE, LARGEST_ARCHIVE, MOST_FILES, DEEPEST = 50 * MB, 1000 * MB, 10_000, 2
TOO_LARGE = f"it is larger than {LARGEST_FILE // MB} MB: ask for the notebook without its outputs"
DAMAGE = (zipfile.BadZipFile, zlib.error, EOFError, OSError, ValueError, RuntimeError)
# What Jupyter, git and file managers leave behind.
LITTER = {".ipynb_checkpoints", ".virtual_documents", ".git", "__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"}
# No student's folder has an underscore.
DOWNLOADS = "_downloads"


@dataclass(frozen=True)
class File:
    parts: tuple[str, ...]  # of its path in `submitted`, with an archive as a folder
    data: bytes = b""
    trouble: str = ""  # why it cannot be read


def is_litter(name: str) -> bool:
    return name in LITTER or name.startswith("._")


def is_archive(name: str) -> bool:
    return name.lower().endswith(".zip")


def path_of(member: zipfile.ZipInfo) -> list[str]:
    name = member.filename
    if not member.flag_bits & 0x800:
        # Many programs write UTF-8 without saying so.
        with suppress(UnicodeError):
            name = name.encode("cp437").decode("utf-8")
    return name.replace("\\", "/").split("/")


@dataclass
class Unpacker:
    """Keeps an archive, together with those inside it, within the limits."""

    files: int = 0
    size: int = 0

    def members(self, parts: tuple[str, ...], source: Path | io.BytesIO, depth: int = 1) -> Iterator[File]:
        try:
            archive = zipfile.ZipFile(source)
        except DAMAGE:
            yield File(parts, trouble="it is damaged, or is no zip archive: download it again")
            return
        with archive:
            listed = archive.infolist()
            files, size = self.files + len(listed), self.size + sum(min(it.file_size, LARGEST_FILE) for it in listed)
            if files > MOST_FILES or size > LARGEST_ARCHIVE or depth > DEEPEST:
                limits = f"{MOST_FILES:,} files, {LARGEST_ARCHIVE // MB:,} MB unpacked, and one level of archives in it"
                yield File(parts, trouble=f"an archive may have at most {limits}: give its notebooks in smaller ones")
                return
            self.files, self.size = files, size

            wanted = [it for it in listed if path_of(it)[-1] and not any(map(is_litter, path_of(it)))]
            if not wanted:
                yield File(parts, trouble="the archive is empty: download it again")
            for member in wanted:
                file = extracted((*parts, *path_of(member)), archive, member)
                if is_archive(file.parts[-1]) and not file.trouble:
                    yield from self.members(file.parts, io.BytesIO(file.data), depth + 1)
                else:
                    yield file


def extracted(parts: tuple[str, ...], archive: zipfile.ZipFile, member: zipfile.ZipInfo) -> File:
    if ".." in parts or "" in parts or stat.S_ISLNK(member.external_attr >> 16):
        return File(parts, trouble="it is a link, or its path leads out of the archive: ask for the file itself")
    if member.file_size > LARGEST_FILE:
        return File(parts, trouble=TOO_LARGE)
    # Python unpacks the other methods without a limit.
    if member.flag_bits & 1 or member.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
        return File(parts, trouble="it has a password or an unusual compression: pack it as an ordinary zip archive")
    try:
        with archive.open(member) as stream:
            return File(parts, stream.read(member.file_size + 1))
    except DAMAGE:
        return File(parts, trouble="the archive is damaged here: download it again")


def files_in(folder: Path, above: tuple[str, ...] = ()) -> Iterator[File]:
    for path in sorted(folder.iterdir()):
        parts = (*above, path.name)
        try:
            # Cargo marks what it has compiled for a lab as a cache.
            if is_litter(path.name) or (path.name == "target" and (path / "CACHEDIR.TAG").exists()):
                continue
            if path.is_symlink() or not (path.is_dir() or path.is_file()):
                yield File(parts, trouble="it is a link or a special file: put the file itself here")
            elif path.is_dir():
                yield from files_in(path, parts)
            elif is_archive(path.name):
                yield from Unpacker().members(parts, path)
            elif path.stat().st_size > LARGEST_FILE:
                yield File(parts, trouble=TOO_LARGE)
            else:
                yield File(parts, path.read_bytes())
        except OSError as error:
            yield File(parts, trouble=f"it cannot be read ({error.strerror}): check its permissions")


def is_copy(one: Path, other: Path) -> bool:
    if one.is_dir() and other.is_dir():
        return all(a == b for a, b in zip_longest(files_in(one), files_in(other)))
    return filecmp.cmp(one, other, shallow=False)


def keep_download(submitted: Path, given: Path) -> None:
    """Copies a file or a folder into the course. The downloads are numbered, and one that is there is left alone."""
    downloads = submitted / DOWNLOADS
    if given.is_relative_to(submitted):
        return
    if submitted.is_relative_to(given):
        raise Refusal(f"{given} contains the course: name the downloaded archive itself")
    if not given.is_dir() and not (given.is_file() and given.suffix.lower() in (".zip", ".ipynb")):
        raise Refusal(f"{given} is no zip archive, notebook or folder: name the archive that the platform has made")
    if given.is_file() and is_archive(given.name) and not zipfile.is_zipfile(given):
        raise Refusal(f"{given} is damaged, or is no zip archive: download it again")
    earlier = [it for it in downloads.glob("*/*") if it.name == given.name or is_archive(it.name)]
    if any(is_copy(given, it) for it in earlier):
        return

    unfinished = submitted.with_name(f".download.{os.getpid()}")
    unfinished.mkdir()
    if given.is_dir():
        shutil.copytree(given, unfinished / given.name, symlinks=True)
    else:
        shutil.copyfile(given, unfinished / given.name)
    downloads.mkdir(parents=True, exist_ok=True)
    number = 1 + max((int(it.name) for it in downloads.iterdir() if it.name.isdecimal()), default=0)
    unfinished.rename(downloads / str(number))
