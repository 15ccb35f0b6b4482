//! Signatures of messages: HMAC, with the hash that the connection file names.

use crate::error::WireError;
use bytes::Bytes;
use hmac::{Hmac, KeyInit, Mac};
use sha2::{Sha224, Sha256, Sha384, Sha512};

/// The four parts of a message that are signed.
pub type Parts<'a> = [&'a Bytes; 4];

/// Signs with a key.
pub trait Signer: Send {
    /// The signature of these parts.
    fn sign(&self, parts: Parts) -> Vec<u8>;

    /// Whether `signature` is valid for these parts. The comparison takes constant time.
    fn is_right(&self, parts: Parts, signature: &[u8]) -> bool;
}

impl<M: Mac + Clone + Send> Signer for M {
    fn sign(&self, parts: Parts) -> Vec<u8> {
        of(self, parts).finalize().into_bytes().to_vec()
    }

    fn is_right(&self, parts: Parts, signature: &[u8]) -> bool {
        of(self, parts).verify_slice(signature).is_ok()
    }
}

fn of<M: Mac + Clone>(key: &M, parts: Parts) -> M {
    let mut mac = key.clone();
    parts.into_iter().for_each(|part| mac.update(part));
    mac
}

/// The signer for a connection's key and signature scheme.
pub fn signer(key: &str, scheme: &str) -> Result<Box<dyn Signer>, WireError> {
    fn with<M: Mac + KeyInit + Clone + Send + 'static>(
        key: &str,
    ) -> Result<Box<dyn Signer>, WireError> {
        Ok(Box::new(<M as KeyInit>::new_from_slice(key.as_bytes()).map_err(|_| WireError::Key)?))
    }
    match scheme {
        "" | "hmac-sha256" => with::<Hmac<Sha256>>(key),
        "hmac-sha224" => with::<Hmac<Sha224>>(key),
        "hmac-sha384" => with::<Hmac<Sha384>>(key),
        "hmac-sha512" => with::<Hmac<Sha512>>(key),
        other => Err(WireError::Scheme(other.to_owned())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The second test vector of RFC 4231.
    #[test]
    fn signatures_are_those_of_the_standard() {
        let parts = ["what do ya", " want ", "for ", "nothing?"].map(Bytes::from);
        for (scheme, begin, length) in [
            ("", "5bdcc146bf60754e", 32),
            ("hmac-sha224", "a30e01098bc6dbbf", 28),
            ("hmac-sha384", "af45d2e376484031", 48),
            ("hmac-sha512", "164b7a7bfcf819e2", 64),
        ] {
            let signature = signer("Jefe", scheme).unwrap().sign(parts.each_ref());
            let hex = hex::encode(&signature);
            assert!(hex.starts_with(begin) && signature.len() == length, "{scheme}: {hex}");
        }
        assert!(signer("Jefe", "hmac-md5").is_err());
    }
}
