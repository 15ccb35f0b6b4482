//! The macro that the generated code of a cell uses.

/// Expands to its argument. It wraps a cell's last expression, so that the compiler's messages point at that expression
/// alone and not at the generated brackets around it.
#[doc(hidden)]
#[macro_export]
macro_rules! it {
    ($it:expr) => {
        $it
    };
}
