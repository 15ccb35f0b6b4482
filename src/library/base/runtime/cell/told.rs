//! Lets completion ask the compiler for the type of an expression. The call `.pillars_type()` never compiles, and its
//! error message names the type.

/// A trait that no type implements.
#[diagnostic::on_unimplemented(message = "pillars type: {Self}")]
pub trait Told {}

/// Gives every type the method `pillars_type`.
pub trait Tell {
    /// Fails to compile, with the type of the value in the error.
    fn pillars_type(&self)
    where
        Self: Told,
    {
    }
}

impl<T: ?Sized> Tell for T {}
