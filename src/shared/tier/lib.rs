//! The attributes that give a slow test its tier. They stand in place of `#[test]`.
//!
//! `cargo test` can leave out only an ignored test, and nextest can select tests only by their names. So a function `name`
//! becomes the ignored test `name::run` or `name::full_PART`.

use proc_macro::TokenStream;

/// A test that `.ci/run` runs, for every change.
#[proc_macro_attribute]
pub fn run(_: TokenStream, function: TokenStream) -> TokenStream {
    with_test(function, "run", ".ci/run")
}

/// A test that a part of `.ci/full` runs, as in `#[tier::full(kernel)]`.
#[proc_macro_attribute]
pub fn full(part: TokenStream, function: TokenStream) -> TokenStream {
    with_test(function, &format!("full_{part}"), &format!(".ci/full {part}"))
}

fn with_test(function: TokenStream, tier: &str, script: &str) -> TokenStream {
    let mut words = function.clone().into_iter().skip_while(|token| token.to_string() != "fn");
    let name = words.nth(1).expect("a tier belongs before a function");
    let test = format!(
        "mod {name} {{
            #[test]
            #[ignore = \"`{script}` runs it, and so does `-- --ignored`\"]
            fn {tier}() {{ super::{name}() }}
        }}"
    );
    function.into_iter().chain(test.parse::<TokenStream>().expect("this is valid Rust")).collect()
}
