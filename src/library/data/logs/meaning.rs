//! What the fields of each program's log mean.

use super::kind::Kind;

/// Which end of a request a time marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edge {
    Start,
    End,
}

/// A duration as a sum of fields, such as `Ta - TR - Tw`, and its unit in seconds. A column of
/// times counts in microseconds.
pub type Sum = (&'static str, f64);

/// A condition on a field.
#[derive(Clone, Copy, Debug)]
pub enum Test {
    Between(&'static str, f64, f64),
    /// The field begins with one of these texts, which `|` separates.
    Begins(&'static str, &'static str),
    /// The field has no number.
    Lacks(&'static str),
}

/// Rows whose usual timers do not cover the whole request.
#[derive(Debug)]
pub struct Exception {
    pub rows: Test,
    pub response: &'static [Sum],
    /// The rest of a warning that begins with the number of such rows.
    pub warning: &'static str,
}

/// Where the standard columns come from. Of several alternatives, the first that the log has is
/// used; for a duration, the first that the row has.
#[derive(Debug)]
pub struct Meaning {
    pub times: &'static [(&'static str, Edge)],
    /// A field with the microseconds that the time lacks.
    pub micros: &'static str,
    /// The microseconds in a unit of a numeric time, unless the size of the numbers is to show it.
    pub time_unit: Option<f64>,
    /// Whether times without a zone are known to be in UTC.
    pub is_utc: bool,
    pub response: &'static [Sum],
    pub exceptions: &'static [Exception],
    pub wait: &'static [Sum],
    pub service: &'static [Sum],
    /// A field that has a value only if the request reached a server.
    pub served: &'static str,
    pub abandoned: &'static [Test],
    pub failed: &'static [Test],
    pub status: &'static str,
    pub request: &'static [&'static str],
    /// A field that names a client which sends one request at a time.
    pub thread: &'static str,
    /// The kinds of the fields in a pattern. A name that ends with `_` stands for all that begin so.
    pub kinds: &'static [(Kind, &'static str)],
}

impl Meaning {
    pub fn kind(&self, name: &str) -> Option<Kind> {
        let is = |known: &str| known == name || known.ends_with('_') && name.starts_with(known);
        let found = self.kinds.iter().find(|(_, names)| names.split_whitespace().any(is));
        found.map(|(kind, _)| *kind).or(["prefix", "rest"].contains(&name).then_some(Kind::Text))
    }
}

const SECONDS: f64 = 1.0;
const MILLIS: f64 = 1e-3;
const MICROS: f64 = 1e-6;
const NANOS: f64 = 1e-9;

const SERVER_ERROR: Test = Test::Between("status", 500.0, 599.0);

const PLAIN: Meaning = Meaning {
    times: &[],
    micros: "",
    time_unit: None,
    is_utc: false,
    response: &[],
    exceptions: &[],
    wait: &[],
    service: &[],
    served: "",
    abandoned: &[],
    failed: &[SERVER_ERROR],
    status: "status",
    request: &["request"],
    thread: "",
    kinds: &[],
};

const WEB_COUNTS: (Kind, &str) = (
    Kind::Integer,
    "status original_status body_bytes_sent bytes_sent request_length port server_port remote_port",
);
const WEB_WORDS: (Kind, &str) = (Kind::Word, "remote_addr http_x_forwarded_for http_host");
const WEB_TEXTS: (Kind, &str) = (Kind::Text, "request http_ sent_http_");
const WEB_USER: (Kind, &str) = (Kind::User, "remote_user");
const WEB_REQUESTS: &[&str] = &["request", "request_uri", "uri", "uri_query", "uri_is_args_args"];

