//! The logs of Maelstrom: the form on its console, and operations with keys.

use pillars_models::tools::consistency::{KeyValueHistory, RegisterHistory};

#[test]
fn the_consoles_form_reads_like_a_log_file() {
    let line =
        |thread: &str, said: &str| format!("INFO [2026-01-05 09:00:00,001] {thread} - {said}\r\n");
    let log = [
        line("jepsen test runner", "jepsen.core Running test: a - b"),
        " {:concurrency 2}\r\n".to_owned(),
        line("jepsen node n1", "maelstrom.db Setting up n1"),
        line("jepsen worker 0", "jepsen.util 0\t:invoke\t:write\t[7 1]"),
        line("jepsen worker nemesis", "jepsen.util :nemesis\t:info\t:start-partition\t:one"),
        line("jepsen worker 0", "jepsen.util 0\t:ok\t:write\t[7 1]"),
        line("jepsen worker 1", "jepsen.util 1\t:invoke\t:read\t[7 nil]"),
        line(
            "jepsen worker 1",
            "jepsen.print 1\t:fail\t:read\t[7 nil]\t[:unavailable \"a.b: no\"]",
        ),
    ];
    let history = KeyValueHistory::from_log(&log.concat()).unwrap();
    assert_eq!((history.len(), history.notes().len()), (2, 1));
    assert!(history.operations()[0].reply().is_some() && history.operations()[1].has_failed());

    let cut = log.concat() + &line("jepsen worker 0", "jepsen.util 0\t:inv");
    assert_eq!(KeyValueHistory::from_log(&cut).unwrap_err().line, 9);
}

#[test]
fn an_error_names_the_type_that_reads_the_history() {
    for log in [
        "0 :invoke :write [7 1]\n",
        "0 :invoke :cas [7 [1 2]]\n",
        "0 :invoke :read [7 nil]\n0 :ok :read [7 1]\n",
    ] {
        assert!(RegisterHistory::from_log(log).unwrap_err().problem.contains("`KeyValueHistory`"));
        assert!(KeyValueHistory::from_log(log).is_ok());
    }
    let error = KeyValueHistory::from_log("0 :invoke :write 1\n").unwrap_err();
    assert!(error.problem.contains("`RegisterHistory`"));
}
