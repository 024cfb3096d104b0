//! Counters that lose increments, because the lock is released between `load` and `save`.
use std::collections::BTreeMap;
use std::io;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;

static COUNTS: Mutex<BTreeMap<String, i64>> = Mutex::const_new(BTreeMap::new());

async fn load(key: &str) -> i64 {
    COUNTS.lock().await.get(key).copied().unwrap_or(0)
}

async fn save(key: &str, count: i64) {
    COUNTS.lock().await.insert(key.into(), count);
}

async fn serve(socket: TcpStream) -> io::Result<()> {
    let mut lines = BufReader::new(socket).lines();
    while let Some(line) = lines.next_line().await? {
        let (key, amount) = line.split_once(' ').ok_or(io::ErrorKind::InvalidData)?;
        let amount: i64 = amount.parse().map_err(io::Error::other)?;
        let count = load(key).await;
        if amount != 0 {
            save(key, count + amount).await;
        }
        let answer = format!("{count}\n");
        lines.get_mut().write_all(answer.as_bytes()).await?;
    }
    Ok(())
}

#[tokio::main]
async fn main() -> io::Result<()> {
    let listener = TcpListener::bind("127.0.0.1:8080").await?;
    loop {
        tokio::spawn(serve(listener.accept().await?.0));
    }
}
