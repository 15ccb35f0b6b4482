//! Keeps the machine's other users off a kernel's TCP ports. A subscriber needs no key, and would read all cells and outputs.
//!
//! Linux lists each TCP socket with its owner. A client on another machine or in another container is not in that list, and
//! is let in. An SSH tunnel belongs to the user who has logged in.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

const TABLES: [&str; 2] = ["/proc/net/tcp", "/proc/net/tcp6"];

/// A table is read in pieces, and a row can be missed if other sockets are closed meanwhile.
const READINGS: usize = 4;

const ROOT: u32 = 0;

/// Whether the client at `peer`, which has connected to `own`, may stay.
pub fn is_welcome(own: SocketAddr, peer: SocketAddr) -> bool {
    let read = || TABLES.map(|table| std::fs::read_to_string(table).unwrap_or_default()).concat();
    judge(read, canonical(own), canonical(peer))
}

fn judge(read: impl Fn() -> String, own: SocketAddr, peer: SocketAddr) -> bool {
    let (mut kernel, mut client, mut lists_sockets) = (None, None, false);
    for _ in 0..READINGS {
        let rows: Vec<Row> = read().lines().filter_map(Row::parse).collect();
        let owner = |ends| rows.iter().find(|it| (it.local, it.remote) == ends).map(|it| it.owner);
        (kernel, client) = (kernel.or(owner((own, peer))), client.or(owner((peer, own))));
        if let (Some(kernel), Some(client)) = (kernel, client) {
            return client == kernel || client == ROOT;
        }
        lists_sockets |= !rows.is_empty();
    }

    // Some sandboxes list nothing, not even the kernel's own ports. Elsewhere a local client must be in the list.
    let is_local = peer.ip().is_loopback() || peer.ip() == own.ip();
    client.is_none() && !(lists_sockets && is_local)
}

/// A socket in one of the tables.
struct Row {
    local: SocketAddr,
    remote: SocketAddr,
    owner: u32,
}

impl Row {
    fn parse(line: &str) -> Option<Self> {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let [_, local, remote, _, _, _, _, owner, ..] = fields[..] else { return None };
        Some(Self { local: address(local)?, remote: address(remote)?, owner: owner.parse().ok()? })
    }
}

/// An address is written as words of 32 bits in the machine's byte order, and the port follows a colon.
fn address(text: &str) -> Option<SocketAddr> {
    let (words, port) = text.split_once(':')?;
    let words = hex::decode(words).ok()?;
    let words = words.as_chunks().0.iter().map(|word| u32::from_be_bytes(*word));
    let bytes: Vec<u8> = words.flat_map(u32::to_ne_bytes).collect();
    let ip: IpAddr = match <[u8; 4]>::try_from(&bytes[..]) {
        Ok(bytes) => Ipv4Addr::from(bytes).into(),
        Err(_) => Ipv6Addr::from(<[u8; 16]>::try_from(bytes).ok()?).into(),
    };
    Some(canonical((ip, u16::from_str_radix(port, 16).ok()?).into()))
}

/// A socket for IPv6 can also connect to an address of IPv4.
fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;
    use std::net::{TcpListener, TcpStream};

    #[test]
    fn only_the_owner_and_root_are_let_in() {
        let row = |client: &str, owner: u32| {
            let rest = "01 00000000:00000000 00:00000000 00000000";
            format!(
                "0: 0100007F:2328 0100007F:C350 {rest} 1000 0 6\n1: {client}:C350 {client}:2328 {rest} {owner} 0 7"
            )
        };
        let at = |text: &str| text.parse::<SocketAddr>().unwrap();
        let is_let_in =
            |table: &str, peer| judge(|| table.to_owned(), at("127.0.0.1:9000"), at(peer));
        for client in ["0100007F", "0000000000000000FFFF00000100007F"] {
            let by_owner = [1000, 0, 1001].map(|it| is_let_in(&row(client, it), "127.0.0.1:50000"));
            assert_eq!(by_owner, [true, true, false]);
        }

        let table = row("0100007F", 1000);
        assert!(!is_let_in(&table, "127.0.0.1:50001"), "a local client whose owner is unknown");
        assert!(is_let_in(&table, "192.0.2.7:50000"), "a client on another machine");
        assert!(is_let_in("", "127.0.0.1:50000"), "a system that lists no sockets");
    }

    #[test]
    fn the_tables_of_this_machine_name_the_owner_of_a_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let own = listener.local_addr().unwrap();
        let client = TcpStream::connect(own).unwrap();
        assert!(is_welcome(own, client.local_addr().unwrap()));
    }
}
