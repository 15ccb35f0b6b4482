//! Binary encoding of values. With it messages are sent to other processes, records are written to
//! disk, and the model checker recognises a state that it has seen.

mod macros;
mod objects;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

#[diagnostic::on_unimplemented(
    message = "`{Self}` cannot be part of a node, a message or a record",
    note = "define your own types inside `data! {{ ... }}`, and use BTreeMap, BTreeSet and String \
            instead of hash tables and references"
)]
/// A value that can be sent to another process and written to disk. `data!` defines types that
/// implement it; numbers, texts, tuples, arrays and the ordered collections do too.
pub trait Data: Sized {
    /// The names of an enum's variants.
    #[doc(hidden)]
    const VARIANTS: &'static [&'static str] = &[];

    /// Appends the encoded value to `out`.
    fn write(&self, out: &mut Vec<u8>);

    /// Decodes a value from the start of `bytes` and removes it from there. Returns `None` if the
    /// bytes are not valid.
    fn read(bytes: &mut &[u8]) -> Option<Self>;
}

macro_rules! numbers {
    ($($type:ty)*) => {$(
        impl Data for $type {
            #[inline]
            fn write(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.to_le_bytes());
            }

            #[inline]
            fn read(bytes: &mut &[u8]) -> Option<Self> {
                let (first, rest) = bytes.split_first_chunk()?;
                *bytes = rest;
                Some(Self::from_le_bytes(*first))
            }
        }
    )*};
}
numbers!(u8 u16 u32 u64 u128 i8 i16 i32 i64 i128 f32 f64);

/// Encodes a type as another one.
#[doc(hidden)]
#[macro_export]
macro_rules! as_other {
    ($($type:ty, $other:ty, |$value:ident| $into:expr, |$told:ident| $from:expr;)*) => {$(
        impl $crate::encoding::Data for $type {
            #[inline]
            fn write(&self, out: &mut Vec<u8>) {
                let $value = self;
                let other: $other = $into;
                $crate::encoding::Data::write(&other, out);
            }

            #[inline]
            fn read(bytes: &mut &[u8]) -> Option<Self> {
                let $told = <$other as $crate::encoding::Data>::read(bytes)?;
                $from
            }
        }
    )*};
}
#[doc(hidden)]
pub use as_other;

as_other! {
    usize, u64, |it| *it as u64, |it| usize::try_from(it).ok();
    isize, i64, |it| *it as i64, |it| isize::try_from(it).ok();
    bool, u8, |it| u8::from(*it), |it| Some(it != 0);
    char, u32, |it| u32::from(*it), |it| char::from_u32(it);
    String, Vec<u8>, |it| it.clone().into_bytes(), |it| Self::from_utf8(it).ok();
}

impl<T: Data> Data for Box<T> {
    fn write(&self, out: &mut Vec<u8>) {
        T::write(self, out);
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        T::read(bytes).map(Self::new)
    }
}

impl<T: Data> Data for Arc<T> {
    fn write(&self, out: &mut Vec<u8>) {
        T::write(self, out);
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        T::read(bytes).map(Self::new)
    }
}

impl<T: Data, const N: usize> Data for [T; N] {
    fn write(&self, out: &mut Vec<u8>) {
        self.iter().for_each(|element| element.write(out));
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        (0..N).map(|_| T::read(bytes)).collect::<Option<Vec<T>>>()?.try_into().ok()
    }
}

impl Data for () {
    fn write(&self, _: &mut Vec<u8>) {}

    fn read(_: &mut &[u8]) -> Option<Self> {
        Some(())
    }
}

impl<T: Data> Data for Option<T> {
    fn write(&self, out: &mut Vec<u8>) {
        self.is_some().write(out);
        if let Some(value) = self {
            value.write(out);
        }
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        match bool::read(bytes)? {
            true => T::read(bytes).map(Some),
            false => Some(None),
        }
    }
}

// Cells compile these functions for their own types. So they are plain loops: `collect` would add a sort for each tree.
macro_rules! collections {
    ($($type:ident<T $(: $bound:path)?>::$add:ident)*) => {$(
        impl<T: Data $(+ $bound)?> Data for $type<T> {
            fn write(&self, out: &mut Vec<u8>) {
                self.len().write(out);
                for element in self {
                    element.write(out);
                }
            }

            fn read(bytes: &mut &[u8]) -> Option<Self> {
                let mut all = Self::new();
                for _ in 0..usize::read(bytes)? {
                    all.$add(T::read(bytes)?);
                }
                Some(all)
            }
        }
    )*};
}
collections!(Vec<T>::push VecDeque<T>::push_back BTreeSet<T: Ord>::insert);

impl<K: Data + Ord, V: Data> Data for BTreeMap<K, V> {
    fn write(&self, out: &mut Vec<u8>) {
        self.len().write(out);
        for (key, value) in self {
            key.write(out);
            value.write(out);
        }
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let mut all = Self::new();
        for _ in 0..usize::read(bytes)? {
            all.insert(K::read(bytes)?, V::read(bytes)?);
        }
        Some(all)
    }
}

macro_rules! tuples {
    ($(($($part:ident)*))*) => {$(
        #[allow(non_snake_case, reason = "a value has the name of its type")]
        impl<$($part: Data),*> Data for ($($part,)*) {
            fn write(&self, out: &mut Vec<u8>) {
                let ($($part,)*) = self;
                $($part.write(out);)*
            }

            fn read(bytes: &mut &[u8]) -> Option<Self> {
                Some(($($part::read(bytes)?,)*))
            }
        }
    )*};
}
tuples!((A)(A B)(A B C)(A B C D)(A B C D E)(A B C D E F));

#[cfg(test)]
mod tests;
