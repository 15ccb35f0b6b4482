use super::*;
use crate::prelude::*;
use crate::tools::doubt::with_doubts;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// Long enough for any answer that is meant to come.
const LONG: f64 = 20_000.0;

fn refusal<T>(action: impl FnOnce() -> T) -> String {
    let panic = catch_unwind(AssertUnwindSafe(action)).err().expect("a panic");
    panic
        .downcast_ref::<String>()
        .cloned()
        .unwrap_or_else(|| panic.downcast_ref::<&str>().unwrap().to_string())
}

fn serve_files(server: &Server) {
    server.start(&format!("python3 -m http.server --bind 127.0.0.1\n {}", server.port()));
}

fn get(port: u16) -> Option<String> {
    exchange(port, "GET /greeting HTTP/1.0\r\n\r\n", LONG)
}

#[test]
fn a_server_keeps_its_folder_when_killed_and_leaves_nothing_when_dropped() {
    let server = Server::new("files");
    assert_eq!(server.run("sh -c 'echo $0 > greeting; echo done' 'good $DAY'"), "done\n");
    for _ in 0..2 {
        server.kill();
        assert_eq!(get(server.port()), None);
        serve_files(&server);
        assert!(get(server.port()).unwrap().ends_with("good $DAY\n"));
    }
    assert!(refusal(|| serve_files(&server)).contains("is running already"));
    let (port, folder) = (server.port(), server.folder().to_owned());
    assert!(get(port).is_some());
    drop(server);
    assert!(get(port).is_none() && !folder.exists());
}

#[test]
fn a_server_replaces_one_of_the_same_name() {
    let first = Server::new("twice");
    serve_files(&first);
    let (port, _second) = (first.port(), Server::new("twice"));
    assert!(get(port).is_none() && !first.folder().exists());
    assert!(refusal(|| first.port()).contains("has replaced this one"));
}

#[test]
fn a_program_that_does_not_serve_gets_one_sentence() {
    let server = Server::new("broken").installed_by("apt install it");
    for (command, said) in [
        (
            "no-such-store",
            "`no-such-store` is not on the kernel's PATH; install it with `apt install it`",
        ),
        (
            "sh -c 'echo bad option; exit 3'",
            "(exit status: 3). Its last lines are:\n    bad option",
        ),
        ("sh -c 'unclosed", "lacks a closing quote"),
        ("sh -c 'sleep 1000 & exit 0'", "stay in the foreground"),
    ] {
        let refusal = refusal(|| server.start(command));
        assert!(refusal.contains(said), "{refusal}");
    }
    assert!(refusal(|| server.run("false")).contains("has failed (exit status: 1)"));
    wait_until("the strays", || pillars_unix::working_in(server.folder()).is_empty());
}

/// A port at which each connection gets its first line back.
fn echo() -> u16 {
    let door = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = door.local_addr().unwrap().port();
    let answer = |mut client: TcpStream| {
        let mut line = String::new();
        let _ = BufReader::new(&client).read_line(&mut line);
        let _ = client.write_all(line.as_bytes());
    };
    std::thread::spawn(move || {
        door.incoming().flatten().for_each(|it| drop(std::thread::spawn(move || answer(it))));
    });
    port
}

#[test]
fn a_cut_holds_bytes_back_until_it_is_healed() {
    let relay = Relay::to(echo());
    let mut early = TcpStream::connect(("127.0.0.1", relay.port())).unwrap();
    let long = "x".repeat(3_000_000) + "\n";
    assert!(exchange(relay.port(), &long, LONG) == Some(long));
    relay.cut();
    early.write_all(b"held\n").unwrap();
    early.set_read_timeout(Some(Duration::from_millis(100))).unwrap();
    assert!(early.read(&mut [0]).is_err());
    assert_eq!(exchange(relay.port(), "late\n", 100.0), None);
    relay.heal();
    early.set_read_timeout(None).unwrap();
    assert_eq!(std::io::read_to_string(early).unwrap(), "held\n");
}

#[test]
fn a_relay_cuts_some_callers_delays_both_directions_and_ends_with_its_value() {
    let relay = Relay::to(echo());
    relay.cut_matching("from b");
    assert_eq!(exchange(relay.port(), "hello from b\n", 100.0), None);
    relay.delay(60.0);
    let began = Instant::now();
    assert_eq!(exchange(relay.port(), "hello from a\n", LONG).unwrap(), "hello from a\n");
    assert!(began.elapsed() >= Duration::from_millis(120));
    let (port, mut open) = (relay.port(), TcpStream::connect(("127.0.0.1", relay.port())).unwrap());
    drop(relay);
    assert!(matches!(open.read(&mut [0]), Ok(0) | Err(_)));
    wait_until("the port to close", || TcpStream::connect(("127.0.0.1", port)).is_err());
}

fn register(value: &Mutex<Option<i64>>, call: RegisterCall) -> Option<RegisterReply> {
    let mut value = value.lock().unwrap();
    let RegisterCall::Write(new) = call else { return Some(RegisterReply::Value(*value)) };
    *value = Some(new);
    Some(RegisterReply::Written)
}

