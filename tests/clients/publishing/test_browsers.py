"""Which browser prints a page, and what is said if none can."""

import sys

import pytest
from programs import ROOT

sys.path.insert(0, str(ROOT / "src/python"))
from pillars_kernel.lectures.browser import BrowserError, loaded

ABORTS = "echo '[1:FATAL:zygote] No usable sandbox!' >&2; echo '#0 0x55 stack' >&2; exit 134"


def test_the_next_browser_is_tried_and_each_failure_has_its_cause(tmp_path, monkeypatch):
    def install(name, script):
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)

    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.delenv("PILLARS_BROWSER", raising=False)
    monkeypatch.setattr("pillars_kernel.lectures.browser.BROWSERS", ["chromium", "google-chrome"])
    with pytest.raises(BrowserError, match="install one"):
        loaded(b"", {})

    install("chromium", ABORTS)
    with pytest.raises(BrowserError, match=r"chromium has failed \(.*No usable sandbox!\)"):
        loaded(b"", {})

    install("google-chrome", "echo drawn")
    assert loaded(b"", {}) == "drawn\n"
