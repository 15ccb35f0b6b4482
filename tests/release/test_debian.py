"""The wheels in a minimal Debian that has only Python."""

import os
import subprocess
import tempfile
import unittest

from user import CHAPTER, WHEELS

SUITE = "bookworm"

# Its compiled cells must find polars without the folder in which they were built.
WITH_POLARS = "12b-real-systems.ipynb"

# In a mount namespace, so that the mounts end with the shell.
ENTER = """
mkdir "$1/wheels" && mount --bind "$2" "$1/wheels" && mount -t proc proc "$1/proc" && mount --rbind /dev "$1/dev" &&
exec chroot "$1" env -i HOME=/root PATH=/usr/bin sh -exc "$3"
"""

INSIDE = f"""
cd
for program in cc ld rustc; do if command -v $program; then exit 1; fi; done
python3 -m venv jupyter
jupyter/bin/pip install --no-index --no-deps /wheels/*.whl
jupyter/bin/pillars check jupyter/share/pillars/source/notebooks/{CHAPTER}
jupyter/bin/pillars run jupyter/share/pillars/source/notebooks/{WITH_POLARS}
jupyter/share/pillars/rust/bin/cargo --version
printf '```rust\\nassert_eq!(df!("a" => [1, 2, 3])?.height(), 3);\\n```\\n' > frame.md
jupyter/bin/pillars run frame.md
"""


class MinimalDebian(unittest.TestCase):
    def test_chapters_and_a_new_cell_with_a_data_frame_run(self):
        self.assertEqual(os.geteuid(), 0, "debootstrap needs root")
        with tempfile.TemporaryDirectory() as root:
            for command in (
                ["debootstrap", "--variant=minbase", "--include=python3-venv", SUITE, root],
                ["unshare", "--mount", "sh", "-c", ENTER, "enter", root, WHEELS, INSIDE],
            ):
                ran = subprocess.run(command, check=False, capture_output=True, text=True)
                self.assertEqual(ran.returncode, 0, ran.stdout[-2000:] + ran.stderr)
