//! Interposes on functions of the C library. The library for cells exports a *stand-in* under the name of each function,
//! and the loader finds it first. So it gets the calls of all code in the process: of cells, of the standard library, and
//! of C libraries, however they were linked or loaded.
//!
//! A stand-in shows the arguments to a hook, and then jumps to the real function. It is written in assembly, because it must
//! leave the stack as it was: `fprintf` is variadic, `vfork` returns twice, and `dlopen` looks at who has called it.

use std::ffi::{CStr, c_char, c_int, c_void};
use std::sync::atomic::{AtomicPtr, Ordering::Relaxed};

/// The registers with the first integers and pointers of a call. The upper half of one that holds an `int` is undefined.
pub type Arguments = [usize; 6];

/// The function that a stand-in hides.
pub struct Real {
    /// The name, with a final zero.
    name: &'static str,
    address: AtomicPtr<c_void>,
}

impl Real {
    pub const fn named(name: &'static str) -> Self {
        Self { name, address: AtomicPtr::new(std::ptr::null_mut()) }
    }

    /// The first call asks the loader, which takes a lock and frees the text of `dlerror`.
    pub fn address(&self) -> *mut c_void {
        if self.address.load(Relaxed).is_null() {
            // SAFETY: the name is a C string.
            let found = unsafe { real_symbol(libc::RTLD_NEXT, self.name.as_ptr().cast()) };
            self.address.store(if found.is_null() { missing as _ } else { found }, Relaxed);
        }
        self.address.load(Relaxed)
    }
}

/// Takes the place of a function that an older C library lacks.
extern "C" fn missing() -> isize {
    set_errno(libc::ENOSYS);
    -1
}

/// Runs a hook, and leaves `errno` as the caller has set it.
pub fn keeping_errno<T>(hook: impl FnOnce() -> T) -> T {
    let errno = std::io::Error::last_os_error().raw_os_error().unwrap_or_default();
    let result = hook();
    set_errno(errno);
    result
}

fn set_errno(errno: c_int) {
    // SAFETY: this is the address of the calling thread's own variable.
    unsafe { *libc::__errno_location() = errno };
}

/// Makes a call of `dlsym` find the stand-in where it would find the real function, as it does with the C library's handle.
///
/// # Safety
/// The arguments are valid for `dlsym`.
pub unsafe fn prefer_stand_in(handle: &mut usize, name: usize) {
    let asked = *handle as *mut c_void;
    if [libc::RTLD_DEFAULT, libc::RTLD_NEXT].contains(&asked) {
        return;
    }

    // SAFETY: as the caller promises. Neither library is unloaded while their names are compared.
    let is_hidden = unsafe {
        let symbol = |handle| real_symbol(handle, name as *const c_char);
        let file = |address: *mut c_void| crate::library_of(address.addr()).map(|(file, _)| file);
        file(symbol(libc::RTLD_DEFAULT)) == file(missing as _)
            && symbol(asked) == symbol(libc::RTLD_NEXT)
    };
    if is_hidden {
        *handle = libc::RTLD_DEFAULT as usize;
    }
}

/// Calls the real `dlsym`. It has a stand-in too, so it is found by the version with which it came to this processor.
unsafe fn real_symbol(handle: *mut c_void, name: *const c_char) -> *mut c_void {
    type Dlsym = unsafe extern "C" fn(*mut c_void, *const c_char) -> *mut c_void;
    const VERSION: &CStr =
        if cfg!(target_arch = "x86_64") { c"GLIBC_2.2.5" } else { c"GLIBC_2.17" };

    // SAFETY: every glibc has this version of the function, with this signature. The caller vouches for the arguments.
    unsafe {
        let dlsym = libc::dlvsym(libc::RTLD_NEXT, c"dlsym".as_ptr(), VERSION.as_ptr());
        std::mem::transmute::<*mut c_void, Dlsym>(dlsym)(handle, name)
    }
}

