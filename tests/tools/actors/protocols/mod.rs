//! ABD, single-decree Paxos and two-phase commit as a reader writes them in cells. Each text is compiled once as it is,
//! and once for each mistake.

macro_rules! variant {
    ($name:ident, $text:literal, syncs: $syncs:literal, writes_back: $writes_back:literal) => {
        #[allow(dead_code, unused_imports, reason = "not every text uses everything")]
        pub mod $name {
            use pillars_models::data;
            use pillars_models::tools::{actor::*, cluster::*, consistency::*, fuzz::*};
            use pillars_models::truth::paxos::{ConsensusCall, ConsensusReply, ConsensusSpec};
            use std::collections::{BTreeMap, BTreeSet};

            fn persist(record: impl Payload, cx: &mut Context<impl Actor>) {
                cx.write(record);
                if $syncs {
                    cx.sync();
                }
            }

            const fn writes_back() -> bool {
                $writes_back
            }

            include!($text);
        }
    };
}

variant!(abd, "abd.rs", syncs: true, writes_back: true);
variant!(abd_without_sync, "abd.rs", syncs: false, writes_back: true);
variant!(abd_without_write_back, "abd.rs", syncs: true, writes_back: false);
variant!(paxos, "paxos.rs", syncs: true, writes_back: true);
variant!(paxos_without_sync, "paxos.rs", syncs: false, writes_back: true);
variant!(commit, "commit.rs", syncs: true, writes_back: true);
variant!(commit_without_sync, "commit.rs", syncs: false, writes_back: true);

#[test]
fn the_chapter_shows_these_texts() {
    let chapter = include_str!("../../../../notebooks/08d-your-own-protocol.ipynb");
    let texts = [("abd", include_str!("abd.rs")), ("two_phase", include_str!("commit.rs"))];
    for (name, text) in texts {
        let text = text.trim_end().replace("pub fn system", &format!("fn {name}"));
        // The chapter has a text in several cells, and each line of a cell as a JSON string on a line of its own.
        for paragraph in text.split("\n\n") {
            let lines: Vec<_> =
                paragraph.split_inclusive('\n').map(|it| format!("    {it:?}")).collect();
            let lines = lines.join(",\n");
            assert!(
                chapter.contains(lines.trim_end_matches('"')),
                "the chapter lacks: {paragraph}"
            );
        }
    }
}
