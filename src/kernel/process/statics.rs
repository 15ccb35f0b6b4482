//! Makes a static exist once in the process, however often its crate is compiled and loaded. The dynamic loader binds all
//! uses of a *unique* symbol to the first library that has defined it, so statics are marked as unique in the object file.
//! macOS has no unique symbols. There the statics are only listed, so that a cell can say which ones it resets.

use object::read::elf::{ElfFile64, ElfSection64, ElfSymbol64};
use object::read::macho::MachOFile64;
use object::{Object, ObjectSection, ObjectSymbol, RelocationTarget, SymbolKind};

/// The prefix of the symbol of a static that does not depend on the static's crate. A hash, a full stop and the static's
/// path follow it.
pub const PREFIX: &str = "pillars.static.";

/// A static that a program can change: its path, and its unique symbol. Without one, each build has a static of its own.
pub type Static = (String, Option<String>);

/// The offset of the binding in an ELF symbol, and the value for a unique one (`STB_GNU_UNIQUE`) in the upper four bits.
const BINDING: usize = 4;
const UNIQUE: u8 = 10 << 4;

/// Marks the statics in the object file of the crate `name` as unique, and lists those that a program can change. Symbols
/// that contain `skipped` are left alone.
pub fn make_unique(bytes: &mut [u8], name: &str, skipped: &str) -> Vec<Static> {
    let Ok(file) = ElfFile64::parse(&*bytes) else { return of_macho(bytes, name, skipped) };
    let (mut statics, mut places) = (vec![], vec![]);
    for symbol in file.symbols() {
        let is_data = matches!(symbol.kind(), SymbolKind::Data | SymbolKind::Tls);
        let text = symbol.name().ok().filter(|text| is_data && !text.contains(skipped));
        let Some((text, section)) = text.zip(section_of(&file, &symbol)) else { continue };
        let is_fixed = is_in(&section, ".rodata") || is_in(&section, ".data.rel.ro");
        let is_unique = symbol.is_global()
            && match is_fixed {
                // A static that cannot change but may point at code follows the newest version of that code.
                true => text.starts_with(PREFIX) && points_at_data(&file, &section),
                false => text.starts_with(PREFIX) || text.contains(name),
            };
        if is_unique {
            places.push(std::ptr::from_ref(symbol.elf_symbol()).addr() - bytes.as_ptr().addr());
        }
        if let Some(path) = path(text, symbol.kind(), name).filter(|_| !is_fixed) {
            statics.push((path, is_unique.then(|| text.to_owned())));
        }
    }
    for place in places {
        bytes[place + BINDING] = bytes[place + BINDING] & 0xf | UNIQUE;
    }
    statics
}

/// The statics of a Mach-O object file that a program can change.
fn of_macho(bytes: &[u8], name: &str, skipped: &str) -> Vec<Static> {
    const WRITABLE: [&str; 4] = ["__bss", "__common", "__data", "__thread_vars"];
    let Ok(file) = <MachOFile64>::parse(bytes) else { return vec![] };
    let found = file.symbols().filter_map(|symbol| {
        let section = file.section_by_index(symbol.section_index()?).ok()?;
        // The names of the program have an underscore in front, unlike the assembler's labels.
        let text = symbol.name().ok()?.strip_prefix('_').filter(|text| !text.contains(skipped))?;
        WRITABLE.contains(&section.name().ok()?).then_some(())?;
        Some((path(text, symbol.kind(), name)?, None))
    });
    found.collect()
}

fn section_of<'a, 'b>(
    file: &'b ElfFile64<'a>,
    symbol: &ElfSymbol64<'a, 'b>,
) -> Option<ElfSection64<'a, 'b>> {
    file.section_by_index(symbol.section_index()?).ok()
}

fn is_in(section: &ElfSection64, prefix: &str) -> bool {
    section.name().is_ok_and(|name| name.starts_with(prefix))
}

/// Whether all pointers in a section lead to plain constants or to other statics.
fn points_at_data(file: &ElfFile64, section: &ElfSection64) -> bool {
    section.relocations().all(|(_, pointer)| {
        let RelocationTarget::Symbol(index) = pointer.target() else { return false };
        file.symbol_by_index(index).is_ok_and(|target| {
            section_of(file, &target).is_some_and(|section| is_in(&section, ".rodata"))
                || target.name().is_ok_and(|name| name.starts_with(PREFIX))
        })
    })
}

/// The path of the static with this symbol in the crate `name`, or `None` if it is internal to a macro or to the compiler.
fn path(symbol: &str, kind: SymbolKind, name: &str) -> Option<String> {
    if let Some(rest) = symbol.strip_prefix(PREFIX) {
        return Some(rest.split_once('.')?.1.to_owned());
    }
    let full = format!("{:#}", rustc_demangle::demangle(symbol));
    let is_internal = kind == SymbolKind::Data && full.rsplit("::").next()?.starts_with("__");
    // In `<Config as Deref>::deref::LAZY` and `KEY::{{constant}}::VALUE` only the first part is the user's.
    let first = full.split([' ', '{']).next()?.trim_matches(['<', ':']);
    let path = first.strip_prefix(&format!("{name}::")).unwrap_or(first);
    (!is_internal && !symbol.starts_with("DW.")).then(|| path.to_owned())
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    /// A crate without `core`, which rustc can compile for any target.
    const SOURCE: &str = r#"#![feature(no_core, lang_items, freeze_impls)] #![no_core]
        #[lang = "pointee_sized"] trait A {} #[lang = "meta_sized"] trait B: A {} #[lang = "sized"] trait C: B {}
        #[lang = "sync"] trait D {} impl D for u8 {} #[lang = "freeze"] trait F {} impl F for u8 {}
        #[lang = "drop_glue"] fn drop<T>(_: &mut T) {}
        #[export_name = "pillars.static.1.ids::NEXT"] pub static mut NEXT: u8 = 1;
        pub static mut ZERO: u8 = 0;
        pub static FIXED: u8 = 1;"#;

    #[test]
    fn statics_are_unique_on_linux_and_listed_on_macos() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("cell.rs"), SOURCE).unwrap();
        for (target, is_unique) in
            [("x86_64-unknown-linux-gnu", true), ("aarch64-apple-darwin", false)]
        {
            let mut rustc = Command::new("rustc");
            rustc.args(["--crate-type=lib", "--emit=obj", "--target", target, "--out-dir"]);
            rustc.arg(folder.path()).arg(folder.path().join("cell.rs"));
            let compiled = rustc.env("RUSTC_BOOTSTRAP", "1").output().unwrap();
            assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
            let mut bytes = std::fs::read(folder.path().join("cell.o")).unwrap();
            let statics = super::make_unique(&mut bytes, "cell", "__BEHIND_KEY");
            let mut found: Vec<_> =
                statics.iter().map(|(path, it)| (&**path, it.is_some())).collect();
            found.sort_unstable();
            assert_eq!(found, [("ZERO", is_unique), ("ids::NEXT", is_unique)], "{target}");
        }
    }
}
