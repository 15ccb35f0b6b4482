"""JupyterHub for a class on one machine, with everything prebuilt: see docs/operators.md.

    jupyterhub --config docs/hub/jupyterhub_config.py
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
