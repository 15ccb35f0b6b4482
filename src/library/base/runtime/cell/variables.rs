//! The functions by which a cell's program keeps variables and finds them again. They pass addresses to `store.rs`.
//!
//! The engine also compiles this file into its small replacement for the library, so the file uses only the standard
//! library and `Failure`.

use super::Failure;
use std::alloc::Layout;
use std::any::type_name;
use std::mem::ManuallyDrop;
use std::ops::{Deref, DerefMut};
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

unsafe extern "Rust" {
    fn pillars_keep(
        name: &str,
        at: *mut (),
        of: &'static str,
        size: Layout,
        end: unsafe fn(*mut ()),
    );
    fn pillars_drop_later(label: &'static str, at: *mut (), end: unsafe fn(*mut ()));
    safe fn pillars_dropped(label: &str);
    fn pillars_ends_by(name: &str, end: unsafe fn(*mut ()));
    safe fn pillars_find(name: &str, of: Option<&str>, layout: Layout) -> *mut ();
    safe fn pillars_remove(name: &str);
    safe fn pillars_stands_at(name: &str, at: *const ());
    safe fn pillars_complete();
    safe fn pillars_is_complete() -> bool;
    safe fn pillars_before_poll(context: &Context);
}

/// Moves a variable to the heap, for later cells. The engine reads `T` from the compiler's listing of the call.
#[inline(never)]
pub fn put<T: 'static>(name: &str, value: T) {
    unsafe fn end<T>(at: *mut ()) {
        // SAFETY: the store calls this once, with the pointer from `Box::into_raw`.
        drop(unsafe { Box::from_raw(at.cast::<T>()) });
    }
    let at = Box::into_raw(Box::new(value)).cast();
    // SAFETY: the box belongs to the store from now on.
    unsafe { pillars_keep(name, at, type_name::<T>(), Layout::new::<T>(), end::<T>) };
}

/// Keeps a variable where it is, in the frame of a cell that [stays](staying). The engine reads `T` as for [`put`].
///
/// # Safety
/// The memory must stay, and only the store may drop the value.
#[inline(never)]
pub unsafe fn keep<T>(name: &str, at: *const T) {
    let (of, layout) = (type_name::<T>(), Layout::new::<T>());
    // SAFETY: the caller's promise.
    unsafe { pillars_keep(name, at.cast_mut().cast(), of, layout, drop_in_place::<T>) };
}

unsafe fn drop_in_place<T>(at: *mut ()) {
    // SAFETY: the store calls this once, with the address of a `T`.
    unsafe { at.cast::<T>().drop_in_place() };
}

/// Makes the store drop only the rest of a partly moved variable. `rest` gets the variable, and forgets the moved fields.
///
/// # Safety
/// The store must have a `T` of this name.
pub unsafe fn drop_rest<T, F: FnOnce(T)>(name: &str, _like: &ManuallyDrop<T>, _rest: F) {
    unsafe fn end<T, F: FnOnce(T)>(at: *mut ()) {
        const { assert!(size_of::<F>() == 0) };
        // SAFETY: the closure has no bytes, and the store calls this once, with the address of a `T`.
        unsafe { std::mem::zeroed::<F>()(at.cast::<T>().read()) };
    }
    // SAFETY: the caller's promise.
    unsafe { pillars_ends_by(name, end::<T, F>) };
}

/// Gives a value without a name to the store, if the cell runs to its end. The engine reads `T` as for [`put`].
///
/// # Safety
/// The value must be in a frame that [stays](staying), and must not be moved before the end of the cell.
#[inline(never)]
pub unsafe fn drop_later<T>(label: &'static str, at: *const T) {
    // SAFETY: the caller's promise.
    unsafe { pillars_drop_later(label, at.cast_mut().cast(), drop_in_place::<T>) };
}

/// The address of the value that `pin!` has put into the frame.
pub fn pinned<T>(value: &Pin<&mut T>) -> *const T {
    &raw const **value
}

/// A temporary that calls [`drop_later`] when it is borrowed, because only then does it have its final address.
pub struct Temporary<T> {
    label: Label,
    value: T,
}

/// Takes that call back, if the compiler drops the temporary after all.
struct Label(&'static str);

impl Drop for Label {
    fn drop(&mut self) {
        pillars_dropped(self.0);
    }
}

/// Wraps a temporary. The result must be borrowed where it is made. The engine reads `T` as for [`put`].
#[inline(never)]
pub fn temporary<T>(label: &'static str, value: T) -> Temporary<T> {
    Temporary { label: Label(label), value }
}

impl<T> Deref for Temporary<T> {
    type Target = T;

    fn deref(&self) -> &T {
        // SAFETY: a temporary cannot be moved, so it either stays with its frame or drops its label.
        unsafe { drop_later(self.label.0, &raw const self.value) };
        &self.value
    }
}

impl<T> DerefMut for Temporary<T> {
    fn deref_mut(&mut self) -> &mut T {
        // SAFETY: as for `deref`.
        unsafe { drop_later(self.label.0, &raw const self.value) };
        &mut self.value
    }
}

/// Ends the process if it is dropped. It guards code in which unwinding would drop a value twice.
pub struct NoUnwinding;

impl Drop for NoUnwinding {
    fn drop(&mut self) {
        std::process::abort();
    }
}

/// Takes a variable out of the store, for a cell that moves it.
///
/// # Panics
/// If there is no variable with this name and type. The engine's records are then wrong.
#[inline(never)]
pub fn take<T: 'static>(name: &str) -> T {
    // SAFETY: the store has checked the type, and forgets the original.
    let value = unsafe {
        pillars_find(name, Some(type_name::<T>()), Layout::new::<T>()).cast::<T>().read()
    };
    pillars_remove(name);
    value
}

