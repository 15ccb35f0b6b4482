//! Histories from files: Jepsen's logs and EDN, whole, cut, and wrong.

use pillars_models::tools::consistency::{
    ConsistencyChecker, CounterCall, CounterReply, CounterSpec, EventKind, History,
    KeyValueHistory, KeyValueSpec, QueueCall, QueueReply, QueueSpec, RegisterCall, RegisterHistory,
    RegisterSpec, SetCall, SetReply, SetSpec,
};
use std::path::PathBuf;

/// The thirty histories of etcd that chapter 5a reads.
const ETCD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../notebooks/data/histories");
/// Those that are not linearizable, according to the independent checker beside them.
const VIOLATIONS: [usize; 9] = [10, 11, 12, 13, 14, 15, 17, 18, 19];
/// A history in which reads and updates time out.
const WITH_TIMEOUTS: usize = 20;

fn etcd(number: usize) -> String {
    std::fs::read_to_string(format!("{ETCD}/etcd-{number:02}.log")).unwrap()
}

#[test]
fn a_log_with_all_that_there_is() {
    let text = "\
2014-06-07 12:00:00,123{GMT}\tINFO\t[worker 0] jepsen.core: Worker 0 starting
INFO  jepsen.os.debian - :n3 setting up debian
WARN jepsen.core - Process 3 indeterminate
java.net.SocketTimeoutException: is told by ERROR app.client - it
Caused by: nobody
\tat clojure.core$eval.invoke(core.clj:2852)
\t... 12 more

INFO  jepsen.util - Waiting for the cluster
INFO  jepsen.util - 0\t:invoke\t:write\t3
INFO  jepsen.util - :nemesis\t:info\t:start\t\"Cut off [n1 n2]\"
INFO [2014-06-07] jepsen.util - 1 :invoke :read nil
INFO  jepsen.util: 0 :ok :write 3
INFO  jepsen.util - 1\t:fail\t:read\t:timed-out
INFO  jepsen.util - 1\t:invoke\t:cas\t[3 4]
INFO  jepsen.util - 0\t:invoke\t:cas\t[9 4]
INFO  jepsen.util - 1\t:info\t:cas\t:timed-out\tno reply: 5000 ms
INFO  jepsen.util - 0\t:fail\t:cas\t[9 4]
INFO  jepsen.util - 1\t:invoke\t:read\tnil
INFO  jepsen.util - 0\t:invoke\t:cas\t[0 1]
INFO  jepsen.util - 0\t:fail\t:cas\t[0 1]\t:connection-refused
";
    let history = RegisterHistory::from_log(text).unwrap();
    let found: Vec<String> = history.operations().iter().map(|it| it.to_string()).collect();
    let expected = [
        "process 0: write 3 [10, 13]",
        "process 1: read failed [12, 14]",
        "process 1: cas 3 4 ? [15, ∞)",
        "process 0: cas 9 4 failed [16, 18]",
        "process 1: read ? [19, ∞)",
        "process 0: cas 0 1 failed [20, 21]",
    ];
    assert_eq!(found, expected);
    assert_eq!(history.notes(), [(11.0, "nemesis start".to_owned())]);
}

#[test]
fn what_is_no_log() {
    let line = "INFO  jepsen.util - ";
    let begun = format!("{line}0\t:invoke\t:write\t3\n");
    let cases = [
        (format!("{begun}{line}0 :o"), 2, "there is no function: the text ends where a value"),
        (format!("{begun}{line}"), 2, "there is no process: the text ends"),
        (format!("{begun}INFO  jepsen.ut"), 2, "this is not a line of a Jepsen log; expected"),
        (
            format!("{begun}what is this?\n{begun}"),
            2,
            "this is not a line of a Jepsen log; expected",
        ),
        (format!("{begun}{line}0 :okay :write 3"), 2, "there is no :okay; expected :invoke"),
        (
            format!("{begun}{line}0 :ok :write 4"),
            2,
            "it does not match the open operation of process 0, write 3",
        ),
        (
            format!("{begun}{line}0 :info :cas :timed-out"),
            2,
            "it does not match the open operation",
        ),
        (format!("{begun}{line}1 :ok :write 3"), 2, "process 1 has no open operation to end at 2"),
        (
            format!("{begun}{line}0 :invoke :read nil"),
            2,
            "process 0 invokes read at 2 while its write 3, invoked at 1, is still open",
        ),
        (
            format!("{line}0 :invoke :enqueue 3"),
            1,
            "this operation is unknown; expected :read with nil",
        ),
        (format!("{line}0 :invoke :cas [1"), 1, "there is no value: the closing ] is missing"),
        (format!("{line}0 :invoke :cas [1 2 3]"), 1, "this operation is unknown"),
        (format!("{line}0 :invoke :write 3 4"), 1, "there is more text after the value"),
        (format!("{line}0 invoke :write 3"), 1, "the type and the function must be keywords"),
        (
            format!("{line}-1 :invoke :write 3"),
            1,
            "the process must be a number from 0 on, or :nemesis",
        ),
        (
            format!("{line}1 :invoke :read nil\n\n{line}1 :ok :read [4]"),
            3,
            "this value is not a reply to read; expected",
        ),
    ];
    for (text, number, problem) in cases {
        let error = RegisterHistory::from_log(&text).unwrap_err();
        assert!(error.problem.starts_with(problem), "{error}");
        assert_eq!(error.line, number, "{error}");
        assert!(error.to_string().starts_with(&format!("line {number}: \"")), "{error}");
    }
}