/// Defines a stand-in for each name. While `$is_on` holds, it first matches the [`Arguments`] with the pattern and evaluates the
/// expression, which may assume that they are valid for the real function. `find_real_functions` is defined too.
macro_rules! stand_ins {
    (if $is_on:expr; $($($name:ident)+: $arguments:pat => $hook:expr;)*) => {
        $($(#[allow(non_snake_case, reason = "the C library has chosen the name")] mod $name {
            use super::*;
            use $crate::interpose::{Arguments, Real, keeping_errno};

            pub static REAL: Real = Real::named(concat!(stringify!($name), "\0"));

            unsafe extern "C" fn hook(arguments: &mut Arguments) -> *mut std::ffi::c_void {
                keeping_errno(|| {
                    if $is_on {
                        let $arguments = *arguments;
                        // SAFETY: the arguments are those of a call of the real function.
                        #[allow(unused_unsafe, reason = "some hooks read no pointer")]
                        unsafe { $hook };
                    }
                    REAL.address()
                })
            }

            // Any other program that links this crate keeps the C library's functions.
            #[cfg(any(target_arch = "x86_64", target_arch = "aarch64"))]
            #[cfg_attr(feature = "stand-ins", unsafe(export_name = stringify!($name)))]
            #[allow(dead_code, reason = "only the loader refers to it")]
            #[allow(invalid_runtime_symbol_definitions, reason = "the assembly passes on any arguments and result")]
            #[unsafe(naked)]
            unsafe extern "C" fn stand_in() {
                $crate::interpose::jump_after!(hook)
            }
        })+)*

        /// Spares later calls the search, which is not safe in a signal handler, after a fork, or after `dlerror`.
        fn find_real_functions() {
            $($($name::REAL.address();)+)*
        }
    };
}

/// Saves the registers that may hold arguments, calls the hook with the address of the first, restores them, and jumps to
/// the hook's result. `rax` tells a variadic function how many vector registers are used.
#[cfg(target_arch = "x86_64")]
macro_rules! jump_after {
    ($hook:ident) => {
        std::arch::naked_asm!(
            ".cfi_startproc",
            "sub rsp, 128",
            ".cfi_adjust_cfa_offset 128",
            ".irp n,0,1,2,3,4,5,6,7",
            r"movups [rsp + 16 * \n], xmm\n",
            ".endr",
            ".irp register,rax,r9,r8,rcx,rdx,rsi,rdi",
            r"push \register",
            ".cfi_adjust_cfa_offset 8",
            ".endr",
            "mov rdi, rsp",
            "call {hook}",
            "mov r11, rax",
            ".irp register,rdi,rsi,rdx,rcx,r8,r9,rax",
            r"pop \register",
            ".cfi_adjust_cfa_offset -8",
            ".endr",
            ".irp n,0,1,2,3,4,5,6,7",
            r"movups xmm\n, [rsp + 16 * \n]",
            ".endr",
            "add rsp, 128",
            ".cfi_adjust_cfa_offset -128",
            "jmp r11",
            ".cfi_endproc",
            hook = sym $hook,
        )
    };
}

/// The same for Arm, where `x30` holds the return address.
#[cfg(target_arch = "aarch64")]
macro_rules! jump_after {
    ($hook:ident) => {
        std::arch::naked_asm!(
            ".cfi_startproc",
            "sub sp, sp, 208",
            ".cfi_adjust_cfa_offset 208",
            "str x30, [sp, 72]",
            ".cfi_rel_offset x30, 72",
            ".irp n,0,1,2,3,4,5,6,7",
            r"str x\n, [sp, 8 * \n]",
            r"str q\n, [sp, 80 + 16 * \n]",
            ".endr",
            "mov x0, sp",
            "bl {hook}",
            "mov x16, x0",
            ".irp n,0,1,2,3,4,5,6,7",
            r"ldr x\n, [sp, 8 * \n]",
            r"ldr q\n, [sp, 80 + 16 * \n]",
            ".endr",
            "ldr x30, [sp, 72]",
            ".cfi_restore x30",
            "add sp, sp, 208",
            ".cfi_adjust_cfa_offset -208",
            "br x16",
            ".cfi_endproc",
            hook = sym $hook,
        )
    };
}

#[cfg(any(target_arch = "x86_64", target_arch = "aarch64"))]
pub(crate) use jump_after;
pub(crate) use stand_ins;