/// Like [`take`], for a type that later cells cannot write. Its name differs from program to program.
///
/// # Safety
/// The variable must have been made by the code from which the compiler has inferred `T`.
pub unsafe fn take_inferred<T>(name: &str) -> T {
    // SAFETY: the caller's promise.
    let value = unsafe { stand_in_inferred(name) };
    pillars_remove(name);
    value
}

/// A copy of a variable's bytes, for the closure of a cell to capture. Before that closure runs, it is pointed from the
/// stand-in to the variable, which thus never leaves its address.
///
/// # Safety
/// The stand-in must be passed to [`stands_at`], and must never be used or dropped.
#[inline(never)]
pub unsafe fn stand_in<T: 'static>(name: &str) -> T {
    // SAFETY: the store has checked the type.
    unsafe { pillars_find(name, Some(type_name::<T>()), Layout::new::<T>()).cast::<T>().read() }
}

/// Like [`stand_in`], for a type that later cells cannot write.
///
/// # Safety
/// As for [`stand_in`] and [`take_inferred`].
pub unsafe fn stand_in_inferred<T>(name: &str) -> T {
    // SAFETY: the caller's promise.
    unsafe { pillars_find(name, None, Layout::new::<T>()).cast::<T>().read() }
}

/// Tells the address of a variable's stand-in.
pub fn stands_at(name: &str, at: *const ()) {
    pillars_stands_at(name, at);
}

/// Forgets a stand-in. The call compiles only if the cell has not moved the variable, and has lent it nothing.
#[inline(never)]
pub fn leave<T: 'static>(stand_in: T) {
    std::mem::forget(stand_in);
}

/// Runs code until it waits, and drops none of its variables.
///
/// # Safety
/// Nothing may point into the code's frame afterwards.
pub unsafe fn abandon(code: impl Future<Output = ()>) {
    let mut code = ManuallyDrop::new(code);
    // SAFETY: the future is not moved. The caller promises that its memory may be reused.
    let code = unsafe { Pin::new_unchecked(&mut *code) };
    let _ = code.poll(&mut Context::from_waker(Waker::noop()));
}

/// A copy of a variable's bytes, from which the fields that a cell moves are filled again.
///
/// # Safety
/// A field of the copy must not be used as a value.
pub unsafe fn bytes_of<T>(value: &T) -> ManuallyDrop<T> {
    // SAFETY: the caller's promise.
    ManuallyDrop::new(unsafe { std::ptr::read(value) })
}

/// A null pointer, whose type the compiler infers from a call of [`same`].
#[inline(never)]
pub fn unknown<T>() -> *const T {
    std::ptr::null()
}

/// Makes the compiler infer one type from another.
pub fn same<T>(_: *const T, _: *const T) {}

/// Puts `T` into the compiler's listing.
#[inline(never)]
pub fn list<T>(name: &str, at: *const T) {
    std::hint::black_box((name, at));
}

/// An address as a pointer whose type has no connection with the original, so that it keeps no borrow alive.
pub fn address<T, U>(at: *const T) -> *const U {
    at.cast()
}

/// A value for code that is only checked.
pub fn any<T: 'static>() -> T {
    unreachable!("this code is only checked")
}

/// Compiles only if the variable can be used.
pub fn usable<T>(_: &T) {}

/// Compiles only if the variable can be used and borrows nothing.
pub fn owned<T: 'static>(_: &T) {}

/// The result of [`watch`].
#[derive(Debug)]
pub struct Watch<T>(std::marker::PhantomData<*mut T>);

impl<T> Drop for Watch<T> {
    fn drop(&mut self) {}
}

/// Keeps all that a variable borrows in use until the result is dropped, which includes every path on which a cell fails.
pub fn watch<T>(_: &T) -> Watch<T> {
    Watch(std::marker::PhantomData)
}

/// The type of a name whose variable has ended.
#[derive(Debug)]
pub enum Ended {}

/// Reports that the cell's statements have run to their end.
pub fn complete() {
    pillars_complete();
}

/// Lets an interrupt end the cell while it waits for a future.
pub async fn interruptible<F: Future>(future: F) -> F::Output {
    let mut future = std::pin::pin!(future);
    let polled = std::future::poll_fn(|context| {
        pillars_before_poll(context);
        future.as_mut().poll(context)
    });
    polled.await
}

/// Runs statements that call [`complete`] and then wait for ever. Their frame stays, with the variables in it.
///
/// # Errors
/// The statements end early with an error.
pub async fn staying(
    mut frame: Pin<Box<dyn Future<Output = Result<(), Failure>> + '_>>,
) -> Result<(), Failure> {
    let ended = std::future::poll_fn(|context| match frame.as_mut().poll(context) {
        Poll::Pending if pillars_is_complete() => Poll::Ready(None),
        other => other.map(Some),
    });
    ended.await.unwrap_or_else(|| {
        std::mem::forget(frame);
        Ok(())
    })
}
