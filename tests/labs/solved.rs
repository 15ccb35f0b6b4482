//! Correct solutions of other designs pass too, and the handouts show what is saved.

use super::{here, printed, seeds, workplace};
use crate::common::{pillars, shown};

/// A cell that fails unless `solution` gets all points with each seed.
pub fn passes() -> String {
    format!(
        r#"for seed in 1..={} {{
            let report = solution().seed(seed).judge();
            assert!(report.points() == 100, "seed {{seed}}: {{report}}");
            println!("{{}} runs", report.runs());
        }}"#,
        seeds()
    )
}

#[tier::full(grading)]
fn solutions_of_other_designs_pass() {
    for name in ["chain", "multi_paxos", "configurations", "coordinator"] {
        let said = printed(&workplace(name), &[&format!(":load {name}.rs"), &passes()]);
        assert_eq!(said.matches(" runs").count() as u64, seeds(), "{name}");
    }
}

#[tier::full(grading)]
fn the_handouts_show_what_is_saved() {
    let ran = pillars().arg("check").arg(here().join("../../notebooks/labs")).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
}

#[tier::full(grading)]
fn a_solution_survives_a_kill_in_real_processes_only_with_its_sync() {
    let folder = workplace("real");
    let source = std::fs::read_to_string(folder.join("key_value.rs")).unwrap();
    std::fs::write(folder.join("hasty.rs"), source.replace("cx.sync();", "")).unwrap();
    let run = r#"let test = solution().run(&[4]);
        println!("{} {} {}", test.holds(), test.answered() > 10, test.longest_wait() > 900.0);"#;
    let said = printed(&folder, &[":load key_value.rs", run, ":load hasty.rs", run]);
    assert_eq!(said, "true true true\nfalse true true\n");
}