/// The time at an upstream server includes the wait there, so it is not a service time.
pub const NGINX: Meaning = Meaning {
    times: &[
        ("msec", Edge::End),
        ("time_iso8601", Edge::End),
        ("time_local", Edge::End),
        ("time", Edge::End),
        ("timestamp", Edge::End),
        ("@timestamp", Edge::End),
    ],
    response: &[
        ("request_time", SECONDS),
        ("session_time", SECONDS),
        ("upstream_response_time", SECONDS),
    ],
    abandoned: &[Test::Between("status", 499.0, 499.0)],
    request: WEB_REQUESTS,
    kinds: &[
        (Kind::Time, "msec time_iso8601 time_local"),
        (
            Kind::Duration,
            "request_time session_time upstream_response_time upstream_connect_time upstream_header_time",
        ),
        WEB_COUNTS,
        WEB_WORDS,
        WEB_TEXTS,
        WEB_USER,
    ],
    ..PLAIN
};

pub const APACHE: Meaning = Meaning {
    times: &[("time", Edge::Start), ("time_local", Edge::Start), ("end_time", Edge::End)],
    response: &[("duration_us", MICROS), ("duration_ms", MILLIS), ("duration_s", SECONDS)],
    abandoned: &[Test::Begins("connection_status", "X")],
    request: WEB_REQUESTS,
    kinds: &[
        (Kind::Time, "time time_local end_time"),
        (Kind::Duration, "duration_us duration_ms duration_s"),
        WEB_COUNTS,
        WEB_WORDS,
        WEB_TEXTS,
        WEB_USER,
    ],
    ..PLAIN
};

pub const TRAEFIK: Meaning = Meaning { abandoned: NGINX.abandoned, ..APACHE };

/// The status is 0 if nothing was sent, as when the client leaves before a backend has answered.
pub const CADDY: Meaning = Meaning {
    times: &[("ts", Edge::End)],
    response: &[("duration", SECONDS), ("duration_ms", MILLIS), ("duration_ns", NANOS)],
    abandoned: &[Test::Between("status", 0.0, 0.0), Test::Between("status", 499.0, 499.0)],
    request: &["request.uri"],
    ..PLAIN
};

/// A request occupies one of a server's `maxconn` places from when it leaves the queue until it ends.
/// The first letter of the termination state says who ended it, and the second in which phase:
/// `C` and `c` are the client, `S` and `s` the server, and the others the proxy. A request that the
/// proxy has answered (`L`) or denied (`PR`, `PT`) is judged by its status.
pub const HAPROXY: Meaning = Meaning {
    times: &[("accept_date", Edge::Start)],
    response: &[("Ta", MILLIS), ("Tt", MILLIS)],
    wait: &[("Tw", MILLIS)],
    service: &[("Ta - TR - Tw", MILLIS), ("Tt - Tw", MILLIS)],
    served: "Tc",
    abandoned: &[Test::Begins("termination_state", "C|c")],
    failed: &[SERVER_ERROR, Test::Begins("termination_state", "S|s|R|I|D|U|K|PQ|PC|PH|PD|PL")],
    kinds: &[
        (Kind::Time, "accept_date"),
        (Kind::Duration, "TR Tw Tc Tr Ta Tt"),
        (
            Kind::Integer,
            "status bytes_read actconn feconn beconn srv_conn retries srv_queue backend_queue",
        ),
        (Kind::Word, "backend"),
        (Kind::Text, "captures"),
    ],
    ..PLAIN
};

/// A client that ends a connection after data has begun to flow may well have its response.
pub const HAPROXY_TCP: Meaning =
    Meaning { abandoned: &[Test::Begins("termination_state", "CR|CQ|CC|cR|cQ|cC")], ..HAPROXY };

const AWS_LIFETIME: Sum = ("time - request_creation_time", MICROS);

