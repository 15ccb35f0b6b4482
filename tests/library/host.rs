//! What linking the library does to a program. `.ci/full library` also runs this with the feature `notebook`.

use std::hash::{BuildHasher, RandomState};
use std::process::Command;

#[test]
#[cfg(target_os = "linux")]
fn only_the_feature_notebook_fixes_the_keys_of_hash_maps() {
    if std::env::var_os("PRINT_A_HASH").is_some() {
        return eprint!("{}", RandomState::new().hash_one(1));
    }

    let hash_in_a_new_process = || {
        let mut again = Command::new(std::env::current_exe().unwrap());
        again.args(["--exact", "--nocapture", std::thread::current().name().unwrap()]);
        let printed = again.env("PRINT_A_HASH", "1").output().unwrap().stderr;
        String::from_utf8(printed).unwrap().parse::<u64>().unwrap()
    };
    assert_eq!(hash_in_a_new_process() == hash_in_a_new_process(), cfg!(feature = "notebook"));
}
