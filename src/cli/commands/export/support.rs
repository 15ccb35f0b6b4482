//! What the notebook's kernel does for cells: it shows last expressions, reports errors, and runs futures.

use std::fmt::{self, Debug, Display};
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};

/// Prints a value as a cell shows its last expression.
macro_rules! show {
    ($value:expr $(,)?) => {{
        use crate::support::showing::{Offered as _, ViaDebug as _, ViaRich as _};
        (&(&$value).evcxr_display()).show_as_result()
    }};
}
pub(crate) use show;

/// An error of any type that `?` has returned.
pub(crate) struct Failure(String);

impl<E: Display> From<E> for Failure {
    fn from(error: E) -> Self {
        Self(error.to_string())
    }
}

impl Debug for Failure {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// Discards all that the program prints from now on.
pub(crate) fn discard_output() {
    let _ = std::io::Write::flush(&mut std::io::stdout());
    #[cfg(unix)]
    if let Ok(null) = std::fs::File::create("/dev/null") {
        unsafe extern "C" {
            fn dup2(from: i32, to: i32) -> i32;
        }
        // SAFETY: both descriptors are open, and standard output stays open.
        unsafe { dup2(std::os::fd::AsRawFd::as_raw_fd(&null), 1) };
    }
}

/// Runs a future to completion on this thread.
pub(crate) fn block_on<F: std::future::Future>(future: F) -> F::Output {
    struct Unpark(std::thread::Thread);
    impl Wake for Unpark {
        fn wake(self: Arc<Self>) {
            self.0.unpark();
        }
    }
    let waker = Waker::from(Arc::new(Unpark(std::thread::current())));
    let mut future = std::pin::pin!(future);
    loop {
        match future.as_mut().poll(&mut Context::from_waker(&waker)) {
            Poll::Ready(value) => return value,
            Poll::Pending => std::thread::park(),
        }
    }
}

/// Shows values without the library for cells. Method lookup chooses the first that applies: a method `evcxr_display` of
/// the value's own, nothing for `()`, or `Debug`.
pub(crate) mod showing {
    use std::fmt::Debug;

    pub(crate) struct Shown<'a, T: ?Sized>(&'a T);

    pub(crate) trait Offered {
        type Value: ?Sized;
        fn evcxr_display(&self) -> Shown<'_, Self::Value>;
    }

    impl<T: ?Sized> Offered for &T {
        type Value = T;
        fn evcxr_display(&self) -> Shown<'_, T> {
            Shown(self)
        }
    }

    pub(crate) trait ViaRich {
        fn show_as_result(&self) {}
    }

    impl ViaRich for () {}
    impl ViaRich for Shown<'_, ()> {}

    pub(crate) trait ViaDebug {
        fn show_as_result(&self);
    }

    impl<T: Debug + ?Sized> ViaDebug for &Shown<'_, T> {
        fn show_as_result(&self) {
            println!("{}", super::layout::shown(&self.0, None, grouped));
        }
    }

    fn grouped(count: usize) -> String {
        match count {
            ..1000 => count.to_string(),
            _ => format!("{},{:03}", grouped(count / 1000), count % 1000),
        }
    }
}

#[path = "../../../library/base/layout.rs"]
mod layout;
