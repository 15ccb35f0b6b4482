//! Macros and types that the generated code of a cell uses.

/// Expands to its argument. It wraps a cell's last expression, so that the compiler's messages point at that expression
/// alone and not at the generated brackets around it.
#[doc(hidden)]
#[macro_export]
macro_rules! it {
    ($it:expr) => {
        $it
    };
}

/// Gives access to the return type of a function pointer type.
pub trait Returns {
    /// The type of the function's result.
    type Output;
}

impl<T> Returns for fn() -> T {
    type Output = T;
}

/// The never type `!`, as in the `JoinHandle` of a thread with an endless loop. Stable Rust allows `!`
/// itself only as a return type.
pub type Never = <fn() -> ! as Returns>::Output;

#[cfg(test)]
mod tests {
    #[test]
    fn what_never_ends_has_a_name() {
        let _: fn() -> super::Never = || panic!();
    }
}
