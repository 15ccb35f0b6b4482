//! The values of the session's variables. Each stays at one address, and is dropped only when the engine releases it: the
//! engine knows what still borrows a value.

use std::alloc::Layout;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A value, and the type that it was made with.
struct Value {
    /// The run that made it and its name, by which the engine releases it.
    key: String,
    at: *mut (),
    type_name: &'static str,
    layout: Layout,
    end: unsafe fn(*mut ()),
}

#[derive(Default)]
struct Store {
    named: BTreeMap<String, Value>,
    /// Values that have no name, as when another value has taken it.
    shadowed: Vec<Value>,
    /// The values without a name in the frame of the running cell. They belong to the frame until the cell is complete.
    unnamed: BTreeMap<&'static str, Value>,
    /// The addresses of each stand-in of the running cell, and the address of its variable.
    stand_ins: Vec<(Range<usize>, usize)>,
    /// The names that the running cell has stored.
    put: BTreeSet<String>,
    is_complete: bool,
}

thread_local! {
    static STORE: RefCell<Store> = RefCell::default();
}

/// Begins a cell.
pub fn begin_cell() {
    STORE.with_borrow_mut(|store| {
        (store.stand_ins, store.put, store.unnamed, store.is_complete) = Default::default();
    });
}

/// The names of all variables.
pub fn names() -> BTreeSet<String> {
    STORE.with_borrow(|store| store.named.keys().cloned().collect())
}

/// The names that the running cell has stored.
pub fn put() -> BTreeSet<String> {
    STORE.with_borrow(|store| store.put.clone())
}

/// Drops the value with this key, if there is one.
pub fn release(key: &str) {
    let value = STORE.with_borrow_mut(|Store { named, shadowed, .. }| {
        match shadowed.iter().position(|value| value.key == key) {
            Some(at) => Some(shadowed.swap_remove(at)),
            None => named.extract_if(.., |_, value| value.key == key).next().map(|(_, it)| it),
        }
    });
    // SAFETY: the value has left the store, so it is dropped once.
    value.into_iter().for_each(|value| unsafe { (value.end)(value.at) });
}

/// Drops the variables with these names and all shadowed values, for an engine whose variables borrow nothing.
pub fn forget(names: &[&str]) {
    let values = STORE.with_borrow_mut(|Store { named, shadowed, .. }| {
        shadowed.extend(names.iter().filter_map(|name| named.remove(*name)));
        std::mem::take(shadowed)
    });
    // SAFETY: as in `release`.
    values.into_iter().for_each(|value| unsafe { (value.end)(value.at) });
}

/// Points a closure from the stand-ins that it has captured to their variables.
///
/// # Safety
/// If there are stand-ins, the closure must have captured by reference only, and so consist of `words` pointers.
pub unsafe fn redirect(closure: *mut usize, words: usize) {
    let stand_ins = STORE.with_borrow_mut(|store| std::mem::take(&mut store.stand_ins));
    for word in (0..words).filter(|_| !stand_ins.is_empty()) {
        // SAFETY: the caller's promise.
        let pointer = unsafe { &mut *closure.add(word) };
        if let Some((from, to)) = stand_ins.iter().find(|(from, _)| from.contains(pointer)) {
            *pointer = to + (*pointer - from.start);
        }
    }
}

fn key_of(name: &str) -> String {
    format!("{} {name}", crate::display::run())
}

#[unsafe(no_mangle)]
unsafe fn pillars_keep(
    name: &str,
    at: *mut (),
    type_name: &'static str,
    layout: Layout,
    end: unsafe fn(*mut ()),
) {
    let key = key_of(name);
    STORE.with_borrow_mut(|store| {
        let old = store.named.insert(name.to_owned(), Value { key, at, type_name, layout, end });
        store.shadowed.extend(old);
        store.put.insert(name.to_owned());
    });
}

#[unsafe(no_mangle)]
unsafe fn pillars_drop_later(label: &'static str, at: *mut (), end: unsafe fn(*mut ())) {
    // No cell asks for such a value, so its type is not recorded.
    let value = Value { key: key_of(label), at, type_name: "", layout: Layout::new::<()>(), end };
    STORE.with_borrow_mut(|store| store.unnamed.insert(label, value));
}

#[unsafe(no_mangle)]
fn pillars_dropped(label: &str) {
    STORE.with_borrow_mut(|store| store.unnamed.remove(label));
}

#[unsafe(no_mangle)]
unsafe fn pillars_ends_by(name: &str, end: unsafe fn(*mut ())) {
    STORE.with_borrow_mut(|store| store.named.get_mut(name).map(|value| value.end = end));
}

