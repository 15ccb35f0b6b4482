//! The connection file, in which a launcher tells the kernel where to listen and how to sign.

use crate::error::StartError;
use crate::wire::Object;
use jupyter_protocol::ConnectionInfo;
use serde_json::Value;
use std::path::Path;

/// The protocol's defaults for the fields that older clients leave out.
const DEFAULTS: [(&str, &str); 4] =
    [("ip", "127.0.0.1"), ("transport", "tcp"), ("key", ""), ("signature_scheme", "hmac-sha256")];

/// The fields by which a launcher asks for encrypted sockets, which the socket library does not have.
const ENCRYPTION_KEYS: [&str; 2] = ["curve_publickey", "curve_secretkey"];

/// Reads a connection file.
pub fn read_connection(path: &Path) -> Result<ConnectionInfo, StartError> {
    let text = std::fs::read_to_string(path)
        .map_err(|source| StartError::Unreadable { path: path.to_owned(), source })?;
    let malformed = |source| StartError::Malformed { path: path.to_owned(), source };
    let mut info: Object = serde_json::from_str(&text).map_err(malformed)?;

    let is_given = |field: &&str| info.get(*field).is_some_and(|key| !key.is_null() && key != "");
    if ENCRYPTION_KEYS.iter().any(is_given) {
        return Err(StartError::Encrypted(path.to_owned()));
    }

    for (field, default) in DEFAULTS {
        info.entry(field).or_insert_with(|| default.into());
    }
    serde_json::from_value(Value::Object(info)).map_err(malformed)
}
