//! Messages, timers, records, requests and replies without their types, so that the code which moves them around is
//! compiled only once.

use crate::cluster::variant_of;
use crate::encoding::Data;
use pillars_core::numbering::hash_of;
use std::any::{Any, type_name};
use std::fmt::{self, Debug};
use std::sync::Arc;

/// What messages, timers and records must be. Every type from `data!` is.
///
/// ```
/// # use pillars_protocol::tools::actor::*;
/// fn persist(record: impl Payload, cx: &mut Context<impl Actor>) {
///     cx.write(record);
///     cx.sync();
/// }
/// ```
pub trait Payload: Data + Clone + Debug + Send + Sync + 'static {}

impl<T: Data + Clone + Debug + Send + Sync + 'static> Payload for T {}

trait Erased: Any + Debug + Send + Sync {
    fn encode(&self, out: &mut Vec<u8>);
    fn type_name(&self) -> &str;

    fn variant(&self) -> u64 {
        0
    }
}

impl<T: Payload> Erased for T {
    fn encode(&self, out: &mut Vec<u8>) {
        self.write(out);
    }

    fn type_name(&self) -> &str {
        type_name::<T>()
    }

    fn variant(&self) -> u64 {
        variant_of(self)
    }
}

/// A value that has come from another process or from a file.
#[derive(Debug)]
struct Encoded {
    bytes: Vec<u8>,
    type_name: Option<String>,
}

impl Erased for Encoded {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.bytes);
    }

    fn type_name(&self) -> &str {
        self.type_name.as_deref().unwrap_or("value of an unknown type")
    }
}

/// A [`Payload`] of any type. Copies share it.
#[derive(Clone)]
pub struct Value(Arc<dyn Erased>);

impl Value {
    /// Wraps a payload.
    pub fn new<T: Payload>(payload: T) -> Self {
        Self(Arc::new(payload))
    }

    /// Wraps the bytes that [`Value::encode`] wrote. With a `type_name`, they can be read only as that type.
    pub fn encoded(bytes: Vec<u8>, type_name: Option<String>) -> Self {
        Self(Arc::new(Encoded { bytes, type_name }))
    }

    /// A copy of the payload, or `None` if it has another type.
    pub fn get<T: Payload>(&self) -> Option<T> {
        let any: &dyn Any = &*self.0;
        if let Some(payload) = any.downcast_ref::<T>() {
            return Some(payload.clone());
        }
        let encoded = any.downcast_ref::<Encoded>()?;
        let is_other = encoded.type_name.as_ref().is_some_and(|name| name != type_name::<T>());
        let mut bytes = &encoded.bytes[..];
        T::read(&mut bytes).filter(|_| bytes.is_empty() && !is_other)
    }

    /// A copy of a payload whose type the system guarantees.
    pub(crate) fn expect<T: Payload>(&self) -> T {
        self.get().unwrap_or_else(|| self.is_not(type_name::<T>()))
    }

    /// The same, without a copy if nobody else has the payload.
    pub(crate) fn unwrapped<T: Payload>(self) -> T {
        if !(&*self.0 as &dyn Any).is::<T>() {
            return self.expect();
        }
        let any: Arc<dyn Any + Send + Sync> = self.0;
        any.downcast().map_or_else(|_| unreachable!("it has this type"), Arc::unwrap_or_clone)
    }

    /// Calls a function with the payload, whose type the system guarantees.
    pub(crate) fn with<T: Payload, R>(&self, function: impl FnOnce(&T) -> R) -> R {
        match (&*self.0 as &dyn Any).downcast_ref() {
            Some(payload) => function(payload),
            None => function(&self.expect()),
        }
    }

    #[cold]
    fn is_not(&self, wanted: &str) -> ! {
        panic!("a {} cannot be read as a {}", short(self.type_name()), short(wanted))
    }

    /// Appends the encoded payload to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        self.0.encode(out);
    }

    /// The name of the payload's type.
    pub fn type_name(&self) -> &str {
        self.0.type_name()
    }

    /// A number for the variant of an enum.
    pub(crate) fn variant(&self) -> u64 {
        self.0.variant()
    }

    /// The `Debug` text on one line.
    pub(crate) fn line(&self) -> String {
        format!("{self:?}").replace('\n', " ").trim_end().to_owned()
    }

    /// The encoded payload.
    pub fn bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(64);
        self.encode(&mut bytes);
        bytes
    }

    /// A hash of the encoded payload.
    pub(crate) fn fingerprint(&self) -> u64 {
        hash_of(&self.bytes())
    }
}

impl Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The name of a type without the paths of its modules.
pub(crate) fn short(type_name: &str) -> String {
    let words = type_name.split_inclusive(|it: char| !it.is_alphanumeric() && !"_:".contains(it));
    words.map(|word| word.rsplit("::").next().unwrap_or(word)).collect()
}
