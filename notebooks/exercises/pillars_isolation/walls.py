"""Mounts a submission's view of the files, and then runs its kernel: `walls.py VIEW.json COMMAND...`.

This script runs by itself in new user and mount namespaces. The command may write to the current folder and to that of
VIEW.json, which gets the kernel's sockets. What it writes elsewhere is refused, or is gone when it ends. It reaches no
other program's socket, because systemd, Docker and tmux run whatever they are told. It gets only the environment
variables that the view names, and a network of its own. It has no right to take the walls down, and the processes that
it starts end with it.
"""

# Python's own files may be hidden later, so everything is imported here.
import ctypes
import fcntl
import json
import os
import re
import signal
import socket
import struct
import subprocess
import sys
import tempfile
from contextlib import suppress
from pathlib import Path

# A path looks empty, is read-only, takes changes in memory only, or is the submission's own.
HIDDEN, SHOWN, SCRATCH, OWN = "hidden", "shown", "scratch", "own"
MEMORY = "/dev/shm"

# From Linux's headers. The C library has `mount_setattr` only since glibc 2.36.
MS_BIND, MS_REC = 0x1000, 0x4000
SYS_MOUNT_SETATTR, AT_FDCWD, AT_RECURSIVE, MOUNT_ATTR_RDONLY = 442, -100, 0x8000, 1
CLONE_NEWNET, SIOCSIFFLAGS, IFF_UP = 0x40000000, 0x8914, 1
LIBC = ctypes.CDLL(None, use_errno=True)


def main() -> None:
    plan, *command = sys.argv[1:]
    view, here = json.loads(Path(plan).read_bytes()), os.getcwd()
    os.remove(plan)
    paths = view["paths"] | dict.fromkeys([here, os.path.realpath(os.path.dirname(plan))], OWN)

    # A path that is shown again can later be reached only through its descriptor.
    originals = {path: f"/proc/self/fd/{os.open(path, os.O_PATH)}" for path, it in paths.items() if it != HIDDEN}
    set_read_only("/", True)
    hide(MEMORY)
    for path in sorted(paths, key=lambda it: Path(it).parts):
        if paths[path] == HIDDEN:
            hide(path)
        else:
            show(path, originals[path], paths[path])
    for link, target in view["links"].items():
        if not os.path.lexists(link):
            os.makedirs(os.path.dirname(link), exist_ok=True)
            os.symlink(target, link)

    os.chdir(here)
    hide_tests(here)
    hide_sockets()
    if not view["has_network"]:
        leave_network()
    start(command, {name: os.environ[name] for name in view["inherited"] if name in os.environ} | view["variables"])


def hide(path: str) -> None:
    if os.path.isdir(path):
        mount("none", path, "tmpfs")
    elif os.path.exists(path):
        # Some sockets exist only for a moment.
        with suppress(FileNotFoundError):
            mount(os.devnull, path, flags=MS_BIND)


def show(path: str, original: str, access: str) -> None:
    if access == SHOWN and os.path.exists(path):
        return
    if os.path.isdir(original):
        os.makedirs(path, exist_ok=True)
    else:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        Path(path).touch()

    if access == SCRATCH:
        upper, work = tempfile.mkdtemp(dir=MEMORY), tempfile.mkdtemp(dir=MEMORY)
        # Some file systems allow no overlay. The folder then stays empty, and cargo fills it again.
        with suppress(OSError):
            mount("none", path, "overlay", options=f"userxattr,lowerdir={original},upperdir={upper},workdir={work}")
        return
    mount(original, path, flags=MS_BIND | MS_REC)
    if access == OWN:
        set_read_only(path, False)


def hide_tests(folder: str) -> None:
    """Every test has a `grade_id`. A notebook without one is the student's own, which the graded one may load."""
    for path in (Path(folder, it) for it in os.listdir(folder) if it.endswith(".ipynb")):
        if not path.is_file() or b'"grade_id"' in path.read_bytes():
            hide(str(path))


def hide_sockets() -> None:
    """The table lacks the sockets of programs in other containers, which are usually below /run."""
    bound = re.findall(rb"(?m)^[^/@\n]*(/.*)$", Path("/proc/net/unix").read_bytes())
    below_run = [os.path.join(folder, it) for folder, _, files in os.walk("/run") for it in files]
    for path in {*map(os.fsdecode, bound), *below_run}:
        with suppress(PermissionError):
            if Path(path).is_socket():
                hide(path)


def leave_network() -> None:
    """Real processes still need a loopback interface, which is down in a new network."""
    check(LIBC.unshare(CLONE_NEWNET), "the network")
    with socket.socket(type=socket.SOCK_DGRAM) as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def start(command: list[str], variables: dict[str, str]) -> None:
    variables |= {"PILLARS_HISTORY": "0", "XDG_CACHE_HOME": MEMORY}

    # Some containers allow walls, but no namespace for processes.
    apart = ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc"]
    if subprocess.run([*apart, "setpriv", "--version"], capture_output=True, check=False).returncode != 0:
        apart = []
    powerless = ["setpriv", "--no-new-privs", "--bounding-set=-all", "--inh-caps=-all"]

    # Python ignores these signals, and the kernel would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execvpe("setpriv", ["setpriv", "--pdeathsig", "KILL", *apart, *powerless, *command], variables)


def mount(source: str, path: str, kind: str = "", flags: int = 0, options: str = "") -> None:
    check(LIBC.mount(*map(os.fsencode, (source, path, kind)), ctypes.c_ulong(flags), options.encode()), path)


def set_read_only(path: str, is_read_only: bool) -> None:
    """Setting the flag reaches all mounts below the path. Clearing it does not."""
    setting, clearing, depth = (MOUNT_ATTR_RDONLY, 0, AT_RECURSIVE) if is_read_only else (0, MOUNT_ATTR_RDONLY, 0)
    change = (ctypes.c_uint64 * 4)(setting, clearing)
    size = ctypes.c_size_t(ctypes.sizeof(change))
    check(LIBC.syscall(SYS_MOUNT_SETATTR, AT_FDCWD, os.fsencode(path), depth, change, size), path)


def check(result: int, path: str) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), path)


if __name__ == "__main__":
    try:
        main()
    except OSError as error:
        sys.exit(f"pillars: cannot build the walls around a submission: {error}")