#[test]
fn a_log_that_was_cut() {
    let text = etcd(WITH_TIMEOUTS);
    let whole = RegisterHistory::from_log(&text).unwrap();
    let file = temporary("cut.log");
    let mut refused = 0;
    for end in 0..text.len() {
        let lines = text[..end].lines().count();
        let found = RegisterHistory::from_log(&text[..end]);
        match &found {
            Ok(history) => assert!(history.events().len() <= lines),
            Err(error) => assert_eq!(error.line, lines, "{error}"),
        }
        refused += usize::from(found.is_err());
        // At the end of a line nobody can tell; within one the file is refused.
        if end % 97 == 0 || text[..end].ends_with('\n') {
            std::fs::write(&file, &text[..end]).unwrap();
            let found = RegisterHistory::open(&file);
            if end == 0 {
                assert!(found.unwrap_err().problem.starts_with("there is no operation"));
            } else if text[..end].ends_with('\n') {
                assert_eq!(found.unwrap(), whole.prefix(lines));
            } else {
                let error = found.unwrap_err().to_string();
                assert!(error.contains("cut.log, line"), "{error}");
                assert!(error.contains("the file ends in the middle of this line"), "{error}");
            }
        }
    }
    std::fs::remove_file(&file).unwrap();
    assert!(refused > text.len() * 8 / 10, "{refused} of {}", text.len());
    let error = RegisterHistory::open("no/such/file.log").unwrap_err().to_string();
    assert!(error.starts_with("no/such/file.log: the file cannot be read: "), "{error}");
}

/// Opens a file with this name and text.
fn opened(name: &str, text: &str) -> Result<RegisterHistory, String> {
    let file = temporary(name);
    std::fs::write(&file, text).unwrap();
    let history = RegisterHistory::open(&file);
    std::fs::remove_file(&file).unwrap();
    history.map_err(|error| error.to_string())
}

const STALE_READ: [[&str; 4]; 4] = [
    ["0", "invoke", "write", "1"],
    ["0", "ok", "write", "1"],
    ["1", "invoke", "read", "nil"],
    ["1", "ok", "read", "nil"],
];

fn as_log(prefix: &str) -> String {
    STALE_READ
        .map(|[process, kind, f, value]| format!("{prefix}{process}\t:{kind}\t:{f}\t{value}\n"))
        .concat()
}

fn as_maps(prefix: &str, name: &str) -> String {
    let map = |[process, kind, f, value]: [&str; 4]| {
        let process = name.replace('_', process);
        format!("{prefix}{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n")
    };
    STALE_READ.map(map).concat()
}

#[test]
fn a_stale_read_is_found_however_it_was_saved() {
    let logger = |name| format!("2026-03-02 10:00:00,000{{GMT}}\tINFO\t[jepsen worker 0] {name}: ");
    let (core, log) = (logger("jepsen.core"), as_log(&logger("jepsen.print")));
    let whole = format!(
        "{core}Running test:\n{{:concurrency 5\n :nodes [\"n1\"]}}\n\n{log}{core}{{:valid? false,\n :op\n \
         {{:process 1, :type :ok, :f :read, :value nil}}}}\n\nAnalysis invalid!\n"
    );
    let files = [
        ("old.log", as_log(&logger("jepsen.util"))),
        ("renamed.log", as_log(&logger("jepsen.history.log"))),
        ("history.txt", as_log("")),
        ("windows.txt", format!("\u{feff}{}", as_log("").replace('\n', "\r\n"))),
        ("whole.log", whole),
        ("new.log", log),
        ("HISTORY.EDN", format!("; a comment\n{}", as_maps("", "_"))),
        ("edn.txt", format!("\u{feff}[{}]", as_maps("", "_"))),
    ];
    for (name, text) in files {
        let history = opened(name, &text).unwrap();
        let verdict = ConsistencyChecker::new().check(&RegisterSpec, &history);
        assert!(history.len() == 2 && verdict.is_violation(), "{name}");
    }
}

