//! A node for Maelstrom's workload unique-ids. It counts its starts in a file, and gossips at random times in the order of a
//! hash map. An argument makes it misbehave at its first request.

use std::collections::hash_map::{HashMap, RandomState};
use std::fs::{self, File};
use std::hash::{BuildHasher, Hasher};
use std::io::{self, Read, Write};
use std::os::wasi::io::FromRawFd;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

#[repr(C)]
struct PollFd {
    fd: i32,
    events: i16,
    revents: i16,
}

extern "C" {
    fn poll(fds: *mut PollFd, count: usize, timeout_ms: i32) -> i32;
}

fn has_input(within: Duration) -> bool {
    let mut stdin = PollFd {
        fd: 0,
        events: 1,
        revents: 0,
    };
    unsafe { poll(&mut stdin, 1, within.as_millis() as i32 + 1) > 0 }
}

fn random(below: u64) -> u64 {
    RandomState::new().build_hasher().finish() % below
}

/// The text of a field of JSON that holds a name, a number, or a list of names.
fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let rest = line.split(&format!("\"{name}\":")).nth(1).unwrap_or("");
    match rest.strip_prefix('[') {
        Some(list) => list.split(']').next().unwrap(),
        None => rest.split([',', '}']).next().unwrap().trim_matches('"'),
    }
}

fn count_start() -> io::Result<u32> {
    let starts = fs::read_to_string("starts").map_or(0, |text| text.parse().unwrap()) + 1;
    let mut file = File::create("starts.new")?;
    write!(file, "{starts}")?;
    file.sync_all()?;
    fs::rename("starts.new", "starts")?;
    File::open(".")?.sync_all()?;
    Ok(starts)
}

fn send(from: &str, to: &str, body: &str) {
    println!(r#"{{"src":"{from}","dest":"{to}","body":{{{body}}}}}"#);
}

fn main() -> io::Result<()> {
    // Without a buffer, which would hide input from poll.
    let mut stdin = unsafe { File::from_raw_fd(0) };
    let (mut name, mut unread) = (String::new(), String::new());
    let (starts, mut count) = (count_start()?, 0);
    let mut heard = HashMap::<String, u32>::new();
    let mut gossip_at = Instant::now();
    loop {
        if Instant::now() >= gossip_at {
            for (peer, times) in &heard {
                send(&name, peer, &format!(r#""type":"gossip","heard":{times}"#));
            }
            gossip_at = Instant::now() + Duration::from_millis(200 + random(200));
        }
        if !has_input(gossip_at.saturating_duration_since(Instant::now())) {
            continue;
        }
        let mut bytes = [0; 4096];
        let length = stdin.read(&mut bytes)?;
        unread.push_str(&String::from_utf8_lossy(&bytes[..length]));
        while let Some(end) = unread.find('\n') {
            let line: String = unread.drain(..=end).collect();
            let (from, kind) = (field(&line, "src"), field(&line, "type"));
            let id = field(&line, "msg_id");
            let mut reply = format!(r#""type":"{kind}_ok","in_reply_to":{id}"#);
            if kind == "init" {
                name = field(&line, "dest").into();
                for peer in field(&line, "node_ids").split(',') {
                    heard.insert(peer.trim_matches('"').into(), 0);
                }
            } else if kind == "generate" {
                match std::env::args().nth(1).as_deref() {
                    Some("panic") => panic!("no id for {from}"),
                    Some("thread") => std::thread::spawn(|| ()).join().unwrap(),
                    _ => count += 1,
                }
                let ms = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
                let (ms, salt) = (ms.as_millis(), random(1000));
                reply += &format!(r#","id":"{name}-{starts}-{count}-{ms}-{salt}""#);
            } else {
                *heard.entry(from.into()).or_default() += 1;
                continue;
            }
            send(&name, from, &reply);
        }
    }
}
