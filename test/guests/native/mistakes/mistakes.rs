//! Usage: mistakes plain|hook SERVER...
//! Three threads fail an assertion each. The process then becomes the server.
use std::{env, os::unix::process::CommandExt, panic, process::Command, thread};

fn check_reads(case: usize) {
    assert_eq!(case & 1, 0);
    assert_eq!(case & 2, 0);
}

fn check_writes(case: usize) {
    assert_eq!(case & 4, 0);
}

fn main() {
    let args: Vec<String> = env::args().collect();
    if args[1] == "hook" {
        panic::set_hook(Box::new(|info| eprintln!("ERROR panic: {info}")));
    }
    for case in [1, 2, 4] {
        let worker = thread::spawn(move || {
            check_reads(case);
            check_writes(case);
        });
        worker.join().unwrap_err();
    }
    panic!("{}", Command::new(&args[2]).args(&args[3..]).exec());
}
