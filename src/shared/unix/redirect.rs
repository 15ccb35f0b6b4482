//! Redirects the calls of a loaded library. Its tables of imported functions and its vtables are in one segment, which the
//! loader makes read-only after it has filled in the addresses (RELRO).

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The place of a loaded library in memory.
#[derive(Clone, Debug)]
pub struct Image {
    /// What the loader has added to the addresses in the library's file.
    pub base: usize,
    /// The end of its last segment.
    end: usize,
    tables: Range<usize>,
}

impl Image {
    /// The library that was loaded from this path. Only Linux tells.
    #[cfg(not(target_os = "linux"))]
    pub fn of(_path: &Path) -> Option<Self> {
        None
    }

    /// The library that was loaded from this path. Only Linux tells.
    #[cfg(target_os = "linux")]
    pub fn of(path: &Path) -> Option<Self> {
        use std::ffi::{CStr, c_int, c_void};

        type Search<'a> = (&'a [u8], Option<Image>);

        unsafe extern "C" fn visit(
            info: *mut libc::dl_phdr_info,
            _: usize,
            search: *mut c_void,
        ) -> c_int {
            // SAFETY: the loader describes a library, and passes on the pointer that it was given below.
            let (info, (path, found)) = unsafe { (&*info, &mut *search.cast::<Search>()) };
            // SAFETY: the name is a C string.
            if unsafe { CStr::from_ptr(info.dlpi_name) }.to_bytes() != *path {
                return 0;
            }
            // SAFETY: the library has this many segments.
            let segments =
                unsafe { std::slice::from_raw_parts(info.dlpi_phdr, info.dlpi_phnum.into()) };
            let loaded = segments.iter().filter(|it| it.p_type == libc::PT_LOAD);
            let size = loaded.map(|it| it.p_vaddr + it.p_memsz).max().unwrap_or_default() as usize;
            *found = segments.iter().find(|it| it.p_type == libc::PT_GNU_RELRO).map(|segment| {
                let base = info.dlpi_addr as usize;
                let start = base + segment.p_vaddr as usize;
                Image { base, end: base + size, tables: start..start + segment.p_memsz as usize }
            });
            1
        }

        let mut search: Search = (path.as_os_str().as_encoded_bytes(), None);
        // SAFETY: `visit` expects a `Search`.
        unsafe { libc::dl_iterate_phdr(Some(visit), (&raw mut search).cast()) };
        search.1
    }

    /// Whether an address lies in the library.
    pub fn contains(&self, address: usize) -> bool {
        (self.base..self.end).contains(&address)
    }

    /// Replaces each address in the library's tables that is a key of `moved`. Other threads may run the library's code
    /// meanwhile. If the system keeps the tables read-only, nothing changes.
    ///
    /// # Safety
    /// The library is still loaded, each pair in `moved` consists of interchangeable functions, and no other thread
    /// redirects the same library.
    pub unsafe fn redirect(&self, moved: &BTreeMap<usize, usize>) {
        const WORD: usize = size_of::<usize>();
        // SAFETY: `sysconf` has no conditions.
        let page = unsafe { libc::sysconf(libc::_SC_PAGESIZE) } as usize;
        // The loader has rounded both ends down.
        let [start, end] = [self.tables.start, self.tables.end].map(|at| at / page * page);
        // SAFETY: these pages stay readable, and nobody else writes to them.
        let protect = |access| unsafe { libc::mprotect(start as *mut _, end - start, access) == 0 };
        if moved.is_empty() || !protect(libc::PROT_READ | libc::PROT_WRITE) {
            return;
        }
        for word in self.tables.start.div_ceil(WORD)..self.tables.end / WORD {
            // SAFETY: the word is aligned and writable.
            let slot = unsafe { AtomicUsize::from_ptr((word * WORD) as *mut usize) };
            if let Some(new) = moved.get(&slot.load(Ordering::Relaxed)) {
                slot.store(*new, Ordering::Release);
            }
        }
        protect(libc::PROT_READ);
    }
}
