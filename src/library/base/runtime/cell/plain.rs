//! Exports the functions of [`super`] as unmangled symbols, for cells that are compiled without
//! this library's metadata. Some cells need that because the library's dependencies implement traits for standard
//! types, which can make type inference ambiguous. The calling side is `src/kernel/engine/plain/library.rs`.

use super::provenance::{self, Scope};
use super::{Failure, Place};
use crate::display;
use std::any::{Any, TypeId};
use std::fmt::Debug;
use std::pin::Pin;

#[unsafe(no_mangle)]
pub fn pillars_whole(cell: &mut dyn FnMut()) {
    super::whole_erased(cell);
}

#[unsafe(no_mangle)]
pub fn pillars_run(body: &mut dyn FnMut() -> Result<(), (String, Place)>) {
    super::run_erased(&mut || body().map_err(|(text, at)| Failure { text, at }));
}

#[unsafe(no_mangle)]
pub fn pillars_tick() {
    super::tick();
}

#[unsafe(no_mangle)]
pub fn pillars_statement(words: &'static str) {
    provenance::statement(words);
}

#[unsafe(no_mangle)]
pub fn pillars_enter(is_function: bool, given: &'static str) -> Box<dyn Any> {
    Box::new(provenance::enter(if is_function { Scope::Function } else { Scope::Block }, given))
}

/// # Safety
/// As for `store::redirect`.
#[unsafe(no_mangle)]
pub unsafe fn pillars_redirect(closure: *mut usize, words: usize) {
    // SAFETY: the caller's promise.
    unsafe { super::store::redirect(closure, words) };
}

#[unsafe(no_mangle)]
pub fn pillars_block_on(future: Pin<&mut dyn Future<Output = ()>>) {
    super::block_on(future);
}

#[unsafe(no_mangle)]
pub fn pillars_before_poll(context: &std::task::Context) {
    crate::waits::before_poll(context);
}

#[unsafe(no_mangle)]
pub fn pillars_resident(
    id: TypeId,
    make: &mut dyn FnMut() -> &'static dyn Any,
) -> &'static dyn Any {
    super::resident_erased(id, make)
}

#[unsafe(no_mangle)]
pub fn pillars_show(value: &dyn Debug) {
    display::show_result(&crate::display::debugged(value));
}

/// Reports that the cell's value has printed itself.
#[unsafe(no_mangle)]
pub fn pillars_shown() {
    super::show::by_itself();
}
