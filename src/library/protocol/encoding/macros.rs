//! The macros that implement `Data`.

/// Defines the structs and enums of a protocol: its nodes, messages and records. Such types can be
/// sent to other processes, written to disk and model checked. They are public and implement
/// `Clone`, `Debug` and `PartialEq`; derive anything else as usual.
///
/// ```
/// # use pillars_protocol::data;
/// data! {
///     #[derive(Default)]
///     struct State { term: u64, voted_for: Option<usize> }
///
///     enum Message { RequestVote { term: u64 }, Vote(u64), Timeout }
/// }
/// assert_eq!(State::default(), State { term: 0, voted_for: None });
/// ```
#[macro_export]
macro_rules! data {
    () => {};
    ($(#[$meta:meta])* $seen:vis struct $name:ident {
        $($(#[$about:meta])* $public:vis $field:ident: $type:ty),* $(,)?
    } $($rest:tt)*) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq)]
        pub struct $name { $($(#[$about])* pub $field: $type),* }
        $crate::encoded!(struct $name { $($field),* });
        $crate::data! { $($rest)* }
    };
    ($(#[$meta:meta])* $seen:vis struct $name:ident $(($($public:vis $type:ty),* $(,)?))?;
     $($rest:tt)*) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq)]
        pub struct $name $(($(pub $type),*))?;
        $crate::encoded!(struct $name $(($($type),*))?);
        $crate::data! { $($rest)* }
    };
    ($(#[$meta:meta])* $seen:vis enum $name:ident {
        $($(#[$about:meta])* $variant:ident
          $({ $($(#[$of_field:meta])* $field:ident: $type:ty),* $(,)? })?
          $(($($part:ty),* $(,)?))?),* $(,)?
    } $($rest:tt)*) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq)]
        pub enum $name {
            $($(#[$about])* $variant $({ $($(#[$of_field])* $field: $type),* })? $(($($part),*))?),*
        }
        $crate::encoded!(enum $name { $($variant $({ $($field),* })? $(($($part),*))?),* });
        $crate::data! { $($rest)* }
    };
    ($(#[$meta:meta])* $seen:vis type $name:ident = $type:ty; $($rest:tt)*) => {
        $(#[$meta])*
        pub type $name = $type;
        $crate::data! { $($rest)* }
    };
    // The other rules explain what is valid Rust. A typo matches none, so that the compiler points at it.
    ($(#[$meta:meta])* $seen:vis $kind:ident $name:ident < $($rest:tt)*) => {
        compile_error!(concat!(
            "data! takes no type parameters, but `", stringify!($name), "` has some; name the types themselves"
        ));
    };
    ($(#[$meta:meta])* $seen:vis enum $name:ident {
        $($(#[$about:meta])* $variant:ident $(= $value:expr)?),* $(,)?
    } $($rest:tt)*) => {
        compile_error!(concat!(
            "data! takes no discriminants, but `", stringify!($name), "` has some; delete each `=` and its number"
        ));
    };
    ($(#[$meta:meta])* $seen:vis fn $($rest:tt)*) => { $crate::data!(@outside "functions"); };
    ($(#[$meta:meta])* $seen:vis const $($rest:tt)*) => { $crate::data!(@outside "constants"); };
    ($(#[$meta:meta])* impl $($rest:tt)*) => { $crate::data!(@outside "impl blocks"); };
    (@outside $items:literal) => {
        compile_error!(concat!("data! takes structs, enums and type aliases; put ", $items, " outside it"));
    };
}

/// Implements `Data` for a type that exists, given the names of its fields and variants.
/// `read` is inline so that it is compiled only if it is used, which it is not for most nodes.
#[doc(hidden)]
#[macro_export]
macro_rules! encoded {
    (struct $name:ident $($fields:tt)?) => {
        #[allow(unused_variables, irrefutable_let_patterns, reason = "a struct may have no fields")]
        impl $crate::encoding::Data for $name {
            fn write(&self, out: &mut ::std::vec::Vec<u8>) {
                $crate::encoded!(@write self out [Self] $($fields)?);
            }

            #[inline]
            fn read(bytes: &mut &[u8]) -> ::std::option::Option<Self> {
                ::std::option::Option::Some($crate::encoded!(@read bytes [Self] $($fields)?))
            }
        }
    };
    (enum $name:ident { $($variant:ident $({ $($field:tt)* })? $(($($part:tt)*))?),* }) => {
        const _: () = {
            #[allow(dead_code, non_camel_case_types, reason = "it numbers the variants")]
            enum __Variant { $($variant),* }
            $(assert!((__Variant::$variant as usize) < 256, "an enum may have 256 variants");)*

            #[allow(unreachable_code, unused_variables, irrefutable_let_patterns, reason = "an enum may have few variants")]
            impl $crate::encoding::Data for $name {
                const VARIANTS: &'static [&'static str] = &[$(stringify!($variant)),*];

                fn write(&self, out: &mut ::std::vec::Vec<u8>) {
                    out.push(match *self { $(Self::$variant { .. } => __Variant::$variant as u8),* });
                    $($crate::encoded!(@write self out [Self::$variant] $({ $($field)* })? $(($($part)*))?);)*
                }

                #[inline]
                fn read(bytes: &mut &[u8]) -> ::std::option::Option<Self> {
                    let number = <u8 as $crate::encoding::Data>::read(bytes)?;
                    $(if number == __Variant::$variant as u8 {
                        return ::std::option::Option::Some(
                            $crate::encoded!(@read bytes [Self::$variant] $({ $($field)* })? $(($($part)*))?)
                        );
                    })*
                    ::std::option::Option::None
                }
            }
        };
    };
    (@write $it:tt $out:ident $path:tt) => {};
    (@write $it:tt $out:ident [$($path:tt)*] { $($field:ident),* }) => {
        if let $($path)* { $(ref $field),* } = *$it {
            $($crate::encoding::Data::write($field, $out);)*
        }
    };
    // Each expansion of this rule makes a new variable, although all are called `part`.
    (@write $it:tt $out:ident $path:tt ($first:ty $(, $type:ty)*) $($parts:ident)*) => {
        $crate::encoded!(@write $it $out $path ($($type),*) $($parts)* part)
    };
    (@write $it:tt $out:ident [$($path:tt)*] () $($parts:ident)*) => {
        if let $($path)* ($(ref $parts),*) = *$it {
            $($crate::encoding::Data::write($parts, $out);)*
        }
    };
    (@read $bytes:ident [$($path:tt)*]) => { $($path)* };
    (@read $bytes:ident [$($path:tt)*] { $($field:ident),* }) => {
        $($path)* { $($field: $crate::encoding::Data::read($bytes)?),* }
    };
    (@read $bytes:ident [$($path:tt)*] ($($type:ty),*)) => {
        $($path)* ($(<$type as $crate::encoding::Data>::read($bytes)?),*)
    };
}