fn verdict(history: &RegisterHistory) -> Verdict {
    ConsistencyChecker::new().check(&RegisterSpec, history)
}

#[test]
fn a_lost_answer_is_no_violation_and_the_history_survives_a_file() {
    let value = Mutex::default();
    let history = Recorder::clients(3).think(0.5).until(100.0).at(50.0, "nothing", || ()).record(
        &RegisterSpec,
        |_, call| {
            register(&value, call)
                .filter(|_| !matches!(call, RegisterCall::Write(it) if it % 3 == 0))
        },
    );
    assert!(verdict(&history).is_linearizable() && !verdict(&history).proves_nothing());
    assert!(matches!(history.notes(), [(50.0.., name)] if name == "nothing"));

    let mut other = RegisterHistory::new();
    other.invoke(0, RegisterCall::CompareAndSet(1, 2), 0.5).returns(
        0,
        RegisterReply::Swapped(false),
        1.0,
    );
    other.invoke(0, RegisterCall::Write(-1), 2.0).fails(0, 3.0).invoke(1, RegisterCall::Read, 4.0);
    let (folder, runs) = (Server::new("only a folder"), [history, other]);
    let file = folder.folder().join("runs.csv");
    table_of(&runs).write_csv(&file).unwrap();
    let read = histories_of(&Table::read_csv(&file).unwrap());
    let sorted = |run: &RegisterHistory| {
        let mut all = run.operations().to_vec();
        all.sort_by_key(|it| it.process);
        (all, run.notes().to_vec())
    };
    assert!(read.iter().map(sorted).eq(runs.iter().map(sorted)));
    let unlike = table_of(&runs).derive("call", |_| "add 1");
    assert!(refusal(|| histories_of(&unlike)).contains("row 1 is neither"));
}

#[test]
fn the_final_reads_show_a_loss_that_no_other_read_has_seen() {
    let (value, is_lost) = (Mutex::new(None), Mutex::new(false));
    let lose = || {
        wait_until("two writes", || value.lock().unwrap().is_some_and(|it| it > 1));
        *is_lost.lock().unwrap() = true;
    };
    let recorder = Recorder::clients(1).think(1.0).reads(0.0).until(10.0).at(10.0, "loss", lose);
    let history = recorder.record(&RegisterSpec, |_, call| match *is_lost.lock().unwrap() {
        true => register(&Mutex::default(), call),
        false => register(&value, call),
    });
    assert!(verdict(&history).is_violation());
}

#[test]
fn no_write_follows_an_action_at_the_end() {
    let value = Mutex::new(None);
    let crash = || {
        *value.lock().unwrap() = None;
        std::thread::sleep(std::time::Duration::from_millis(20));
    };
    let busy = Recorder::clients(3).think(0.1).until(300.0).at(300.0, "crash", crash);
    assert!(verdict(&busy.record(&RegisterSpec, |_, it| register(&value, it))).is_violation());
}

#[test]
fn a_recording_that_would_mislead_is_refused() {
    let used = Mutex::new(Some(17));
    let record = |recorder: Recorder| {
        refusal(|| recorder.record(&RegisterSpec, |_, it| register(&used, it)))
    };
    assert!(
        record(Recorder::clients(1)).contains("must begin empty, but client 0 got `read → 17`")
    );
    assert!(record(Recorder::clients(1).at(2000.0, "cut", || ())).contains("raise `until`"));
    let failing = |_, call| match call {
        RegisterCall::Read => Some(RegisterReply::Value(None)),
        _ => panic!("a mistake in the client"),
    };
    let deaf = |_, call| (call == RegisterCall::Read).then_some(RegisterReply::Value(None));
    let eager = Recorder::clients(1).think(0.1).reads(0.0).until(300.0);
    assert!(refusal(|| eager.record(&RegisterSpec, deaf)).contains("although there was no fault"));
    let endless = Recorder::clients(2).until(8e7);
    assert_eq!(refusal(|| endless.record(&RegisterSpec, failing)), "a mistake in the client");
}

#[test]
fn a_store_that_never_comes_back_is_named() {
    let (value, is_up) = (Mutex::new(None), Mutex::new(true));
    let recorder =
        Recorder::clients(1).until(20.0).at(10.0, "crash", || *is_up.lock().unwrap() = false);
    let ask = |_, call| register(&value, call).filter(|_| *is_up.lock().unwrap());
    let (_, doubts) = with_doubts(|| recorder.record(&RegisterSpec, ask));
    assert!(doubts[0].sentence.contains("never came back"));
}

#[test]
fn a_cut_that_matches_nothing_is_named() {
    let relay = Relay::to(echo());
    relay.cut_matching("from b");
    assert!(exchange(relay.port(), "hello from a\n", LONG).is_some());
    assert!(with_doubts(|| relay.heal()).1[0].sentence.contains("has matched no connection"));
}
