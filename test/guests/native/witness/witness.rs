//! test/contract/witness/program.mjs in Rust, with a thread for its timer.
use std::fs::{File, OpenOptions};
use std::io::{stdin, Read, Result, Write};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

const TICK: Duration = Duration::from_millis(20);

#[derive(Default)]
struct Seen {
    own: usize,
    synced: usize,
    ticks: usize,
    wrong: Vec<&'static str>,
}

fn record(mut records: &File, seen: &mut Seen, what: &str) -> Result<()> {
    seen.synced += 1;
    records.write_all(format!("{} {what}\n", seen.synced).as_bytes())?;
    records.sync_all()
}

fn tick(records: File, shared: &Mutex<Seen>) -> Result<()> {
    loop {
        let due = Instant::now() + TICK;
        std::thread::sleep(TICK);
        let mut seen = shared.lock().unwrap();
        if Instant::now() < due {
            seen.wrong.push("a timer fired early");
        }
        seen.ticks += 1;
        record(&records, &mut seen, "tick")?;
        for to in (1..=3).filter(|to| seen.own != 0 && *to != seen.own) {
            println!(r#"{{"to":"n{to}","number":{}}}"#, seen.synced);
        }
    }
}

fn main() -> Result<()> {
    let mut records = OpenOptions::new().read(true).append(true).create(true).open("log")?;
    let (mut earlier, mut seen) = (String::new(), Seen::default());
    records.read_to_string(&mut earlier)?;
    for line in earlier.split_inclusive('\n').filter(|line| line.ends_with('\n')) {
        seen.synced += 1;
        if !line.starts_with(&format!("{} ", seen.synced)) {
            seen.wrong.push("a record was at another position");
        }
    }
    let starts = earlier.matches("start\n").count() + 1;
    record(&records, &mut seen, "start")?;
    let shared = Arc::new(Mutex::new(seen));
    let timers = shared.clone();
    std::thread::spawn(move || tick(records, &timers).unwrap_or_else(|_| std::process::exit(1)));
    let (mut heard, mut highest, mut overtaken, mut value) = ([0; 4], [0; 4], 0, String::from("null"));
    for line in stdin().lines() {
        let line = line?;
        let words: Vec<&str> = line.split(' ').collect();
        let (node, number): (usize, usize) = (words[1][1..].parse().unwrap(), words[2].parse().unwrap());
        if words[0] == "hear" {
            heard[node] += 1;
            overtaken += usize::from(number < highest[node]);
            highest[node] = highest[node].max(number);
            continue;
        }
        value = words.get(3).map_or(value, |written| written.to_string());
        let Seen { own, synced, ticks, wrong } = &mut *shared.lock().unwrap();
        *own = node;
        let [_, n1, n2, n3] = heard;
        print!(r#"{{"answers":{number},"value":{value},"starts":{starts},"synced":{synced},"ticks":{ticks},"#);
        println!(r#""overtaken":{overtaken},"heard":{{"n1":{n1},"n2":{n2},"n3":{n3}}},"wrong":{wrong:?}}}"#);
    }
    Ok(())
}