#[test]
fn a_file_whose_operations_cannot_be_read_is_refused() {
    let other = "INFO org.apache.Node: ";
    let files = [
        (format!("{other}starting\n{other}stopping\n"), "there is no operation"),
        ("[]\n".to_owned(), "this is not a line of a Jepsen log"),
        ("{:process :nemesis :type :info :f :start}".to_owned(), "there is no operation"),
        (as_maps("", "\"_\""), "the client has the name 0"),
        (as_maps("", ":client-_"), "the client has the name client-0"),
        (as_log("INFO jepsen.util - client"), "the client has the name client0"),
        (as_maps(other, "_"), "this looks like an event"),
        (as_log("") + other + "starting\n" + &as_log("worker "), "this looks like an event"),
        (r#"[{"process": 0, "type": "invoke"}]"#.to_owned(), "this is JSON, which is not read"),
    ];
    for (text, problem) in files {
        let error = opened("refused", &text).unwrap_err();
        assert!(error.contains(problem), "{text}: {error}");
    }
}

#[test]
fn a_file_beyond_the_limit_is_refused_unread() {
    let file = temporary("huge.edn");
    std::fs::File::create(&file).unwrap().set_len(400_000_001).unwrap();
    let error = RegisterHistory::open(&file).unwrap_err();
    std::fs::remove_file(&file).unwrap();
    assert!(error.problem.starts_with("the file has more than 400 MB"), "{error}");
}

#[test]
fn a_history_without_an_answer_proves_nothing() {
    let check = |history: &RegisterHistory| ConsistencyChecker::new().check(&RegisterSpec, history);
    let text = "0 :invoke :write 1\n0 :info :write 1\n1 :invoke :read nil\n1 :fail :read nil\n";
    let history = RegisterHistory::from_log(text).unwrap();
    let explained = check(&history).explain(&history);
    assert_eq!(explained, "The history proves nothing: of its 2 operations, none was answered");
    let answered = format!("{text}1 :invoke :read nil\n1 :ok :read nil\n");
    assert!(!check(&RegisterHistory::from_log(&answered).unwrap()).proves_nothing());
}

#[test]
fn times_are_printed_without_the_error_of_arithmetic() {
    let mut history = RegisterHistory::new();
    history.invoke(0, RegisterCall::Read, 0.1 + 0.2).fails(0, 1_700_000_000.123_001);
    assert_eq!(
        history.operations()[0].to_string(),
        "process 0: read failed [0.3, 1700000000.123001]"
    );
}

fn temporary(name: &str) -> PathBuf {
    std::env::temp_dir().join(format!("pillars-{}-{name}", std::process::id()))
}

/// A history in EDN, a map a line, with times in nanoseconds.
fn edn(history: &RegisterHistory) -> String {
    let mut text = String::new();
    for (number, event) in history.events().iter().enumerate() {
        let operation = &history.operations()[event.operation];
        let kind = match event.kind {
            EventKind::Invoked => "invoke",
            EventKind::TimedOut => "info",
            EventKind::Failed => "fail",
            EventKind::Returned => "ok",
        };
        let (function, value) = match (operation.call, operation.reply()) {
            (RegisterCall::Write(value), _) => ("write", value.to_string()),
            (RegisterCall::CompareAndSet(from, to), _) => ("cas", format!("[{from} {to}]")),
            (RegisterCall::Read, Some(reply)) if kind == "ok" => ("read", reply.to_string()),
            (RegisterCall::Read, _) => ("read", "nil".to_owned()),
        };
        let (process, time) = (operation.process, event.at * 1e9);
        text += &format!(
            "{{:process {process}, :type :{kind}, :f :{function}, :value {value}, :time {time}, \
             :index {number}}}\n"
        );
    }
    text
}

#[test]
fn etcd_in_edn() {
    for number in 0..30 {
        let log = RegisterHistory::from_log(&etcd(number)).unwrap();
        let lines = edn(&log);
        let read = RegisterHistory::from_edn(&lines).unwrap();
        assert_eq!(read, log, "etcd {number}");
        for (open, close) in [("[", "]"), (" (", ") ; that is all")] {
            let bracketed = format!("{open}{lines}{close}");
            assert_eq!(RegisterHistory::from_edn(&bracketed).unwrap(), read);
        }
        let tagged = lines.replace("{:process", "#jepsen.history.Op{:process");
        assert_eq!(RegisterHistory::from_edn(&tagged).unwrap(), read);
        let verdict = ConsistencyChecker::new().check(&RegisterSpec, &read);
        assert_eq!(verdict.is_linearizable(), !VIOLATIONS.contains(&number), "etcd {number}");
    }
}

#[test]
fn edn_that_was_cut() {
    let lines = edn(&RegisterHistory::from_log(&etcd(WITH_TIMEOUTS)).unwrap());
    let lines = &lines[..lines.len().min(6000)];
    let lines = &lines[..lines.rfind('\n').unwrap() + 1];
    let vector = format!("[{lines}]");
    for end in 0..lines.len() {
        let cut = &lines[..end];
        let between = cut.matches('{').count() == cut.matches('}').count();
        let found = RegisterHistory::from_edn(cut);
        assert_eq!(found.is_ok(), between && end > 0, "{cut}");
        let found = RegisterHistory::from_edn(&vector[..end + 1]).unwrap_err();
        assert!(found.line >= 1 && found.line <= cut.lines().count().max(1), "{found}");
    }
    let error = RegisterHistory::from_edn(&vector[..vector.len() - 1]).unwrap_err();
    assert_eq!(error.problem, "the history lacks its closing ]");
}

#[test]
fn what_is_no_history_in_edn() {
    let begun = "{:process 0, :type :invoke, :f :write, :value 3}\n";
    let cases = [
        ("{:process 0 :type :ok}".to_owned(), "the event has no :f; expected a map as in"),
        ("7".to_owned(), "the event has no :process; expected a map"),
        (
            format!("{begun}{{:process 0 :type :ok :f :write :value 4}}"),
            "it does not match the open operation",
        ),
        (format!("{begun}{begun}"), "process 0 invokes write 3 at 2 while its write 3"),
        (format!("[{begun}] {begun}"), "there is more text after the end of the history"),
        (
            format!("{begun}{{:process 1 :type :invoke :f :read :time 5}}"),
            "some events have a :time and some do not",
        ),
        (
            "{:process 0 :type :invoke :f :txn :value [[:r 1 nil]]}".to_owned(),
            "this operation is unknown",
        ),
    ];
    for (text, problem) in cases {
        let error = RegisterHistory::from_edn(&text).unwrap_err();
        assert!(error.problem.starts_with(problem), "{error}");
    }
}

#[test]
fn other_objects_in_edn() {
    let event = |process: usize, kind: &str, function: &str, value: &str| {
        format!("{{:process {process} :type :{kind} :f :{function} :value {value}}}")
    };
    let both = |function: &str, asked: &str, answered: &str| {
        event(0, "invoke", function, asked) + &event(0, "ok", function, answered)
    };
    let store = both("write", "[7 1]", "[7 1]")
        + &both("cas", "[7 [1 2]]", "[7 [1 2]]")
        + &both("read", "[7 nil]", "[7 2]")
        + &both("read", "[8 nil]", "[8 nil]")
        + "{:process :nemesis :type :info :f :start :value [:isolated {\"n1\" #{\"n2\"}}]}";
    let store = KeyValueHistory::from_edn(&store).unwrap();
    assert_eq!((store.len(), store.notes().len()), (4, 1));
    assert!(ConsistencyChecker::new().check(&KeyValueSpec, &store).is_linearizable());
    let counter = both("add", "2", "2") + &both("read", "nil", "2");
    let counter: History<CounterCall, CounterReply> = History::from_edn(&counter).unwrap();
    assert!(ConsistencyChecker::new().check(&CounterSpec, &counter).is_linearizable());
    let set = both("add", "2", "2") + &both("add", "1", "1") + &both("read", "nil", "#{1 2}");
    let set: History<SetCall, SetReply> = History::from_edn(&set).unwrap();
    assert!(ConsistencyChecker::new().check(&SetSpec, &set).is_linearizable());
    assert_eq!(set.operations()[2].label(), "read → {1 2}");
    let queue =
        both("enqueue", "2", "2") + &both("dequeue", "nil", "2") + &both("dequeue", "nil", "nil");
    let queue: History<QueueCall, QueueReply> = History::from_edn(&queue).unwrap();
    assert!(ConsistencyChecker::new().check(&QueueSpec, &queue).is_linearizable());
    let wrong = both("read", "[7 nil]", "[8 1]");
    let error = KeyValueHistory::from_edn(&wrong).unwrap_err();
    assert!(error.problem.contains("the open operation of process 0, read k7"), "{error}");
}

/// Events of a register in EDN: the process, the type with the function and the value, and the time.
fn stamped(events: &[(&str, &str, i64)]) -> Vec<String> {
    let line = |&(process, event, time): &(&str, &str, i64)| {
        format!("{{:process {process} :type {event} :time {time}}}\n")
    };
    events.iter().map(line).collect()
}

fn indexed(lines: &[String]) -> Vec<String> {
    let line = |(index, line): (usize, &String)| line.replace('}', &format!(" :index {index}}}"));
    lines.iter().enumerate().map(line).collect()
}

fn is_linearizable(lines: &[String]) -> Result<bool, String> {
    let history = RegisterHistory::from_edn(&lines.concat()).map_err(|error| error.to_string())?;
    Ok(ConsistencyChecker::new().check(&RegisterSpec, &history).is_linearizable())
}

const WRITES: &str = ":invoke :f :write :value 1";
const WROTE: &str = ":ok :f :write :value 1";
const READS: &str = ":invoke :f :read";
const READ_NIL: &str = ":ok :f :read :value nil";

#[test]
fn the_order_of_the_lines_decides_and_not_the_stamps() {
    let verdict = |events: &[_]| is_linearizable(&stamped(events)).unwrap();
    // The read begins after the write has ended, although its stamp is earlier or the same.
    for begins in [150, 200] {
        let stale =
            [("0", WRITES, 100), ("0", WROTE, 200), ("1", READS, begins), ("1", READ_NIL, 300)];
        assert!(!verdict(&stale));
    }
    // The read overlaps the write, although its stamp is later.
    assert!(verdict(&[
        ("0", WRITES, 100),
        ("1", READS, 250),
        ("0", WROTE, 200),
        ("1", READ_NIL, 300)
    ]));
    // A completion has an earlier stamp than its invocation.
    assert!(!verdict(&[
        ("0", WRITES, 100),
        ("0", WROTE, 99),
        ("1", READS, 200),
        ("1", READ_NIL, 300)
    ]));
    // Two invocations, two completions and the nemesis may be far out of order.
    let second = 1_000_000_000;
    assert!(verdict(&[
        (":nemesis", ":info :f :start", 99 * second),
        ("0", WRITES, 5 * second),
        ("1", READS, second),
        ("0", WROTE, 9 * second),
        ("1", READ_NIL, 6 * second),
    ]));
}

#[test]
fn lines_in_another_order_are_refused_unless_they_are_numbered() {
    let second = 1_000_000_000;
    let by_process = [("0", WRITES, 30), ("0", WROTE, 40), ("1", READS, 10), ("1", READ_NIL, 20)];
    let by_operation = [
        ("0", WRITES, 0),
        ("0", WROTE, 2 * second),
        ("1", READS, second),
        ("1", READ_NIL, 3 * second),
    ];
    for (events, line) in [(by_process, "line 4:"), (by_operation, "line 3:")] {
        let error = is_linearizable(&stamped(&events)).unwrap_err();
        assert!(error.starts_with(line) && error.contains("sort the events by :time"), "{error}");
        let mut numbered = indexed(&stamped(&events));
        assert_eq!(is_linearizable(&numbered), Ok(false));
        numbered.reverse();
        assert_eq!(is_linearizable(&numbered), Ok(false));
    }
}

#[test]
fn delayed_threads_change_no_verdict() {
    for number in 0..30 {
        let log = RegisterHistory::from_log(&etcd(number)).unwrap();
        // A microsecond passes from line to line. A thread reads the clock at some time after its previous event.
        let mut previous = std::collections::BTreeMap::new();
        let lines = edn(&log);
        let lines = lines.lines().zip(log.events()).zip(1..).map(|((line, event), position)| {
            let process = log.operations()[event.operation].process;
            let earliest = previous.insert(process, position).unwrap_or(0);
            let stamp = 1000 * earliest + (position * 7919) % (1000 * (position - earliest));
            format!("{} :time {stamp}}}\n", line.split(":time").next().unwrap())
        });
        let verdict = is_linearizable(&lines.collect::<Vec<_>>());
        assert_eq!(verdict, Ok(!VIOLATIONS.contains(&number)), "etcd {number}");
    }
}
