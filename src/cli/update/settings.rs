//! Merges the metadata of a cell or a notebook, entry by entry. Each tag is an entry, and so is each field of an object.

use std::collections::BTreeMap;

use pillars_lecture::cell::VIEW;
use serde_json::{Value, json};

use super::cell::{canonical, short_hash};

/// A hash has this many digits for the entry's key, followed by those for its value.
const KEY_DIGITS: usize = 4;

/// The name of a field, and the tag or the inner field.
type Key<'a> = (&'a str, Option<&'a str>);

fn entries(metadata: &Value) -> BTreeMap<Key<'_>, &Value> {
    let mut entries = BTreeMap::new();
    for (name, value) in metadata.as_object().into_iter().flatten() {
        match value {
            Value::Array(tags) if name == "tags" => {
                entries.extend(
                    tags.iter().filter_map(|tag| Some(((&**name, Some(tag.as_str()?)), tag))),
                );
            }
            Value::Object(fields) => {
                entries.extend(fields.iter().map(|(field, it)| ((&**name, Some(&**field)), it)));
            }
            _ => _ = entries.insert((&**name, None), value),
        }
    }
    // JupyterLab's inspector writes an empty slide type.
    entries.retain(|_, value| **value != "");
    entries
}

fn key_hash(key: Key<'_>) -> String {
    short_hash(format!("{}/{}", key.0, key.1.unwrap_or_default()).as_bytes(), KEY_DIGITS)
}

fn entry_hash(key: Key<'_>, value: &Value) -> String {
    key_hash(key) + &short_hash(canonical(value).as_bytes(), 6)
}

pub fn hashes(metadata: &Value) -> Vec<String> {
    entries(metadata).into_iter().map(|(key, value)| entry_hash(key, value)).collect()
}

/// Whether the user has put something into the metadata, such as a tag or the text of a slide.
pub fn is_edited(base: &[String], ours: &Value) -> bool {
    let is_new = |(key, value): (Key<'_>, &Value)| {
        !VIEW.contains(&key.0) && !base.contains(&entry_hash(key, value))
    };
    entries(ours).into_iter().any(is_new)
}

/// Their metadata with our changes, and whether both sides have changed an entry. In that case ours wins.
pub fn merge(base: &[String], ours: &Value, theirs: &Value) -> (Value, bool) {
    let (our_entries, their_entries) = (entries(ours), entries(theirs));
    let was_there = |key| base.iter().any(|hash| hash.starts_with(&key_hash(key)));
    let is_as_base = |key, value: Option<&&Value>| match value {
        Some(value) => base.contains(&entry_hash(key, value)),
        None => !was_there(key),
    };

    let (mut merged, mut is_conflict) = (theirs.clone(), false);
    for &key in our_entries.keys().chain(their_entries.keys()) {
        let (our_value, their_value) = (our_entries.get(&key), their_entries.get(&key));
        if our_value != their_value && !is_as_base(key, our_value) {
            set(&mut merged, key, our_value.copied());
            is_conflict |= !VIEW.contains(&key.0) && !is_as_base(key, their_value);
        }
    }
    (merged, is_conflict)
}

fn set(metadata: &mut Value, key: Key<'_>, value: Option<&Value>) {
    let Some(fields) = metadata.as_object_mut() else { return };
    let Some(inner) = key.1 else {
        match value {
            Some(value) => _ = fields.insert(key.0.to_owned(), value.clone()),
            None => _ = fields.remove(key.0),
        }
        return;
    };

    let outer = fields.entry(key.0).or_insert(Value::Null);
    let is_empty = if key.0 == "tags" {
        let others = outer.as_array().into_iter().flatten().filter(|tag| *tag != inner);
        let tags: Vec<Value> = others.chain(value).cloned().collect();
        *outer = json!(tags);
        tags.is_empty()
    } else {
        let mut object = outer.as_object().cloned().unwrap_or_default();
        match value {
            Some(value) => _ = object.insert(inner.to_owned(), value.clone()),
            None => _ = object.remove(inner),
        }
        *outer = json!(object);
        object.is_empty()
    };
    if is_empty {
        fields.remove(key.0);
    }
}
