"""A board's search in WebAssembly beside the same in a kernel: `python3 -m benches.boards`.

Needs Node, Rust for WebAssembly as the book does, a kernel that `pillars install` has made known, and jupyter_client.
Each board is opened and searched five times from its start, and the fastest counts: by then both sides have optimised it.
"""

import gzip
import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from jupyter_client.manager import start_new_kernel

from book import ROOT, boards
from book.contents import published
from book.public import PublicFiles

IN_NODE = """
const module = new WebAssembly.Module(require("fs").readFileSync(0));
let request;
const write = (at) => new Uint8Array(own.memory.buffer, at >>> 0).set(request);
const imports = { page: { request: write } };
for (const it of WebAssembly.Module.imports(module)) (imports[it.module] ??= {})[it.name] ??= () => {};
const own = new WebAssembly.Instance(module, imports).exports;
const ask = (value) => own.ask((request = Buffer.from(JSON.stringify(value))).length);
const once = () => {
  ask({ open: Number(process.argv[1]) });
  const begun = performance.now();
  ask({ search: true });
  return (performance.now() - begun) / 1000;
};
console.log(Math.min(...[1, 2, 3, 4, 5].map(once)));
"""
IN_KERNEL = """
let once = |_| {
    pillars::interact::page::answer(r#"{"open": NUMBER}"#, PROGRAMS);
    let begun = std::time::Instant::now();
    pillars::interact::page::answer(r#"{"search": true}"#, PROGRAMS);
    begun.elapsed().as_secs_f64()
};
println!("{}", (0..5).map(once).fold(f64::INFINITY, f64::min));
"""


def printed(client: Any, code: str) -> str:
    texts: list[str] = []
    client.execute_interactive(code, timeout=600, output_hook=lambda it: texts.append(it["content"].get("text", "")))
    return "".join(texts)


def main(work: Path) -> None:
    paths, _ = published(sorted(ROOT.glob("notebooks/0[5-7]*.ipynb")))
    public = PublicFiles.write([*paths.values()], work)
    print(f"{'board':45} {'MB':>5} {'page, s':>8} {'kernel, s':>10} {'ratio':>6}")
    for notebook in paths.values():
        if not (module := boards.module_of(notebook, public)):
            continue
        source = boards.program_of(notebook, list(module.versions), public)["source"].split("#[cfg(target_family")[0]
        manager, client = start_new_kernel(kernel_name="pillars")
        try:
            printed(client, f":opt 2\n{source}")
            views = [it.id for it in public.pages[notebook].cells if it.metadata.pillars.get("plays") == "view"]
            for name, versions in module.versions.items():
                if name in views:
                    continue
                number, packed = json.dumps(versions[0]["program"]), module.file.read_bytes()
                page = float(subprocess.check_output(["node", "-e", IN_NODE, number], input=gzip.decompress(packed)))
                native = float(printed(client, IN_KERNEL.replace("NUMBER", number)))
                row = f"{notebook.stem}/{name}"
                print(f"{row:45} {len(packed) / 1e6:5.2f} {page:8.3f} {native:10.3f} {page / native:6.1f}")
        finally:
            client.stop_channels()
            manager.shutdown_kernel()


if __name__ == "__main__":
    try:
        with tempfile.TemporaryDirectory() as folder:
            main(Path(folder))
    except boards.NoModule as why:
        sys.exit(f"there is nothing to measure, because {why}")
