//! Whether the layout of a generic type may depend on an associated item of its argument.

use crate::parse::has_word;

/// Generic types that hold their arguments and nothing that a trait derives from them.
const CONTAINERS: &str = "Arc BTreeMap BTreeSet BinaryHeap Box Cell HashMap HashSet LazyCell LazyLock Mutex OnceCell OnceLock \
    Option Rc Receiver RefCell Result RwLock Sender Vec VecDeque Weak";

/// Whether a text has another generic type than a standard container.
pub fn may_project(text: &str) -> bool {
    text.match_indices('<').any(|(at, _)| {
        let before = text[..at].trim_end_matches([' ', ':']);
        let name =
            before.rsplit(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default();
        !name.is_empty() && !has_word(CONTAINERS, name)
    })
}
