//! Resolves the stack frames of compiled cells to source lines, using the line tables of their libraries.

use addr2line::Context;
use addr2line::gimli::{Dwarf, EndianSlice, NativeEndian, SectionId};
use object::{Object as _, ObjectSection as _, ReadCache};
use std::fs::File;
use std::path::{Path, PathBuf};

/// The file and line of each frame, including inlined calls.
pub fn lines(calls: &[(String, usize)]) -> Vec<(String, usize)> {
    let in_one_library = calls.chunk_by(|one, next| one.0 == next.0);
    in_one_library.filter_map(|calls| lines_in(&debug_file(&calls[0].0), calls)).flatten().collect()
}

/// The lines of `calls`, or `None` if the line tables in `file` cannot be read.
fn lines_in(file: &Path, calls: &[(String, usize)]) -> Option<Vec<(String, usize)>> {
    // Only the sections that are asked for are read, because the library with polars is large.
    let file = ReadCache::new(File::open(file).ok()?);
    let object = object::File::parse(&file).ok()?;
    let section = |id: SectionId| {
        let data = object.section_by_name(id.name()).map_or(Ok(&[][..]), |it| it.data());
        data.map(|data| EndianSlice::new(data, NativeEndian::default()))
    };
    let context = Context::from_dwarf(Dwarf::load(section).ok()?).ok()?;
    let mut lines = Vec::new();
    for (_, offset) in calls {
        let Ok(mut frames) = context.find_frames(*offset as u64).skip_all_loads() else { continue };
        while let Ok(Some(frame)) = frames.next() {
            let place =
                frame.location.and_then(|at| Some((at.file?.to_owned(), at.line? as usize)));
            lines.extend(place);
        }
    }
    Some(lines)
}

/// Where a library's line tables are if the library does not contain them, as on macOS.
pub fn separate_tables(library: &Path) -> PathBuf {
    library.with_extension("dwarf")
}

/// The file with a library's line tables.
fn debug_file(library: &str) -> PathBuf {
    let separate = separate_tables(Path::new(library));
    if separate.is_file() { separate } else { library.into() }
}
