// As workers.c, with a lock and the keys of a hash table.
use std::collections::hash_map::RandomState;
use std::hash::{BuildHasher, Hasher};
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

fn main() {
    let listener = TcpListener::bind("0.0.0.0:7000").unwrap();
    let connection = Arc::new(Mutex::new(TcpStream::connect("n1:7000").unwrap()));
    for name in ["a", "b", "c"] {
        let connection = connection.clone();
        std::thread::spawn(move || {
            for _ in 0..10 {
                let chance = RandomState::new().build_hasher().finish();
                std::thread::sleep(Duration::from_micros(chance % 50000));
                writeln!(connection.lock().unwrap(), "{} {} {:?}", name, chance, SystemTime::now()).unwrap();
            }
        });
    }
    for line in BufReader::new(listener.accept().unwrap().0).lines().take(30) {
        println!("{}", line.unwrap());
    }
}
