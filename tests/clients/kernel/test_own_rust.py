"""The kernel beside a user's own packages and toolchains."""

import shutil
from pathlib import Path

import pytest
from programs import ROOT, passes, pillars


def lecture(folder, code):
    (folder / "one.md").write_text(f"# One\n\n```rust\n{code}\n```\n")
    return folder / "one.md"


def test_local_dep_adds_the_package_around_the_notebook_or_another_of_its_workspace(tmp_path):
    (tmp_path / "Cargo.toml").write_text('[workspace]\nmembers = ["shop", "bank"]\nresolver = "3"\n')
    for name, number in (("shop", 1), ("bank", 2)):
        (tmp_path / name / "src").mkdir(parents=True)
        (tmp_path / name / "Cargo.toml").write_text(f'[package]\nname = "{name}"\nedition = "2024"\n')
        (tmp_path / name / "src/lib.rs").write_text(f"pub const NUMBER: u8 = {number};")

    code = ":local_dep\n:local_dep bank\nassert_eq!((shop::NUMBER, bank::NUMBER), (1, 2));"
    pillars("run", lecture(tmp_path / "shop/src", code))
    with pytest.raises(AssertionError, match="packages after `:local_dep`: `shop`, `bank`"):
        pillars("run", lecture(tmp_path, ":local_dep"))


@pytest.mark.skipif(not shutil.which("rustup"), reason="needs rustup")
def test_rustup_may_have_the_compiler_under_another_name(tmp_path):
    sysroot = Path(passes("rustc", "--print", "sysroot", cwd=ROOT).strip())
    (tmp_path / "toolchains").mkdir()
    (tmp_path / "toolchains/mine").symlink_to(sysroot)

    offline = {"RUSTUP_HOME": str(tmp_path), "RUSTUP_AUTO_INSTALL": "0"}
    pillars("run", lecture(tmp_path, "assert_eq!(1 + 1, 2);"), **offline)