/// The address of a variable, which must have this type or an earlier version of it. The engine asks for a later version
/// only if nothing that the layout depends on has changed.
#[unsafe(no_mangle)]
fn pillars_find(name: &str, type_name: Option<&str>, layout: Layout) -> *mut () {
    STORE.with_borrow(|store| {
        let is_it = |value: &&Value| {
            value.layout == layout && type_name.is_none_or(|it| is_version(value.type_name, it))
        };
        if let Some(value) = store.named.get(name).filter(is_it) {
            return value.at;
        }
        let fault = format!("there is no variable `{name}` of the type that was recorded");
        // Unwinding would drop the stand-ins.
        assert!(!store.stand_ins.is_empty(), "{fault}");
        eprintln!("{fault}");
        std::process::abort()
    })
}

/// Forgets a value that has been moved. Its old place stays, because a copied value may still be borrowed there.
#[unsafe(no_mangle)]
fn pillars_remove(name: &str) {
    STORE.with_borrow_mut(|store| store.named.remove(name));
}

#[unsafe(no_mangle)]
fn pillars_stands_at(name: &str, at: *const ()) {
    STORE.with_borrow_mut(|Store { named, stand_ins, .. }| {
        let places = |value: &Value| {
            (at.addr()..at.addr() + value.layout.size(), value.at.expose_provenance())
        };
        stand_ins.extend(named.get(name).map(places));
    });
}

#[unsafe(no_mangle)]
fn pillars_complete() {
    STORE.with_borrow_mut(|store| {
        store.shadowed.extend(std::mem::take(&mut store.unnamed).into_values());
        store.is_complete = true;
    });
}

#[unsafe(no_mangle)]
pub fn pillars_is_complete() -> bool {
    STORE.with_borrow(|store| store.is_complete)
}

/// The crates with the user's definitions are named `cell_` followed by twelve hex digits.
const CRATE: &str = "cell_";
const DIGITS: usize = 12;

/// Whether two type names differ only in the hashes of the user's crates, or in their copy of the module `rich`.
fn is_version(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|it| it.replace("pillars_base::rich::", "pillars::rich::"));
    let mut parts = one.split(CRATE).zip(other.split(CRATE));
    let rest = |part: &str| part.get(DIGITS..).map(str::to_owned);
    one.matches(CRATE).count() == other.matches(CRATE).count()
        && parts.next().is_some_and(|(one, other)| one == other)
        && parts.all(|(one, other)| rest(one) == rest(other))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cell::{self, leave, stand_in, stands_at, take};
    use std::rc::Rc;

    #[test]
    fn a_value_is_taken_once_and_as_no_other_type() {
        cell::put("x", vec![1]);
        assert!(std::panic::catch_unwind(|| take::<Vec<u32>>("x")).is_err());
        assert_eq!(take::<Vec<i32>>("x"), [1]);
        assert!(std::panic::catch_unwind(|| take::<Vec<i32>>("x")).is_err());
    }

    #[test]
    fn a_closure_changes_the_variable_and_not_its_stand_in() {
        cell::put("pair", (1u8, 2u64));
        // SAFETY: this is what a cell's program does.
        let mut pair = unsafe { stand_in::<(u8, u64)>("pair") };
        stands_at("pair", (&raw const pair).cast());
        cell::run(|| {
            pair.0 += 10;
            Ok(())
        });
        assert_eq!(pair, (1, 2));
        leave(pair);
        assert_eq!(take::<(u8, u64)>("pair"), (11, 2));
    }

    #[test]
    fn a_shadowed_value_lives_until_it_is_released() {
        let counted = Rc::new(());
        cell::put("x", counted.clone());
        let key = STORE.with_borrow(|store| store.named["x"].key.clone());
        cell::put("x", 2);
        assert_eq!(Rc::strong_count(&counted), 2);
        release(&key);
        assert_eq!((Rc::strong_count(&counted), take::<i32>("x")), (1, 2));
    }

    #[test]
    fn only_the_crates_of_two_versions_differ() {
        let name = "alloc::vec::Vec<cell_0123456789ab::P>";
        for (other, is) in [
            ("alloc::vec::Vec<cell_ba9876543210::P>", true),
            ("alloc::vec::Vec<cell_ba9876543210::Q>", false),
            ("alloc::vec::Vec<P>", false),
            ("cell_ba9876543210::P", false),
        ] {
            assert_eq!(is_version(name, other), is, "{other}");
        }
    }
}