/// The times of a request without a response are -1; the two timestamps still give its duration.
pub const AWS_APPLICATION: Meaning = Meaning {
    times: &[("request_creation_time", Edge::Start), ("time", Edge::End)],
    is_utc: true,
    response: &[
        ("request_processing_time + target_processing_time + response_processing_time", SECONDS),
        AWS_LIFETIME,
    ],
    exceptions: &[
        Exception {
            rows: Test::Begins("type", "ws"),
            response: &[AWS_LIFETIME],
            warning: "are WebSockets, whose response time is that of the whole connection, from \
                      request_creation_time to time; `.filter(|row| !row.text(\"type\").starts_with(\"ws\"))` drops them",
        },
        Exception {
            rows: Test::Begins("type", "grpc"),
            response: &[AWS_LIFETIME],
            warning: "are calls of gRPC, which may be streams: their timers stop at the first headers, so their \
                      response time is taken from request_creation_time to time",
        },
    ],
    abandoned: &[Test::Between("status", 460.0, 460.0)],
    kinds: &[
        (Kind::Time, "time request_creation_time"),
        (
            Kind::Duration,
            "request_processing_time target_processing_time backend_processing_time response_processing_time \
             connection_time tls_handshake_time",
        ),
        (Kind::Integer, "status received_bytes sent_bytes"),
    ],
    ..PLAIN
};

pub const AWS_CLASSIC: Meaning = Meaning {
    times: &[("time", Edge::Start)],
    response: &[(
        "request_processing_time + backend_processing_time + response_processing_time",
        SECONDS,
    )],
    exceptions: &[Exception {
        rows: Test::Lacks("status"),
        response: &[],
        warning: "are connections to a TCP or SSL listener, whose timers cover only the set-up and the first \
                  bytes; for response times, use an HTTP listener or the log of the servers",
    }],
    abandoned: &[],
    ..AWS_APPLICATION
};

pub const AWS_NETWORK: Meaning = Meaning {
    times: &[("time", Edge::End)],
    response: &[("connection_time", MILLIS)],
    exceptions: &[],
    ..AWS_CLASSIC
};

/// With `--rate`, the latency counts from the scheduled start, and so includes the lag.
pub const PGBENCH: Meaning = Meaning {
    times: &[("time_epoch", Edge::End)],
    micros: "time_us",
    response: &[("latency", MICROS)],
    wait: &[("schedule_lag", MICROS)],
    service: &[("latency - schedule_lag", MICROS)],
    abandoned: &[Test::Begins("latency", "skipped")],
    failed: &[Test::Begins("latency", "failed|serialization|deadlock|other")],
    kinds: &[
        (Kind::Time, "time_epoch"),
        (Kind::Integer, "client_id transaction_no script_no time_us schedule_lag retries"),
        (Kind::Latency, "latency"),
    ],
    ..PLAIN
};

pub const JMETER: Meaning = Meaning {
    times: &[("timeStamp", Edge::Start)],
    time_unit: Some(1e3),
    response: &[("elapsed", MILLIS)],
    abandoned: &[Test::Begins("responseMessage", "Non HTTP response message: Read timed out")],
    failed: &[Test::Begins("success", "false")],
    status: "responseCode",
    request: &["label"],
    thread: "threadName",
    ..PLAIN
};

/// The error code 1050 is a timeout of the request. A call of gRPC has only a status, in which 1 to 16 are errors, and 4
/// means that its deadline has passed.
pub const K6: Meaning = Meaning {
    times: &[("timestamp", Edge::End)],
    response: &[("metric_value + time_to_connect", MILLIS), ("metric_value", MILLIS)],
    abandoned: &[Test::Between("error_code", 1050.0, 1050.0), Test::Between("status", 4.0, 4.0)],
    failed: &[
        Test::Begins("expected_response", "false"),
        Test::Between("error_code", 1000.0, 1399.0),
        Test::Between("status", 1.0, 16.0),
    ],
    request: &["name", "url"],
    ..PLAIN
};

pub const TRACES: Meaning = Meaning {
    times: &[("startTime", Edge::Start)],
    time_unit: Some(1.0),
    response: &[("duration", MICROS)],
    failed: &[SERVER_ERROR, Test::Between("error", 1.0, 1.0)],
    request: &["operationName"],
    ..PLAIN
};
