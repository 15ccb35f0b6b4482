"""JupyterHub for a class on one machine, with everything prebuilt: see docs/operators.md.

    jupyterhub --config docs/hub/jupyterhub_config.py

What the limits do

With jupyterhub-systemdspawner, a student gets at most `cpu_limit` cores, however many processes the student starts.
`systemd-cgtop` shows what each student uses.

A cell that needs more than PILLARS_MEMORY_MB ends with an error, and the notebook's variables are computed again. The
same happens to a growing cell when a student's processes together have used seven eighths of `mem_limit`, or all but
512 MB if that is more. From then on, the cells of a notebook may take only 1/32 of the memory that is left, however
slowly they grow. An idle notebook is left alone.

Which notebooks are signed

JupyterLab plays a notebook's saved animations only if the user has signed the notebook, because a signed notebook may
run scripts in the page. After an update, Pillars signs a notebook if each of its outputs is one of the following:

- an output of a chapter of the installed version;
- an output that the notebook had before the update, provided that the student had trusted that earlier file;
- the notice that marks an output as stale.

The same rule applies to everything else that a signature can activate, such as saved widgets and buttons in Markdown
that run JupyterLab's commands. Ordinary text and code may differ from ours. Coming from a lecturer's archive does not
make an output trusted. A lecturer's notebook with outputs of its own therefore stays unsigned, and its animations play
once the student has run their cells.

How this configuration is tested

`.ci/full platforms hub`, run as root, starts a hub with three students. It checks that their chapters are updated and signed,
and that no student can read another's files or disturb another's work.
"""

import importlib.util
import os

c = get_config()  # noqa: F821, JupyterHub defines it

# Users with an account on the machine who belong to this group.
c.LocalAuthenticator.allowed_groups = {"students"}

# Makes or updates a student's chapters, and signs them. For a lecturer's course, add `--from /srv/course.zip`.
UPDATE = "pillars update ~/chapters"
# The spawner runs this as the student. A `pre_spawn_hook` would run as root, and must not write in a student's folder.
# The server starts even if the update fails or hangs. The report goes to the server's log, and to a file for the student.
START = f"""
[ "$(id -u)" = 0 ] || (date; timeout 200 {UPDATE}) 2>&1 | tee -a ~/chapters-updates.txt
exec jupyterhub-singleuser "$@"
"""
c.Spawner.cmd = ["sh", "-c", START, "sh"]

c.Spawner.default_url = "/lab"
# Seconds for a server to start: all start at once when a lesson begins.
c.Spawner.start_timeout = c.Spawner.http_timeout = 300
# No limit: by default the hub rejects a login while 100 other servers start.
c.JupyterHub.concurrent_spawn_limit = 0
# Where rustup has installed Rust for all users. Not every spawner passes these on.
c.Spawner.env_keep.extend(["PATH", "RUSTUP_HOME"])
c.Spawner.environment = {
    # Memory for the cells of one notebook, in megabytes. A cell that needs more ends with an error, and its variables are restored.
    "PILLARS_MEMORY_MB": "1500",
    # Processors for each simulation; the default is all.
    "RAYON_NUM_THREADS": "1",
}
# A kernel ends after an hour without use, even if its page is still open. JupyterLab ends after another hour without a
# kernel or a visitor; the hub starts it again.
c.Spawner.args = [
    # Sockets that only their owner can open. Every student could listen to a port on this machine, and see the cells and outputs of others.
    "--KernelManager.transport=ipc",
    "--MappingKernelManager.cull_idle_timeout=3600",
    "--MappingKernelManager.cull_connected=True",
    "--ServerApp.shutdown_no_activity_timeout=3600",
]

# With jupyterhub-systemdspawner, systemd limits each student's server and everything that it starts.
if os.path.isdir("/run/systemd/system") and importlib.util.find_spec("systemdspawner"):
    c.JupyterHub.spawner_class = "systemd"
    c.Spawner.cpu_limit = 1
    c.Spawner.mem_limit = "2G"
    # Cells are compiled in /dev/shm: a private one counts towards the limit and ends with the server. No swap, because the limit does not apply to it.
    c.SystemdSpawner.unit_extra_properties = {"TemporaryFileSystem": "/dev/shm:mode=1777", "MemorySwapMax": "0"}
