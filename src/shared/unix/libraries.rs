//! Loads dynamic libraries, and prepares the C library for code that cells load.

use std::ffi::{CStr, CString, c_int, c_void};
use std::ptr::null_mut;

/// A loaded dynamic library, which is never unloaded.
#[derive(Clone, Copy, Debug)]
pub struct Loaded(*mut c_void);

/// Loads a dynamic library. Its symbols are visible only to libraries that were linked against it.
///
/// # Errors
/// The message of `dlerror`.
///
/// # Safety
/// The library's code that runs at load time must be sound.
pub unsafe fn load(path: &str) -> Result<Loaded, String> {
    // SAFETY: the caller's promise.
    unsafe { open(path, libc::RTLD_LOCAL) }
}

/// Like [`load`], but the symbols are visible to all libraries that are loaded later.
///
/// # Errors
/// The message of `dlerror`.
///
/// # Safety
/// As for [`load`].
pub unsafe fn load_for_all(path: &str) -> Result<Loaded, String> {
    // SAFETY: the caller's promise.
    unsafe { open(path, libc::RTLD_GLOBAL) }
}

unsafe fn open(path: &str, scope: c_int) -> Result<Loaded, String> {
    let path = CString::new(path).map_err(|error| error.to_string())?;
    // SAFETY: `path` is a valid C string, and the caller guarantees that the library's initialisers are sound.
    let library = unsafe { libc::dlopen(path.as_ptr(), libc::RTLD_NOW | scope) };
    if library.is_null() { Err(load_error()) } else { Ok(Loaded(library)) }
}

impl Loaded {
    /// The address of a symbol.
    ///
    /// # Errors
    /// The message of `dlerror`.
    pub fn symbol(self, name: &CStr) -> Result<*mut c_void, String> {
        // SAFETY: the library comes from dlopen and is never closed.
        let symbol = unsafe { libc::dlsym(self.0, name.as_ptr()) };
        if symbol.is_null() { Err(load_error()) } else { Ok(symbol) }
    }
}

/// The name of the exported symbol at an address.
pub fn symbol_at(address: usize) -> Option<String> {
    // SAFETY: `dladdr` does not dereference the address, and the name is a C string.
    unsafe {
        let mut info = std::mem::zeroed::<libc::Dl_info>();
        let is_found = libc::dladdr(address as *const c_void, &mut info) != 0;
        (is_found && !info.dli_sname.is_null())
            .then(|| CStr::from_ptr(info.dli_sname).to_string_lossy().into_owned())
    }
}

/// The address of a symbol of the libraries with which the process has started.
pub fn address_of(symbol: &str) -> Option<usize> {
    let symbol = Loaded(libc::RTLD_DEFAULT).symbol(&CString::new(symbol).ok()?).ok()?;
    Some(symbol.expose_provenance())
}

fn load_error() -> String {
    // SAFETY: dlerror returns null or a string that lives until the next call.
    unsafe {
        let error = libc::dlerror();
        if error.is_null() {
            return "it cannot be loaded".to_owned();
        }
        CStr::from_ptr(error).to_string_lossy().into_owned()
    }
}

/// Makes the C library write standard output at once. It would otherwise collect the text for a pipe until the process
/// exits. Call this before any C code prints.
pub fn unbuffer_c_output() {
    unsafe extern "C" {
        #[cfg_attr(target_os = "macos", link_name = "__stdoutp")]
        static stdout: *mut libc::FILE;
    }
    // SAFETY: `stdout` is the C library's own stream, and a stream without a buffer needs no memory.
    unsafe { libc::setvbuf(stdout, null_mut(), libc::_IONBF, 0) };
}
