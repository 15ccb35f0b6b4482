"""Why nothing is exported."""


class Mistake(SystemExit, Exception):
    """Ends nbconvert with one sentence. JupyterLab's server catches it as any other error, and goes on."""
