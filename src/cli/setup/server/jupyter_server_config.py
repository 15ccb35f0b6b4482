"""Written by `pillars lab`. Gives each kernel of Pillars its sockets in a private folder.

Other users can subscribe to the TCP ports of most kernels, and read the cells and outputs. Jupyter's own setting
`transport` would put the sockets below the home folder, whose path may be too long for them, and would also apply to
kernels that need TCP. A subclass would conflict with any that the user has chosen, so two methods are wrapped instead.
"""

import contextlib
import fcntl
import os
import shutil
import tempfile
import weakref
from typing import Any

from jupyter_client.multikernelmanager import MultiKernelManager

usual_pre_start_kernel = MultiKernelManager.pre_start_kernel
usual_remove_kernel = MultiKernelManager.remove_kernel


def pre_start_kernel(self: Any, *arguments: Any, **options: Any) -> tuple[Any, str, str]:
    kernel, name, kernel_id = usual_pre_start_kernel(self, *arguments, **options)
    spec = kernel.kernel_spec
    if spec and spec.language == "rust" and spec.argv[1:2] == ["kernel"] and not hasattr(kernel, "remove_sockets"):
        folder, lock = socket_folder()
        kernel.transport, kernel.ip = "ipc", f"{folder}/kernel"
        # This also runs when the server exits.
        kernel.remove_sockets = weakref.finalize(kernel, remove, folder, lock)
    return kernel, name, kernel_id


def remove_kernel(self: Any, kernel_id: str) -> Any:
    kernel = usual_remove_kernel(self, kernel_id)
    if hasattr(kernel, "remove_sockets"):
        kernel.remove_sockets()
    return kernel


def socket_folder() -> tuple[str, int]:
    """A private folder with a short path, and its lock. A kernel removes such a folder once nobody holds the lock."""
    usual = tempfile.gettempdir()
    folder = tempfile.mkdtemp(prefix="pillars-ipc-", dir=usual if len(os.fsencode(usual)) <= 60 else "/tmp")
    lock = os.open(folder, os.O_RDONLY)
    with contextlib.suppress(OSError):
        fcntl.flock(lock, fcntl.LOCK_EX)
    return folder, lock


def remove(folder: str, lock: int) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    os.close(lock)


MultiKernelManager.pre_start_kernel = pre_start_kernel
MultiKernelManager.remove_kernel = remove_kernel
